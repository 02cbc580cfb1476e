package io.omnirelay.agent.consul;

import io.omnirelay.agent.consul.CatalogInstance.Node;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Finds hosts by name. The registry has no record of a host, and knows it only from its instances. Thread-safe. */
final class HostResolver {
    private final Node own;
    private final ConsulCatalog catalog;
    private final RegistryCache registry;
    private final @Nullable OldConsul oldConsul;
    private final Object consulLock = new Object();
    private Map<String, Node> inConsul = Map.of();
    private long consulChange = -1;
    private final Map<String, Node> foundInRegistry = byName();
    private long registryChange = -1;
    private @Nullable Indexed<List<Node>> all;

    HostResolver(Node own, ConsulCatalog catalog, RegistryCache registry, @Nullable OldConsul oldConsul) {
        this.own = own;
        this.catalog = catalog;
        this.registry = registry;
        this.oldConsul = oldConsul;
    }

    private static Map<String, Node> byName() {
        return new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    }

    Optional<Node> find(String name) throws InterruptedException {
        return Optional.ofNullable(inConsul().get(name)).or(() -> findWithoutConsul(name));
    }

    /** The oldest instance decides, so that another team cannot change a host's address by claiming its name. */
    synchronized Optional<Node> findWithoutConsul(String name) {
        if (name.equalsIgnoreCase(own.name())) {
            return Optional.of(own);
        }
        if (registryChange != registry.lastChange(RegistryCache.ALL)) {
            registryChange = registry.lastChange(RegistryCache.ALL);
            foundInRegistry.clear();
        }
        return Optional.ofNullable(foundInRegistry.computeIfAbsent(
                name,
                _ -> registry.peersOfHost(name)
                        .filter(Listing::isListed)
                        .flatMap(peer -> PeerRecords.read(peer).stream())
                        .map(CatalogInstance::node)
                        .filter(node -> node.name().equalsIgnoreCase(name))
                        .findFirst()
                        .orElse(null)));
    }

    /** Returns all hosts. A peer that was registered in another way is its own host, unless one has that name. */
    Indexed<List<Node>> all() throws InterruptedException {
        Map<String, Node> nodes = byName();
        nodes.put(own.name(), own);
        nodes.putAll(inConsul());
        for (CatalogInstance instance : catalog.instances().value()) {
            nodes.computeIfAbsent(
                    instance.node().name(), name -> findWithoutConsul(name).orElse(instance.node()));
        }
        synchronized (this) {
            all = Indexed.after(all, List.copyOf(nodes.values()));
            return all;
        }
    }

    private Map<String, Node> inConsul() throws InterruptedException {
        synchronized (consulLock) {
            if (oldConsul != null && consulChange != oldConsul.lastChange()) {
                consulChange = oldConsul.lastChange();
                oldConsul.list("/v1/catalog/nodes?stale", ConsulJson::readNode).ifPresent(nodes -> {
                    inConsul = byName();
                    nodes.forEach(node -> inConsul.put(node.name(), node));
                });
            }
            return inConsul;
        }
    }
}
