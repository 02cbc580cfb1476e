package io.meshkit.domain.bootstrap;

import com.google.protobuf.Message;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.RecordKind;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.rows.IndexScans;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.KeyReader;
import io.meshkit.storage.KeyWriter;
import io.meshkit.storage.StoreView;

/**
 * Removes expired join tokens, certificates and revocations, which it finds through an index sorted by expiry time.
 * Commands that create such records call it, and each call removes only a few, so the cost is spread out.
 */
final class ExpiredRecordSweeper {
    private ExpiredRecordSweeper() {}

    /**
     * Removes the first few records that expired before {@code beforeMs}.
     *
     * @param indexTag the first key byte of the index, whose keys continue with an expiry time and a record name
     */
    static <T extends Message> void sweep(CommandContext context, int indexTag, long beforeMs, RecordKind<T> kind) {
        for (String name :
                IndexScans.expired(context.view(), indexTag, Math.max(0, beforeMs), DomainLimits.BOOTSTRAP_SWEEP)) {
            RecordRef<T> ref = kind.ref(name);
            T record = kind.get(context.view(), ref);
            // Skips a record that the current command has already changed.
            if (record != null && !context.hasChanged(ref)) {
                context.remove(ref, record);
            }
        }
    }

    /** Returns the earliest expiry in the index; {@code Long.MAX_VALUE} if it is empty. */
    static long earliestExpiryMs(StoreView view, int indexTag) {
        try (Cursor cursor = view.scan(
                Tables.INDEX,
                new KeyWriter().tag(indexTag).toBytes(),
                new KeyWriter().tag(indexTag + 1).toBytes())) {
            if (!cursor.next()) {
                return Long.MAX_VALUE;
            }
            KeyReader key = new KeyReader(cursor.key());
            // Skips the tag; the expiry time follows.
            key.tag();
            return key.number();
        }
    }
}
