package io.meshkit.server.discovery.dns;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import com.google.common.hash.Hashing;
import io.meshkit.domain.services.Location;
import io.meshkit.domain.services.ServiceInstance;
import io.meshkit.domain.services.ServiceResolution;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/**
 * Bounds the work of a DNS query for a large service. Its peers are put on a hash ring once for each resolution, and a
 * query considers only those that follow the client's own position. Every node thus picks the same peers for a client,
 * and a change of one peer replaces at most one of them. Thread-safe.
 */
final class PeerSamples {
    /** A service with up to this many peers is not sampled. */
    static final int PEERS_MAX = 1_024;

    /** The fewest peers that are considered for a subset, which is more than an answer holds. */
    private static final int SUBSET_PEERS_MIN = 128;

    private record Selection(String subset, boolean needsIp) {}

    /**
     * One ring for each priority. An element is a peer's hash, followed by its index in {@link ServiceResolution#serving()},
     * so the rings keep no peer in memory.
     */
    private static final LoadingCache<ServiceResolution, Map<Selection, List<long[]>>> RINGS = CacheBuilder.newBuilder()
            .weakKeys()
            .concurrencyLevel(1)
            .build(CacheLoader.from(() -> new ConcurrentHashMap<>()));

    private PeerSamples() {}

    /** Returns the peers of a subset that a query of this client considers, by priority. */
    static List<List<ServiceInstance>> of(
            ServiceResolution service, String subset, boolean needsIp, InetAddress client) {
        Selection selection = new Selection(subset, needsIp);
        List<ServiceInstance> serving = service.serving();
        if (serving.size() <= PEERS_MAX) {
            return priorities(service, selection);
        }
        long position = position(client.getAddress());
        int remaining = Math.max(SUBSET_PEERS_MIN, PEERS_MAX / service.subsets().size());
        List<List<ServiceInstance>> samples = new ArrayList<>();
        for (long[] ring :
                RINGS.getUnchecked(service).computeIfAbsent(selection, unused -> rings(service, selection))) {
            int found = Arrays.binarySearch(ring, position);
            int start = found < 0 ? -found - 1 : found;
            int count = Math.min(remaining, ring.length);
            samples.add(IntStream.range(start, start + count)
                    .mapToObj(i -> serving.get((int) ring[i % ring.length]))
                    .toList());
            remaining -= count;
        }
        return samples;
    }

    private static List<List<ServiceInstance>> priorities(ServiceResolution service, Selection selection) {
        return service.priorities(
                service.serving(selection.subset()).stream()
                        .filter(peer -> !selection.needsIp() || peer.hasIp())
                        .toList(),
                Location.UNKNOWN);
    }

    private static List<long[]> rings(ServiceResolution service, Selection selection) {
        IdentityHashMap<ServiceInstance, Integer> indexes = new IdentityHashMap<>();
        service.serving().forEach(peer -> indexes.put(peer, indexes.size()));
        return priorities(service, selection).stream()
                .map(peers -> peers.stream()
                        .mapToLong(peer -> position(peer.target().toString().getBytes(StandardCharsets.UTF_8))
                                | Objects.requireNonNull(indexes.get(peer)))
                        .sorted()
                        .toArray())
                .toList();
    }

    private static long position(byte[] address) {
        return (long) Hashing.murmur3_32_fixed().hashBytes(address).asInt() << Integer.SIZE;
    }
}
