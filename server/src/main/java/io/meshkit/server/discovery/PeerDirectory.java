package io.meshkit.server.discovery;

import io.meshkit.domain.rows.Bytes;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerEndpoint;
import io.meshkit.v1.RecordMeta;
import java.util.Comparator;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;

/**
 * A compact in-memory index of all peers (service instances), from which DNS resolves peer names. It stores only each
 * peer's role, state and endpoints, in encoded form, because the full records with their labels might not fit into the
 * heap. One thread may update it while any number read.
 */
final class PeerDirectory {
    /** The most bytes of endpoints stored per peer. That is enough for all 64 endpoints if they have IPv4 addresses. */
    static final int ENDPOINT_BYTES_MAX = 2 << 10;

    /** The heap of a peer's entries, without its id and summary. */
    private static final int ENTRY_BYTES = 128;

    /** Sorts ids that differ only in case next to each other, because DNS cannot distinguish them. */
    private static final Comparator<String> ID_ORDER =
            String.CASE_INSENSITIVE_ORDER.thenComparing(Comparator.naturalOrder());

    private final NavigableMap<String, byte[]> summariesById = new ConcurrentSkipListMap<>(ID_ORDER);

    /** The ids that contain a dot, reversed, so that those with the same suffix are adjacent. */
    private final NavigableSet<String> reversedIds = new ConcurrentSkipListSet<>(ID_ORDER);

    /** Stores the peer, or removes it if null. Returns its previous role, or null if it is new. */
    @Nullable
    String put(String id, @Nullable Peer peer) {
        byte[] previousSummary = peer == null
                ? summariesById.remove(id)
                : summariesById.put(id, summary(peer).toByteArray());
        if (peer == null) {
            reversedIds.remove(reversed(id));
        } else if (id.contains(".")) {
            reversedIds.add(reversed(id));
        }
        return previousSummary == null ? null : parse(previousSummary).getRole();
    }

    private static Peer summary(Peer peer) {
        Peer.Builder summary = Peer.newBuilder()
                .setId(peer.getId())
                .setMeta(
                        RecordMeta.newBuilder().setCreateRevision(peer.getMeta().getCreateRevision()))
                .setRole(peer.getRole())
                .setStatus(peer.getStatus())
                .setAdminState(peer.getAdminState())
                .setQuarantined(peer.getQuarantined());
        int bytes = 0;
        for (PeerEndpoint endpoint : peer.getEndpointsList()) {
            bytes += endpoint.getSerializedSize();
            if (bytes <= ENDPOINT_BYTES_MAX) {
                summary.addEndpoints(endpoint);
            }
        }
        return summary.build();
    }

    /** Estimates the heap of a stored peer. */
    long heapBytes(String id) {
        return ENTRY_BYTES + 2L * id.length() + Objects.requireNonNull(summariesById.get(id)).length;
    }

    Set<String> ids() {
        return summariesById.keySet();
    }

    /** Returns the oldest peer with this id, ignoring case, so that a newer one cannot take over its DNS name. */
    Optional<Peer> find(String id) {
        // In ID_ORDER, the upper-case spelling of an id sorts first and the lower-case one last.
        return summariesById
                .subMap(id.toUpperCase(Locale.ROOT), true, id.toLowerCase(Locale.ROOT), true)
                .values()
                .stream()
                .map(PeerDirectory::parse)
                .min(Comparator.comparingLong(peer -> peer.getMeta().getCreateRevision()));
    }

    /** Returns true if some peer's id ends with a dot followed by the suffix, ignoring case. */
    boolean hasIdWithSuffix(String suffix) {
        String prefix = reversed("." + suffix).toUpperCase(Locale.ROOT);
        String next = reversedIds.ceiling(prefix);
        return next != null && next.regionMatches(true, 0, prefix, 0, prefix.length());
    }

    private static String reversed(String text) {
        return new StringBuilder(text).reverse().toString();
    }

    private static Peer parse(byte[] summary) {
        return Bytes.parse(Peer.parser(), summary);
    }
}
