package io.meshkit.domain.rows;

import io.meshkit.storage.Keys;
import io.meshkit.storage.Table;
import java.util.Arrays;

/** The key range {@code [from, to)} of a table, used to delete many rows at once. The arrays must not be modified. */
public record KeyRange(Table table, byte[] from, byte[] to) {
    /** Greater than every key: no key of the registry begins with this byte. */
    private static final byte[] END = {(byte) 0xFF};

    public static KeyRange all(Table table) {
        return new KeyRange(table, Keys.EMPTY, END);
    }

    /** Returns the range of all keys whose first byte is the tag, which identifies a kind of record or an index. */
    public static KeyRange tag(Table table, int tag) {
        return new KeyRange(table, new byte[] {(byte) tag}, new byte[] {(byte) (tag + 1)});
    }

    /** Returns the range of all keys with the prefix, which must be non-empty ASCII. */
    public static KeyRange prefix(Table table, byte[] prefix) {
        byte[] to = prefix.clone();
        to[to.length - 1]++;
        return new KeyRange(table, prefix, to);
    }

    boolean contains(byte[] key) {
        return Arrays.compareUnsigned(from, key) <= 0 && Arrays.compareUnsigned(key, to) < 0;
    }
}
