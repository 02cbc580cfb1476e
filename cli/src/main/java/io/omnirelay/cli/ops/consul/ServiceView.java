package io.omnirelay.cli.ops.consul;

import io.meshkit.v1.Peer;
import io.meshkit.v1.ResolveServiceResponse;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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

    private final String name;
    private final RegistryCache registry;
    private final @Nullable OldConsul oldConsul;
    private volatile Listing listing;
    private List<Instance> fromRegistry = List.of();
    private @Nullable List<Instance> fromConsul;
    private long registryChange = -1;
    private long consulChange = -1;
    private long refreshedNanos = System.nanoTime();
    private @Nullable Indexed<List<Instance>> current;
    private volatile long heapBytes;
    private volatile boolean isOnlyInRegistry;

    ServiceView(String name, RegistryCache registry, @Nullable OldConsul oldConsul) {
        this.name = name;
        this.registry = registry;
        this.oldConsul = oldConsul;
        this.listing = new Listing(name, ResolveServiceResponse.getDefaultInstance());
    }

    synchronized Indexed<List<Instance>> read() throws InterruptedException {
        boolean isOld = System.nanoTime() - refreshedNanos > REFRESH_NANOS;
        boolean hasChanged = false;
        if (isOld || registryChange != lastRegistryChange()) {
            readRegistry();
            hasChanged = true;
        }
        if (oldConsul != null && (isOld || consulChange != oldConsul.lastChange())) {
            consulChange = oldConsul.lastChange();
            fromConsul = oldConsul.instances(name).orElse(fromConsul);
            hasChanged = true;
        }
        if (hasChanged || current == null) {
            current = Indexed.after(current, merge());
            heapBytes = listing.heapBytes()
                    + current.value().stream().mapToLong(Instance::heapBytes).sum();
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

    /** Returns the keys of the instances that the last read found in Consul, and not in the registry. */
    synchronized List<String> onlyInConsul() {
        Set<String> moved = fromRegistry.stream()
                .filter(instance ->
                        !instance.hasCheck(Listing.STATUS + instance.service().id()))
                .map(Instance::key)
                .collect(Collectors.toSet());
        return Objects.requireNonNullElse(fromConsul, List.<Instance>of()).stream()
                .map(Instance::key)
                .filter(key -> !moved.contains(key))
                .toList();
    }

    /** Returns the number of the last change to a peer of this service. Does not wait for a read in progress. */
    long lastRegistryChange() {
        return listing.roles().stream().mapToLong(registry::lastChange).max().orElse(0);
    }

    private void readRegistry() throws InterruptedException {
        registryChange = lastRegistryChange();
        refreshedNanos = System.nanoTime();
        // Take the peers first, so that the resolution is at least as new as they are.
        List<String> roles = listing.roles();
        Stream<Peer> peers = peers();
        ResolveServiceResponse resolution = registry.resolve(name);
        if (resolution != null) {
            listing = new Listing(name, resolution);
        }
        fromRegistry = listing.instances(
                roles.equals(listing.roles()) ? peers : peers(),
                listing.roles().stream().allMatch(registry::mayDiscover));
    }

    /** Takes the peers now, although the stream parses them later. */
    private Stream<Peer> peers() {
        return listing.roles().stream().map(registry::peers).reduce(Stream.empty(), Stream::concat);
    }

    private List<Instance> merge() {
        Map<String, Instance> merged = new TreeMap<>();
        fromRegistry.forEach(instance -> merged.put(instance.key(), instance));
        if (fromConsul != null) {
            fromConsul.forEach(instance -> merged.merge(instance.key(), instance, this::choose));
        }
        return List.copyOf(merged.values());
    }

    /** The registry's entry counts, unless it may be out of date. A cordon always counts. */
    private Instance choose(Instance ours, Instance consuls) {
        String id = ours.service().id();
        boolean isInDoubt = !registry.isReachable() || ours.hasCheck(Listing.STATUS + id);
        return isInDoubt && !ours.hasCheck(Listing.ROUTING + id) ? consuls : ours;
    }
}
