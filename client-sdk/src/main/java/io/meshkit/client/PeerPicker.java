package io.meshkit.client;

import io.meshkit.api.PeerFitness;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerAdminState;
import io.meshkit.v1.PeerEndpoint;
import io.meshkit.v1.PeerStatus;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A client-side load balancer that chooses which peer (service instance) to call, among those that are alive and in
 * service. It prefers the caller's zone, then its region, then any peer, and widens the choice if all nearby peers are
 * overloaded. Of two random candidates it picks the less loaded. Thread-safe; it reads only a local cache and never
 * blocks.
 *
 * <p>If no peer is alive, it chooses among the suspect ones, as every other kind of discovery does.
 */
public final class PeerPicker {

    private final Supplier<List<Peer>> peers;
    /** Supplies a number that changes whenever the cached peers change. */
    private final LongSupplier version;

    private final BooleanSupplier isStale;
    private final String region;
    private final String zone;
    private final List<String> transports;
    private volatile @Nullable CandidateCache candidateCache;

    /** The candidates that were computed for one version of the cache. */
    private record CandidateCache(long version, List<Peer> candidates) {}

    PeerPicker(Supplier<List<Peer>> peers, LongSupplier version, BooleanSupplier isStale, String region, String zone) {
        this(peers, version, isStale, region, zone, List.of());
    }

    private PeerPicker(
            Supplier<List<Peer>> peers,
            LongSupplier version,
            BooleanSupplier isStale,
            String region,
            String zone,
            List<String> transports) {
        this.isStale = isStale;
        this.transports = transports;
        this.peers = peers;
        this.version = version;
        this.region = region;
        this.zone = zone;
    }

    /** Creates a picker for the peers in an informer, which is a local cache that a watch keeps up to date. */
    public static PeerPicker of(Informer<Peer> peers) {
        return new PeerPicker(peers::list, peers::version, peers::isStale, "", "");
    }

    /** Returns a copy that prefers peers in this region and zone. */
    public PeerPicker near(String region, String zone) {
        return new PeerPicker(peers, version, isStale, region, zone, transports);
    }

    /**
     * Returns a copy that considers only peers with an endpoint for one of these transports.
     *
     * @param transports any of grpc, http2, http3, http, https and tcp, in order of preference
     * @throws IllegalArgumentException if none is given
     */
    public PeerPicker speaking(String... transports) {
        if (transports.length == 0) {
            throw new IllegalArgumentException("specify at least one transport, such as http");
        }
        return new PeerPicker(peers, version, isStale, region, zone, List.of(transports));
    }

    /** Returns the peer's endpoint for the most preferred transport, or its first if {@link #speaking} was not used. */
    public Optional<PeerEndpoint> endpointOf(Peer peer) {
        return peer.getEndpointsList().stream()
                .filter(endpoint -> transports.isEmpty() || transports.contains(endpoint.getTransport()))
                .reduce((best, next) -> rank(next) < rank(best) ? next : best);
    }

    private int rank(PeerEndpoint endpoint) {
        return transports.indexOf(endpoint.getTransport());
    }

    /** Returns true if the peers have not been loaded yet or may be out of date, so that an empty result proves nothing. */
    public boolean isStale() {
        return isStale.getAsBoolean();
    }

    /** Returns the current candidates, sorted by id. */
    public List<Peer> candidates() {
        long currentVersion = version.getAsLong();
        CandidateCache cached = candidateCache;
        if (cached == null || cached.version() != currentVersion) {
            cached = new CandidateCache(currentVersion, choose(peers.get()));
            candidateCache = cached;
        }
        return cached.candidates();
    }

    private List<Peer> choose(List<Peer> allPeers) {
        List<Peer> alivePeers = inService(allPeers, PeerStatus.PEER_STATUS_ALIVE);
        List<Peer> servingPeers =
                alivePeers.isEmpty() ? inService(allPeers, PeerStatus.PEER_STATUS_SUSPECT) : alivePeers;
        Predicate<Peer> inSameZone = peer -> !zone.isEmpty() && peer.getZone().equals(zone) && matchesRegion(peer);
        Predicate<Peer> inSameRegion = peer -> !region.isEmpty() && matchesRegion(peer);
        Predicate<Peer> anywhere = peer -> true;
        // Uses the nearest tier that has a peer that is neither overloaded nor failing, or else all serving peers.
        return Stream.of(inSameZone, inSameRegion, anywhere)
                .map(tier -> servingPeers.stream()
                        .filter(tier.and(PeerFitness::isFit))
                        .toList())
                .filter(healthyPeers -> !healthyPeers.isEmpty())
                .findFirst()
                .orElse(servingPeers);
    }

    private List<Peer> inService(List<Peer> allPeers, PeerStatus status) {
        return allPeers.stream()
                .filter(peer ->
                        peer.getStatus() == status && peer.getAdminState() == PeerAdminState.PEER_ADMIN_STATE_ACTIVE)
                .filter(peer -> transports.isEmpty() || endpointOf(peer).isPresent())
                .toList();
    }

    private boolean matchesRegion(Peer peer) {
        return region.isEmpty() || peer.getRegion().equals(region);
    }

    /** Picks a peer, or returns empty if none is known to accept calls; see {@link #isStale}. */
    public Optional<Peer> pick() {
        List<Peer> candidates = candidates();
        if (candidates.isEmpty()) {
            return Optional.empty();
        }
        ThreadLocalRandom random = ThreadLocalRandom.current();
        Peer firstPeer = candidates.get(random.nextInt(candidates.size()));
        Peer secondPeer = candidates.get(random.nextInt(candidates.size()));
        return Optional.of(load(secondPeer) < load(firstPeer) ? secondPeer : firstPeer);
    }

    /** Returns the number of queued requests. Backpressure, which is from 0 to 1, breaks ties. */
    private static double load(Peer peer) {
        return peer.getHealth().getPending() + peer.getHealth().getBackpressure();
    }

    /** Picks the same peer for the same key in every process, as long as that peer is a candidate. */
    public Optional<Peer> pick(String key) {
        return candidates().stream().max(Comparator.comparingLong(peer -> weight(key, peer.getId())));
    }

    /** Computes the weight for rendezvous hashing, so that removing a peer moves only its own keys. */
    private static long weight(String key, String peer) {
        CRC32C crc = new CRC32C();
        crc.update((key + "|" + peer).getBytes(StandardCharsets.UTF_8));
        // Mix the bits, because similar texts have similar checksums.
        long mixed = crc.getValue() * 0x9E3779B97F4A7C15L;
        return (mixed ^ (mixed >>> 29)) * 0xBF58476D1CE4E5B9L >>> 1;
    }
}
