package io.omnirelay.agent.consul;

import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.services.FairShares;
import io.meshkit.v1.Peer;
import io.meshkit.v1.ServiceEndpoint;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The peers that the agent's watches have delivered, encoded, and with only the fields that the agent serves. When it is
 * full, {@link FairShares} chooses the peers to leave out.
 *
 * <p>Each watch has a <i>filter</i>, which is a role or {@link RegistryCache#ALL}. The peers of different filters are
 * kept apart, because two watches report a change of role in any order. Thread-safe.
 */
final class PeerCache {
    private static final int ROLE_BYTES = 2 << 10;
    /** What an answer adds to a peer that has no checks of its own. */
    private static final int ADDED_CHECKS_BYTES = 2 << 10;

    private static final long WARNING_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private record Group(String filter, String role) {}

    private final long bytesMax;
    private final FairShares shares;
    private final Consumer<String> log;
    private final TreeMap<String, Group> groupByKey =
            new TreeMap<>(String.CASE_INSENSITIVE_ORDER.thenComparing(Comparator.naturalOrder()));
    private final Map<String, Instant> renewalByKey = new HashMap<>();
    private final Map<Group, TreeMap<String, byte[]>> peersByGroup = new HashMap<>();
    private long nextWarningNanos = System.nanoTime();

    PeerCache(long bytesMax, Consumer<String> log) {
        this.bytesMax = bytesMax;
        this.shares = new FairShares(bytesMax, ROLE_BYTES);
        this.log = log;
    }

    /** Stores the peer, and adds the roles that this affects to the set. */
    void put(String filter, Peer peer, Set<String> changedRoles) {
        Optional<CatalogInstance> stored = PeerRecords.read(peer);
        byte[] encoded = PeerRecords.servedFields(peer, stored.isPresent()).toByteArray();
        long bytes = encoded.length
                + stored.map(CatalogInstance::heapBytes)
                        .orElseGet(() -> ADDED_CHECKS_BYTES
                                + Listing.describe(peer.getRole(), peer, ServiceEndpoint.getDefaultInstance())
                                        .heapBytes());
        String key = key(filter, peer.getId());
        Group group = new Group(filter, peer.getRole());
        synchronized (this) {
            drop(key, changedRoles);
            groupByKey.put(key, group);
            PeerRecords.renewedAt(peer).ifPresent(time -> renewalByKey.put(key, time));
            peersByGroup.computeIfAbsent(group, _ -> new TreeMap<>()).put(key, encoded);
            changedRoles.add(peer.getRole());
            for (FairShares.Eviction eviction : shares.put(key, peer.getMeta().getUpdatedBy(), peer.getRole(), bytes)) {
                drop(eviction.key(), changedRoles);
                warn(eviction);
            }
        }
    }

    synchronized void remove(String filter, String id, Set<String> changedRoles) {
        shares.remove(key(filter, id));
        drop(key(filter, id), changedRoles);
    }

    /** Removes the critical instances that their agents last confirmed before the given time. */
    synchronized void removeAbandoned(Instant oldest, Set<String> changedRoles) {
        Map.copyOf(renewalByKey).forEach((key, time) -> {
            if (time.isBefore(oldest)) {
                shares.remove(key);
                drop(key, changedRoles);
            }
        });
    }

    /** Returns the peers whose id starts with the prefix, ignoring case. */
    synchronized List<Peer> withPrefix(String prefix) {
        return groupByKey.tailMap(prefix).entrySet().stream()
                .takeWhile(entry -> entry.getKey().regionMatches(/* ignoreCase= */ true, 0, prefix, 0, prefix.length()))
                .map(entry -> parse(Objects.requireNonNull(
                        encodedPeers(entry.getValue().filter(), entry.getValue().role())
                                .get(entry.getKey()))))
                .toList();
    }

    private void drop(String key, Set<String> changedRoles) {
        renewalByKey.remove(key);
        Group group = groupByKey.remove(key);
        if (group != null) {
            changedRoles.add(group.role());
            peersByGroup.computeIfPresent(group, (_, peers) -> {
                peers.remove(key);
                return peers.isEmpty() ? null : peers;
            });
        }
    }

    private void warn(FairShares.Eviction eviction) {
        if (System.nanoTime() - nextWarningNanos >= 0) {
            nextWarningNanos = System.nanoTime() + WARNING_INTERVAL_NANOS;
            log.accept("the cache has reached its limit of " + (bytesMax >> 20) + " MiB, so answers omit some peers of "
                    + eviction.cause()
                    + " (the largest user of the cache) and may ignore their routing rules; remove or"
                    + " shrink those peers, or give the agent a credential for fewer services"
                    + " (omnirelay mesh access grant --calls)");
        }
    }

    /** Returns the peers with the role, or with {@link RegistryCache#ALL} any. Each is parsed when it is consumed. */
    synchronized Stream<Peer> peers(String filter, String role) {
        List<byte[]> encoded = (role.equals(RegistryCache.ALL) ? roles(filter) : List.of(role))
                .stream()
                        .flatMap(each -> encodedPeers(filter, each).values().stream())
                        .toList();
        return encoded.stream().map(PeerCache::parse);
    }

    /** Returns true if the cache has this version of the peer, or a newer one. */
    synchronized boolean has(String filter, Peer peer) {
        byte[] encoded = encodedPeers(filter, peer.getRole()).get(key(filter, peer.getId()));
        return encoded != null
                && parse(encoded).getMeta().getModRevision() >= peer.getMeta().getModRevision();
    }

    synchronized List<String> roles(String filter) {
        return peersByGroup.keySet().stream()
                .filter(group -> group.filter().equals(filter))
                .map(Group::role)
                .toList();
    }

    /** Returns the ids of the filter's peers, including those that are left out. */
    synchronized Set<String> ids(String filter) {
        return ids(filter, Stream.concat(groupByKey.keySet().stream(), shares.leftOutKeys().stream()));
    }

    private static Set<String> ids(String filter, Stream<String> keys) {
        return keys.map(key -> key.split(" ", 2))
                .filter(parts -> parts[1].equals(filter))
                .map(parts -> parts[0])
                .collect(Collectors.toCollection(HashSet::new));
    }

    synchronized boolean isIncomplete(String role) {
        return shares.leftOutCount(role) > 0;
    }

    /** Returns true if peers that are left out would fit now, so that the watch should start again. */
    synchronized boolean hasRoomAgain(String filter) {
        return !ids(filter, shares.fittingAgain().stream()).isEmpty();
    }

    private Map<String, byte[]> encodedPeers(String filter, String role) {
        return peersByGroup.getOrDefault(new Group(filter, role), new TreeMap<>());
    }

    /** An id cannot contain a space. */
    private static String key(String filter, String id) {
        return id + " " + filter;
    }

    private static Peer parse(byte[] encoded) {
        return Bytes.parse(Peer.parser(), encoded);
    }
}
