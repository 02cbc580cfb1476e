package io.meshkit.domain.rows;

import io.meshkit.storage.Cursor;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/**
 * A cursor that merges the rows of the store with the pending writes of an {@link Overlay} (an in-memory write buffer),
 * in key order. A pending write replaces the stored row with the same key, and a pending delete hides it.
 */
final class MergeCursor implements Cursor {
    private final Cursor base;
    private final Iterator<Map.Entry<byte[], byte[]>> pending;
    private final boolean descending;

    private byte @Nullable [] baseKey;
    private Map.@Nullable Entry<byte[], byte[]> pendingRow;
    private byte @Nullable [] key;
    private byte @Nullable [] value;

    /** Creates a cursor. {@code pending} holds the overlay's writes in the same range and order as {@code base}. */
    MergeCursor(Cursor base, NavigableMap<byte[], byte[]> pending, boolean descending) {
        this.base = base;
        this.pending = pending.entrySet().iterator();
        this.descending = descending;
        advanceBase();
        advancePending();
    }

    @Override
    public boolean next() {
        while (true) {
            byte[] nextBaseKey = baseKey;
            Map.Entry<byte[], byte[]> nextPending = pendingRow;
            if (nextPending == null) {
                if (nextBaseKey == null) {
                    key = null;
                    value = null;
                    return false;
                }
                return takeBase(nextBaseKey);
            }
            // Negative if the stored row comes first, 0 if the pending write replaces it, and otherwise positive.
            int order = nextBaseKey == null ? 1 : compare(nextBaseKey, nextPending.getKey());
            if (nextBaseKey != null && order < 0) {
                return takeBase(nextBaseKey);
            }
            if (order == 0) {
                advanceBase();
            }
            advancePending();
            if (!Overlay.isDeleted(nextPending.getValue())) {
                key = nextPending.getKey();
                value = nextPending.getValue();
                return true;
            }
        }
    }

    @Override
    public byte[] key() {
        return requireCurrentRow(key).clone();
    }

    @Override
    public byte[] value() {
        return requireCurrentRow(value).clone();
    }

    @Override
    public void close() {
        base.close();
    }

    private boolean takeBase(byte[] nextBaseKey) {
        key = nextBaseKey;
        value = base.value();
        advanceBase();
        return true;
    }

    private void advanceBase() {
        baseKey = base.next() ? base.key() : null;
    }

    private void advancePending() {
        pendingRow = pending.hasNext() ? pending.next() : null;
    }

    private int compare(byte[] a, byte[] b) {
        int order = Arrays.compareUnsigned(a, b);
        return descending ? -order : order;
    }

    private static byte[] requireCurrentRow(byte @Nullable [] bytes) {
        if (bytes == null) {
            throw new IllegalStateException("no current row");
        }
        return bytes;
    }
}
