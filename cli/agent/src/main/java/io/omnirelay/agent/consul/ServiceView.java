package io.omnirelay.agent.consul;

import io.meshkit.api.DownReasons;
import io.meshkit.v1.Peer;
import io.meshkit.v1.ResolveServiceResponse;
import io.omnirelay.agent.consul.CatalogInstance.Check;
import io.omnirelay.agent.consul.CatalogInstance.Origin;
import io.omnirelay.agent.consul.http.ApiException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The cached instances of one service, from the registry and, during a migration, from the old Consul agent. They are
 * computed again when they are read after a change, so a service that nobody asks for costs no calls. Thread-safe.
 */
final class ServiceView {
    /** No watch reports changes of clusters and service records, so the service is resolved again at this interval. */
    private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The instances of the registry and of Consul, by their keys. */
    record Sources(Map<String, CatalogInstance> registry, Map<String, CatalogInstance> consul, boolean hasRecord) {}

    private final String name;
    private final RegistryCache registry;
    private final @Nullable OldConsul oldConsul;
    private volatile Listing listing;
    private List<CatalogInstance> fromRegistry = List.of();
    private @Nullable List<CatalogInstance> fromConsul;
    private boolean isConsulCurrent;
    private long registryChange = -1;
    private long consulChange = -1;
    private long refreshedNanos = System.nanoTime();
    private @Nullable Indexed<List<CatalogInstance>> current;
    private volatile long heapBytes;
    private volatile boolean isOnlyInRegistry;

    ServiceView(String name, RegistryCache registry, @Nullable OldConsul oldConsul) {
        this.name = name;
        this.registry = registry;
        this.oldConsul = oldConsul;
        this.listing = new Listing(name, ResolveServiceResponse.getDefaultInstance());
    }

    synchronized Indexed<List<CatalogInstance>> read() throws InterruptedException {
        boolean isOld = System.nanoTime() - refreshedNanos > REFRESH_NANOS;
        boolean hasChanged = false;
        if (isOld || registryChange != lastRegistryChange()) {
            readRegistry();
            hasChanged = true;
        }
        if (oldConsul != null && (isOld || consulChange != oldConsul.lastChange())) {
            consulChange = oldConsul.lastChange();
            Optional<List<CatalogInstance>> latest = oldConsul.instances(name);
            isConsulCurrent = latest.isPresent();
            fromConsul = latest.orElse(fromConsul);
            hasChanged = true;
        }
        if (hasChanged || current == null) {
            current = Indexed.after(current, merge());
            heapBytes = listing.heapBytes()
                    + current.value().stream()
                            .mapToLong(CatalogInstance::heapBytes)
                            .sum();
            isOnlyInRegistry = !fromRegistry.isEmpty() && (fromConsul == null || fromConsul.isEmpty());
        }
        return current;
    }

    /** Estimates the heap of the last answer. */
    long heapBytes() {
        return heapBytes;
    }

    /** Returns true if all peers of the last answer are gone. Does not wait for a read in progress. */
    boolean isObsolete(Set<String> rolesWithPeers) {
        return isOnlyInRegistry
                && listing.roles().stream()
                        .allMatch(role -> !role.equals(RegistryCache.ALL)
                                && registry.mayDiscover(role)
                                && !rolesWithPeers.contains(role));
    }

    /** Returns true if the old Consul agent has never answered for this service. */
    synchronized boolean lacksConsul() {
        return oldConsul != null && fromConsul == null;
    }

    /** Returns both sources of the last read, or fails if Consul has not answered it. */
    synchronized Sources sources() {
        if (oldConsul != null && !isConsulCurrent) {
            throw new ApiException(
                    500,
                    "Failed to read the service " + name
                            + " from the old Consul agent. Check that Consul is running, and that the token in"
                            + " --consul-old-token-file may read the service.");
        }
        return new Sources(byKey(fromRegistry), byKey(consulInstances()), listing.hasRecord());
    }

    private static Map<String, CatalogInstance> byKey(List<CatalogInstance> instances) {
        Map<String, CatalogInstance> byKey = new TreeMap<>();
        instances.forEach(instance -> byKey.put(instance.key(), instance));
        return byKey;
    }

