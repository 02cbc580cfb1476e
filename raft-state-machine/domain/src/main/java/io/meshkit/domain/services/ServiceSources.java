package io.meshkit.domain.services;

import static io.meshkit.domain.services.ServiceKind.SERVICE;

import io.meshkit.domain.peers.PeerKind;
import io.meshkit.domain.query.ReadMemory;
import io.meshkit.domain.rows.IndexScans;
import io.meshkit.domain.shards.ShardKind;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.Peer;
import io.meshkit.v1.Service;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Resolves a service name from the store, by reading the service record, its peers, their clusters and, if it routes by
 * shard, the peer that holds each shard. A name without a service record resolves to the peers that have it as their
 * role.
 */
public final class ServiceSources {
    private ServiceSources() {}

    /** Resolves the service, or returns null if no service record and no peer role has that name. */
    public static @Nullable ServiceResolution resolve(StoreView view, String name, ReadMemory memory) {
        Service record = SERVICE.get(view, SERVICE.ref(name));
        ServiceResolution resolution =
                resolve(view, record == null ? ServiceSelector.ofRole(name) : new ServiceSelector(record), memory);
        return record == null && resolution.instances().isEmpty() ? null : resolution;
    }

    /** Resolves a record that need not be stored. */
    public static ServiceResolution resolve(StoreView view, Service record, ReadMemory memory) {
        return resolve(view, new ServiceSelector(record), memory);
    }

    private static ServiceResolution resolve(StoreView view, ServiceSelector selector, ReadMemory memory) {
        String name = selector.service().getName();
        SortedMap<String, String> holders = holders(view, selector.service().getShardNamespace());
        TreeSet<String> holderIds = new TreeSet<>(holders.values());
        List<ServiceInstance> instances = new ArrayList<>();
        forEachCandidate(
                view,
                selector,
                peer -> Optional.ofNullable(selector.instance(peer, holderIds)).ifPresent(instance -> {
                    memory.hold(instance.heapBytes());
                    instances.add(instance);
                }));
        ClusterSummaries clusters = new ClusterSummaries();

        // DNS ignores case, so another service whose name differs only in case may own this DNS name.
        String dnsServiceName = DnsNames.resolve(view, name);
        return new ServiceResolution(
                selector.service(),
                instances,
                members -> clusters.order(view, members),
                holders,
                dnsServiceName != null && !dnsServiceName.equals(name));
    }

    /** Passes a superset of the service's peers to the consumer: those in the selector's index, or else all peers. */
    static void forEachCandidate(StoreView view, ServiceSelector selector, Consumer<Peer> consumer) {
        candidates(view, selector)
                .ifPresentOrElse(
                        ids -> ids.forEach(id -> consumer.accept(
                                Objects.requireNonNull(PeerKind.PEER.get(view, PeerKind.PEER.ref(id))))),
                        () -> PeerKind.PEER.forEach(view, consumer));
    }

    /** Returns the ids of a superset of the service's peers, or empty if no index covers the selector. */
    private static Optional<Collection<String>> candidates(StoreView view, ServiceSelector selector) {
        return selector.indexPrefix(view).map(prefix -> IndexScans.names(view, prefix));
    }

    /** Maps each shard id to the peer that holds it, or to "". Reads at most one shard more than can be routed. */
    public static SortedMap<String, String> holders(StoreView view, String namespace) {
        TreeMap<String, String> holders = new TreeMap<>();
        if (!namespace.isEmpty()) {
            ShardKind.SHARD.forEach(
                    view,
                    ShardKind.namespacePrefix(namespace),
                    DomainLimits.ROUTED_SHARDS_MAX + 1,
                    shard -> holders.put(shard.getShardId(), shard.getHolder().getNodeId()));
        }
        return holders;
    }
}
