package io.omnirelay.agent.consul;

import io.meshkit.v1.Peer;
import io.omnirelay.agent.consul.http.ApiException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The services and instances that this agent knows, each with an index for blocking queries. If a source has never
 * answered, an empty result is an error, because a client would take it to mean that all instances are gone.
 * Thread-safe.
 */
final class ConsulCatalog {
    private static final int VIEWS_MAX = 10_000;
    /** Service records can repeat the same peers, so the views need a limit of their own. The estimates are generous. */
    private static final long VIEW_BYTES_MAX = Runtime.getRuntime().maxMemory() / 2;

    private record RoleTags(long change, Optional<List<String>> tags) {}

    private final RegistryCache registry;
    private final @Nullable OldConsul oldConsul;

    /** In the order of use, so that names that nobody asks for any more are dropped first. */
    private final LinkedHashMap<String, ServiceView> views = new LinkedHashMap<>(16, 0.75f, true);

    private final Object allLock = new Object();
    private volatile @Nullable Indexed<List<CatalogInstance>> all;

    private final Map<String, RoleTags> tagsByRole = new HashMap<>();
    private @Nullable Map<String, List<String>> consulServices;
    private long registryChange = -1;
    private long consulChange = -1;
    private @Nullable Indexed<Map<String, Set<String>>> services;

    ConsulCatalog(RegistryCache registry, @Nullable OldConsul oldConsul) {
        this.registry = registry;
        this.oldConsul = oldConsul;
    }

    boolean isConnected() throws InterruptedException {
        return registry.awaitLoaded() && registry.isReachable();
    }

    /** Returns for how long the answers may have missed changes. */
    Duration staleness() {
        return Collections.max(
                List.of(registry.staleness(), oldConsul == null ? Duration.ZERO : oldConsul.staleness()));
    }

    /** Returns a number that changes whenever the service, or with {@link RegistryCache#ALL} any, may have changed. */
    long lastChange(String name) {
        long inRegistry = name.equals(RegistryCache.ALL)
                ? registry.lastChange(name)
                : view(name).lastRegistryChange();
        return Math.max(inRegistry, oldConsul == null ? 0 : oldConsul.lastChange());
    }

    Indexed<List<CatalogInstance>> instances(String name) throws InterruptedException {
        if (name.length() > ServiceDefinition.NAME_CHARS_MAX) {
            throw ApiException.invalid(
                    "The service name is too long. The limit is " + ServiceDefinition.NAME_CHARS_MAX + " characters.");
        }
        boolean isLoaded = registry.awaitLoaded();
        ServiceView view = view(name);
        Indexed<List<CatalogInstance>> instances = read(view);
        if (instances.value().isEmpty() && registry.isIncomplete(name)) {
            throw new ApiException(
                    500,
                    "The agent's cache is full, so it cannot list the service " + name
                            + ". See the agent's log for the cause.");
        }
        requireKnown(instances.value().isEmpty(), isLoaded, view.lacksConsul());
        return instances;
    }

    /** Returns the instances of all services. */
    Indexed<List<CatalogInstance>> instances() throws InterruptedException {
        Set<String> names = services().value().keySet();
        synchronized (allLock) {
            List<CatalogInstance> instances = new ArrayList<>();
            long bytes = 0;
            for (String name : names) {
                ServiceView view = view(name);
                // Names that differ only in case can have the same instances.
                read(view).value().stream()
                        .filter(each -> each.service().name().equals(name))
                        .forEach(instances::add);
                bytes += view.heapBytes();
                if (bytes > VIEW_BYTES_MAX) {
                    throw new ApiException(
                            500,
                            "The instances of all services exceed " + (VIEW_BYTES_MAX >> 20)
                                    + " MiB. Request one service at a time.");
                }
            }
            Indexed<List<CatalogInstance>> answer = Indexed.after(all, instances);
            all = answer;
            return answer;
        }
    }

