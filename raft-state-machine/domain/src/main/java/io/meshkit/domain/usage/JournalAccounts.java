package io.meshkit.domain.usage;

import io.meshkit.domain.rows.Overlay;
import io.meshkit.domain.rows.Tables;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.Keys;
import io.meshkit.storage.StoreView;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The bytes that each principal has recently added to the journal. Each account is a leaky bucket, which drains by the
 * hourly limit per hour of log time.
 *
 * @param timeMs the current log time
 */
record JournalAccounts(long bytesPerHour, long timeMs) {
    private static final long HOUR_MS = 3_600_000;

    /** What cannot be refused can exceed the limit, but never blocks a principal for more than an hour. */
    private static final int HOURS_MAX = 2;

    /** The accounts that are examined, and removed if they are empty, for each one that is created. */
    private static final int SWEEP_ROWS = 4;

    private static final byte[] PREFIX = "usage/j/".getBytes(StandardCharsets.US_ASCII);

    long usage(StoreView view, String principal) {
        return drained(view.get(Tables.META, key(principal)));
    }

    /** Adds the bytes, and returns the usage before. */
    long add(Overlay overlay, String principal, long bytes) {
        byte[] key = key(principal);
        byte[] row = overlay.get(Tables.META, key);
        if (row == null) {
            sweepFrom(overlay, key);
        }
        long usage = drained(row);
        overlay.put(
                Tables.META,
                key,
                ByteBuffer.allocate(2 * Long.BYTES)
                        .putLong(usage + bytes)
                        .putLong(timeMs)
                        .array());
        return usage;
    }

    long msToDrain(long bytes) {
        return Math.ceilDiv(bytes * HOUR_MS, bytesPerHour);
    }

    void forEach(StoreView view, ObjLongConsumer<String> consumer) {
        try (Cursor cursor = view.scan(Tables.META, PREFIX, Keys.prefixEnd(PREFIX))) {
            while (cursor.next()) {
                consumer.accept(
                        RecordAccounts.textFrom(cursor.key(), PREFIX.length + Integer.BYTES), drained(cursor.value()));
            }
        }
    }

    private long drained(byte @Nullable [] row) {
        if (row == null) {
            return 0;
        }
        ByteBuffer fields = ByteBuffer.wrap(row);
        long bytes = Math.min(fields.getLong(), HOURS_MAX * bytesPerHour);
        long elapsedMs = timeMs - fields.getLong();
        // A time in the future remains from before a repair of the clock.
        return elapsedMs < 0 || elapsedMs >= HOURS_MAX * HOUR_MS
                ? 0
                : Math.max(0, bytes - elapsedMs * bytesPerHour / HOUR_MS);
    }

    private void sweepFrom(Overlay overlay, byte[] key) {
        List<byte[]> emptyKeys = new ArrayList<>();
        try (Cursor cursor = overlay.scan(Tables.META, key, Keys.prefixEnd(PREFIX))) {
            for (int rows = 0; rows < SWEEP_ROWS && cursor.next(); rows++) {
                if (drained(cursor.value()) == 0) {
                    emptyKeys.add(cursor.key());
                }
            }
        }
        emptyKeys.forEach(emptyKey -> overlay.delete(Tables.META, emptyKey));
    }

    /** The hash spreads similar names, so that the sweeps reach every account. */
    private static byte[] key(String principal) {
        byte[] name = principal.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(PREFIX.length + Integer.BYTES + name.length)
                .put(PREFIX)
                .putInt(principal.hashCode() * 0x9E3779B9)
                .put(name)
                .array();
    }
}