    /** Returns the number of the last change to a peer of this service. Does not wait for a read in progress. */
    long lastRegistryChange() {
        return listing.roles().stream().mapToLong(registry::lastChange).max().orElse(0);
    }

    private void readRegistry() throws InterruptedException {
        registryChange = lastRegistryChange();
        refreshedNanos = System.nanoTime();
        Set<String> goneKeys = byKey(fromRegistry).keySet();
        load(registry.isReachable() ? name : listing.name());
        if (fromRegistry.isEmpty() && !listing.hasRecord()) {
            // Consul ignores case. Roles are not mixed, because they can belong to different teams.
            Optional<String> spelling = registry.roles().stream()
                    .filter(role ->
                            role.equalsIgnoreCase(name) && registry.peers(role).anyMatch(Listing::isListed))
                    .min(Comparator.naturalOrder());
            if (spelling.isPresent()) {
                load(spelling.get());
            }
        }
        if (fromConsul != null && !isConsulCurrent) {
            // Consul's last answer must not bring back an instance that has gone since.
            fromRegistry.forEach(instance -> goneKeys.remove(instance.key()));
            fromConsul = fromConsul.stream()
                    .filter(instance -> !goneKeys.contains(instance.key()))
                    .toList();
        }
    }

    private void load(String spelling) throws InterruptedException {
        if (!spelling.equals(listing.name())) {
            listing = new Listing(spelling, ResolveServiceResponse.getDefaultInstance());
        }
        // Take the peers first, so that the resolution is at least as new as they are.
        List<String> roles = listing.roles();
        Stream<Peer> peers = peers();
        ResolveServiceResponse resolution = registry.resolve(spelling);
        if (resolution != null) {
            listing = new Listing(spelling, resolution);
        }
        fromRegistry = listing.instances(
                roles.equals(listing.roles()) ? peers : peers(),
                listing.roles().stream().allMatch(registry::mayDiscover));
    }

    /** Takes the peers now, although the stream parses them later. */
    private Stream<Peer> peers() {
        return listing.roles().stream().map(registry::peers).reduce(Stream.empty(), Stream::concat);
    }

    private List<CatalogInstance> merge() {
        Map<String, CatalogInstance> merged = byKey(consulInstances());
        for (CatalogInstance ours : fromRegistry) {
            CatalogInstance consuls = merged.get(ours.key());
            String id = ours.service().id();
            // A service record can select other peers than Consul's, and change their ports and weights.
            boolean followsConsul = isConsulCurrent && ours.origin() == Origin.ATTACHED_AGENT && !listing.hasRecord();
            boolean isInDoubt = !registry.isReachable() || (isConsulCurrent && ours.hasCheck(Listing.STATUS + id));
            if (consuls != null && (followsConsul || isInDoubt)) {
                // A cordon always counts.
                Stream<Check> routing =
                        ours.checks().stream().filter(check -> check.id().equals(Listing.ROUTING + id));
                merged.put(ours.key(), consuls.withChecks(Stream.concat(consuls.checks().stream(), routing)));
            } else if (!followsConsul) {
                merged.put(ours.key(), ours);
            }
        }
        return List.copyOf(merged.values());
    }

    /** Leaves out what was deregistered on a host that has stopped using Consul, whose agent there never learns it. */
    private List<CatalogInstance> consulInstances() {
        if (fromConsul == null) {
            return List.of();
        }
        Set<String> stoppedIds =
                peers().filter(DownReasons::isCleanStop).map(Peer::getId).collect(Collectors.toSet());
        return fromConsul.stream()
                .filter(each -> !stoppedIds.contains(PeerRecords.peerId(
                                each.node().name(), each.service().id()))
                        || !hasLeftConsul(each.node().name()))
                .toList();
    }

    private boolean hasLeftConsul(String node) {
        return registry.peersOfHost(node)
                .filter(Listing::isListed)
                .flatMap(peer -> PeerRecords.read(peer).stream())
                .filter(instance -> instance.node().name().equals(node))
                .map(CatalogInstance::origin)
                .collect(Collectors.toSet())
                .equals(Set.of(Origin.AGENT));
    }
}