    /** Returns the name of each service, with the tags of its instances. */
    Indexed<Map<String, Set<String>>> services() throws InterruptedException {
        return services(registry.awaitLoaded());
    }

    private synchronized Indexed<Map<String, Set<String>>> services(boolean isLoaded) throws InterruptedException {
        boolean hasChanged = registryChange != registry.lastChange(RegistryCache.ALL);
        if (oldConsul != null && consulChange != oldConsul.lastChange()) {
            consulChange = oldConsul.lastChange();
            consulServices = oldConsul.services().orElse(consulServices);
            hasChanged = true;
        }
        if (hasChanged || services == null) {
            registryChange = registry.lastChange(RegistryCache.ALL);
            Map<String, Set<String>> tags = new TreeMap<>();
            BiConsumer<String, List<String>> add = (name, more) ->
                    tags.computeIfAbsent(name, _ -> new TreeSet<>()).addAll(more);
            Set<String> roles = registry.roles();
            tagsByRole.keySet().retainAll(roles);
            roles.forEach(role -> tags(role).ifPresent(more -> add.accept(role, more)));
            if (consulServices != null) {
                consulServices.forEach(add);
            }
            services = Indexed.after(services, tags);
        }
        requireKnown(services.value().isEmpty(), isLoaded, oldConsul != null && consulServices == null);
        return services;
    }

    ServiceView.Sources sources(String name) throws InterruptedException {
        ServiceView view = view(name);
        var unused = read(view);
        return view.sources();
    }

    /** Returns the tags of the role's instances, or empty if it has no instance. */
    private Optional<List<String>> tags(String role) {
        long change = registry.lastChange(role);
        RoleTags cached = tagsByRole.get(role);
        if (cached == null || cached.change() != change) {
            List<Peer> peers = registry.peers(role).filter(Listing::isListed).toList();
            List<String> tags = peers.stream()
                    .flatMap(peer -> Listing.tags(peer).stream())
                    .distinct()
                    .toList();
            cached = new RoleTags(change, peers.isEmpty() ? Optional.empty() : Optional.of(tags));
            tagsByRole.put(role, cached);
        }
        return cached.tags();
    }

    /** Reads the view. If it has grown beyond the room that is left, the largest views are dropped. */
    private Indexed<List<CatalogInstance>> read(ServiceView view) throws InterruptedException {
        long bytesBefore = view.heapBytes();
        Indexed<List<CatalogInstance>> instances = view.read();
        if (view.heapBytes() > bytesBefore) {
            synchronized (views) {
                while (views.values().stream().mapToLong(ServiceView::heapBytes).sum() > VIEW_BYTES_MAX) {
                    views.values()
                            .remove(Collections.max(views.values(), Comparator.comparingLong(ServiceView::heapBytes)));
                }
            }
        }
        return instances;
    }

    /** Frees the answers for services that have no peers any more, even if no client requests them again. */
    void sweep() {
        Set<String> roles = registry.roles();
        synchronized (views) {
            if (views.values().removeIf(view -> view.isObsolete(roles))) {
                all = null;
            }
        }
        synchronized (this) {
            if (tagsByRole
                    .entrySet()
                    .removeIf(role -> !roles.contains(role.getKey())
                            && role.getValue().tags().isPresent())) {
                services = null;
            }
        }
    }

    private ServiceView view(String name) {
        synchronized (views) {
            ServiceView view = views.computeIfAbsent(name, _ -> new ServiceView(name, registry, oldConsul));
            if (views.size() > VIEWS_MAX) {
                views.pollFirstEntry();
            }
            return view;
        }
    }

    private static void requireKnown(boolean isEmpty, boolean isRegistryLoaded, boolean lacksConsul) {
        if (isEmpty && (!isRegistryLoaded || lacksConsul)) {
            throw new ApiException(
                    500,
                    "The agent has not yet loaded the catalog from "
                            + (isRegistryLoaded ? "the old Consul agent" : "the registry")
                            + ". Retry later, or see the agent's log for the cause.");
        }
    }
}
