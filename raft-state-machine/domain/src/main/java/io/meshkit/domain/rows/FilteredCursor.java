package io.meshkit.domain.rows;

import io.meshkit.storage.Cursor;
import java.util.function.Predicate;

/**
 * A cursor that skips the rows of another cursor whose keys fail a predicate. {@link Overlay} uses it to hide deleted
 * key ranges.
 */
record FilteredCursor(Cursor rows, Predicate<byte[]> keyFilter) implements Cursor {
    @Override
    public boolean next() {
        while (rows.next()) {
            if (keyFilter.test(rows.key())) {
                return true;
            }
        }
        return false;
    }

    @Override
    public byte[] key() {
        return rows.key();
    }

    @Override
    public byte[] value() {
        return rows.value();
    }

    @Override
    public void close() {
        rows.close();
    }
}
