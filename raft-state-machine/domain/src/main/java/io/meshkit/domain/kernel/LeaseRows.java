package io.meshkit.domain.kernel;

import io.meshkit.api.ErrorCode;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.Errors;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.KeyWriter;
import io.meshkit.storage.Keys;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.LeaseRow;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the lease table, which has one row per lease id, and checks whether another lease may be granted.
 *
 * <p>A lease belongs to one record (a peer, worker or leadership), whose {@link RecordKind#onChange} updates the row.
 */
public final class LeaseRows {
    /** The name of the lease count among the per-kind record counts. */
    static final String COUNT_NAME = "lease";

    private LeaseRows() {}

    static byte[] key(long id) {
        return new KeyWriter().number(id).toBytes();
    }

    /** Returns the lease id in the key of a {@link Tables#LEASES} row. */
    public static long idOf(byte[] key) {
        return ByteBuffer.wrap(key).getLong();
    }

    /** Parses a row of {@link Tables#LEASES}. */
    public static LeaseRow parse(byte[] row) {
        return Bytes.parse(LeaseRow.parser(), row);
    }

    /** Returns the lease, or null if it has expired, was revoked or never existed. */
    public static @Nullable LeaseRow get(StoreView view, long id) {
        byte[] row = id <= 0 ? null : view.get(Tables.LEASES, key(id));
        return row == null ? null : parse(row);
    }

    /** Passes every lease to the consumer, in order of id. */
    public static void forEach(StoreView view, Consumer<LeaseRow> consumer) {
        try (Cursor cursor = view.scan(Tables.LEASES, Keys.EMPTY, null)) {
            while (cursor.next()) {
                consumer.accept(parse(cursor.value()));
            }
        }
    }

    /**
     * Returns an error if an election candidate or a worker cannot get a lease, because leases are paused after a
     * restore or their limit is reached; otherwise null.
     *
     * @param pauseName identifies the election or namespace whose leases may be paused; see {@link LeasePauses}
     */
    public static @Nullable ErrorDetail checkMayGrant(CommandContext context, String pauseName) {
        ErrorDetail pauseError = LeasePauses.checkNotPaused(context, pauseName);
        return pauseError == null ? checkLimit(context) : pauseError;
    }

    /** Returns an error if the limit on leases has been reached, otherwise null. */
    public static @Nullable ErrorDetail checkLimit(CommandContext context) {
        long max = context.limits().leasesMax();
        return context.hasRoom(COUNT_NAME, max)
                ? null
                : Errors.of(
                        ErrorCode.LIMIT_EXCEEDED,
                        "the registry has reached its limit of " + max + " leases",
                        "Deregister unused peers, workers and election candidates, or raise limits.peers-max on every"
                                + " node.");
    }
}
