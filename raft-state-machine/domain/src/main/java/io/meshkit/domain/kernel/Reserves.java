package io.meshkit.domain.kernel;

import io.meshkit.domain.rows.KeyRange;
import io.meshkit.domain.rows.Overlay;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.rpc.Caller;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The registry limits the number of records of each kind, and of leases. This class provides a reserve above each
 * limit, so that one principal (caller identity) that has filled the limit cannot block all others. The reserve is 10%
 * of the limit, plus 1% for administrators. Each principal may use one share of it, which is 1% of the limit.
 *
 * <p>There is no per-principal cap below the limit, so many instances that share one identity can use all of it. Only
 * records created in the reserve are attributed to a principal, in rows of the meta table.
 */
final class Reserves {
    /** The kinds that a credential without administrator rights can create. */
    private static final List<String> KINDS = List.of(
            "peer", "cluster", "shard", "config", "leadership", "worker", "rebalance_policy", LeaseRows.COUNT_NAME);

    private static final int SHARES_PER_RESERVE = 10;
    private static final int SHARES_PER_LIMIT = 100;

    private final Overlay overlay;
    private final StateCounters counters;
    private final Caller caller;

    Reserves(Overlay overlay, StateCounters counters, Caller caller) {
        this.overlay = overlay;
        this.counters = counters;
        this.caller = caller;
    }

    /** Returns true if the caller may create one more of the kind. */
    boolean hasRoom(String kind, long limit, BooleanSupplier isAdministrator) {
        if (counters.count(kind) < limit) {
            return true;
        }
        if (!hasReserve(kind)) {
            return false;
        }
        long usedReserve = readCounter(totalKey(kind));
        long share = limit / SHARES_PER_LIMIT;
        // There is room if removals have freed a regular slot, or if both the caller's share and the reserve have one.
        return counters.count(kind) - usedReserve < limit
                || (readCounter(shareKey(kind, caller.principal())) < share
                        && usedReserve
                                < share
                                        * (isAdministrator.getAsBoolean()
                                                ? SHARES_PER_RESERVE + 1
                                                : SHARES_PER_RESERVE));
    }

    /**
     * Charges a new record or lease to the caller's share if it occupies a reserve slot. The kind's count must already
     * include it. Records that the system creates, such as copies from another region, are not charged.
     */
    void onCreated(String kind, byte[] key, long limit) {
        if (counters.count(kind) > limit
                && hasReserve(kind)
                && !caller.isSystem()
                && counters.count(kind) - readCounter(totalKey(kind)) > limit) {
            overlay.put(Tables.META, creatorKey(kind, key), caller.principal().getBytes(StandardCharsets.UTF_8));
            addToCounter(totalKey(kind), 1);
            addToCounter(shareKey(kind, caller.principal()), 1);
        }
    }

    /** Frees the reserve slot of a removed record or lease, if it had one. */
    void onRemoved(String kind, byte[] key) {
        byte[] creator = hasReserve(kind) ? overlay.get(Tables.META, creatorKey(kind, key)) : null;
        if (creator != null) {
            overlay.delete(Tables.META, creatorKey(kind, key));
            addToCounter(totalKey(kind), -1);
            addToCounter(shareKey(kind, new String(creator, StandardCharsets.UTF_8)), -1);
        }
    }

    /** Resets the reserve of a kind whose records have all been removed. */
    void clear(String kind) {
        if (hasReserve(kind)) {
            overlay.clear(KeyRange.prefix(Tables.META, totalKey(kind)));
        }
    }

    private boolean hasReserve(String kind) {
        return counters.featureLevel >= FeatureLevel.RESERVES && KINDS.contains(kind);
    }

    private long readCounter(byte[] key) {
        byte[] row = overlay.get(Tables.META, key);
        return row == null ? 0 : ByteBuffer.wrap(row).getLong();
    }

    private void addToCounter(byte[] key, int delta) {
        long count = readCounter(key) + delta;
        if (count == 0) {
            overlay.delete(Tables.META, key);
        } else {
            overlay.put(
                    Tables.META,
                    key,
                    ByteBuffer.allocate(Long.BYTES).putLong(count).array());
        }
    }

    /** Returns the key of the number of used reserve slots, which is also the prefix of the kind's other rows. */
    private static byte[] totalKey(String kind) {
        return key(kind, "");
    }

    private static byte[] shareKey(String kind, String principal) {
        return key(kind, "share/" + principal);
    }

    private static byte[] creatorKey(String kind, byte[] key) {
        return key(kind, "holder/" + HexFormat.of().formatHex(key));
    }

    private static byte[] key(String kind, String suffix) {
        return ("reserve/" + kind + "/" + suffix).getBytes(StandardCharsets.UTF_8);
    }
}
