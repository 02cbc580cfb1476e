package io.meshkit.domain.usage;

import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Errors;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.SetStorageLimitsRequest;
import java.nio.charset.StandardCharsets;

/** What each principal may store. The leader copies its settings into the state, so that all members apply the same. */
public record StorageLimits(long recordBytesMax, long journalBytesPerHour) {
    public static final StorageLimits DEFAULTS = new StorageLimits(2L << 30, 2L << 30);

    /** Keeps the arithmetic on journal bytes and milliseconds within a long. */
    public static final long BYTES_MAX = 1L << 40;

    private static final byte[] KEY = "usage/limits".getBytes(StandardCharsets.US_ASCII);

    public static StorageLimits read(StoreView view) {
        byte[] row = view.get(Tables.META, KEY);
        if (row == null) {
            return DEFAULTS;
        }
        SetStorageLimitsRequest stored = Bytes.parse(SetStorageLimitsRequest.parser(), row);
        return new StorageLimits(stored.getRecordBytesMax(), stored.getJournalBytesPerHour());
    }

    public SetStorageLimitsRequest toRequest() {
        return SetStorageLimitsRequest.newBuilder()
                .setRecordBytesMax(recordBytesMax)
                .setJournalBytesPerHour(journalBytesPerHour)
                .build();
    }

    public static void check(SetStorageLimitsRequest request, Check check) {
        checkLimit("recordBytesMax", request.getRecordBytesMax(), check);
        checkLimit("journalBytesPerHour", request.getJournalBytesPerHour(), check);
    }

    private static void checkLimit(String field, long bytes, Check check) {
        check.that(bytes > 0 && bytes <= BYTES_MAX, () -> Errors.outOfRange(field, bytes, 1, BYTES_MAX));
    }

    public static void set(CommandContext context, SetStorageLimitsRequest request) {
        context.putMeta(KEY, request.toBuilder().clearOptions().build());
    }
}
