package io.meshkit.domain.rows;

import io.meshkit.storage.Cursor;
import io.meshkit.storage.KeyReader;
import io.meshkit.storage.KeyWriter;
import io.meshkit.storage.Keys;
import io.meshkit.storage.StoreView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Helpers for scanning a secondary index by key prefix: counting rows up to a limit, reading the record names that the
 * keys end with, and picking the most selective of several indexes.
 */
public final class IndexScans {
    /** The limit of {@link #count(StoreView, byte[])}, whose result is mostly shown in error messages. */
    public static final int COUNT_MAX = 1000;

    private IndexScans() {}

    /** Returns the number of index rows with this prefix, counted up to {@link #COUNT_MAX}. */
    public static int count(StoreView view, byte[] prefix) {
        return count(view, prefix, COUNT_MAX);
    }

    /** Returns a prefix with roughly the fewest index rows, or the first if all have very many. */
    public static Optional<byte[]> narrowest(StoreView view, List<byte[]> prefixes) {
        // Count each index up to a growing limit, so that a large one is never scanned in full.
        for (int max = 32; prefixes.size() > 1 && max <= 32_768; max *= 4) {
            for (byte[] prefix : prefixes) {
                if (count(view, prefix, max) < max) {
                    return Optional.of(prefix);
                }
            }
        }
        return prefixes.stream().findFirst();
    }

    private static int count(StoreView view, byte[] prefix, int max) {
        int rows = 0;
        try (Cursor cursor = view.scan(Tables.INDEX, prefix, Keys.prefixEnd(prefix))) {
            while (rows < max && cursor.next()) {
                rows++;
            }
        }
        return rows;
    }

    /** Returns the names at the end of the index rows with this prefix, in order. */
    public static List<String> names(StoreView view, byte[] prefix) {
        List<String> names = new ArrayList<>();
        try (Cursor cursor = view.scan(Tables.INDEX, prefix, Keys.prefixEnd(prefix))) {
            while (cursor.next()) {
                names.add(name(cursor.key(), prefix));
            }
        }
        return names;
    }

    /** Returns the name that follows the prefix in the key of an index row. */
    public static String name(byte[] key, byte[] prefix) {
        return new KeyReader(Arrays.copyOfRange(key, prefix.length, key.length)).text();
    }

    /** Returns the names that expire before that time, in order, from an index whose keys are expiry and name. */
    public static List<String> expired(StoreView view, int tag, long timeMs, int limit) {
        List<String> expiredNames = new ArrayList<>();
        byte[] from = new KeyWriter().tag(tag).toBytes();
        byte[] to = new KeyWriter().tag(tag).number(timeMs).toBytes();
        try (Cursor cursor = view.scan(Tables.INDEX, from, to)) {
            while (expiredNames.size() < limit && cursor.next()) {
                KeyReader key = new KeyReader(cursor.key());
                key.tag();
                key.number();
                expiredNames.add(key.text());
            }
        }
        return expiredNames;
    }

    /** Formats a count for a message, such as "1 peer", or "1000 or more peers" if it reached the limit. */
    public static String formatCount(int rows, String noun) {
        return rows < COUNT_MAX ? rows + " " + noun + (rows == 1 ? "" : "s") : COUNT_MAX + " or more " + noun + "s";
    }
}
