package io.meshkit.domain.quotas;

import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.Overlay;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.rows.Tables;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.KeyReader;
import io.meshkit.storage.KeyWriter;
import io.meshkit.storage.Keys;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.NamespaceCountRow;
import java.nio.charset.StandardCharsets;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Maintains the number of shards in each namespace in rows of the meta table, so that a quota check is a single read.
 *
 * <p>Counting starts when the first quota is created, with one scan of all shards. Before that there are no rows, so
 * that versions without quotas produce the same state. A namespace's row remains after its last shard is removed.
 */
public final class NamespaceCounts {
    private static final byte[] PREFIX = "shards-in/".getBytes(StandardCharsets.US_ASCII);

    private NamespaceCounts() {}

    /** Returns the key prefix of the count rows in the meta table. */
    public static byte[] prefix() {
        return PREFIX.clone();
    }

    /** Returns the number of shards in the namespace; valid only after the first quota was created. */
    public static long shards(StoreView view, String namespace) {
        byte[] row = view.get(Tables.META, key(namespace));
        return row == null ? 0 : Bytes.parse(NamespaceCountRow.parser(), row).getShards();
    }

    /** Passes each counted namespace to the visitor, in order, until it returns false. */
    public static void forEach(StoreView view, Predicate<String> visitor) {
        try (Cursor cursor = view.scan(Tables.META, PREFIX, Keys.prefixEnd(PREFIX))) {
            boolean shouldContinue = true;
            while (shouldContinue && cursor.next()) {
                byte[] key = cursor.key();
                shouldContinue = visitor.test(
                        new String(key, PREFIX.length, key.length - PREFIX.length, StandardCharsets.UTF_8));
            }
        }
    }

    static void countAll(CommandContext context) {
        TreeMap<String, Long> counts = new TreeMap<>();
        byte[] from = new KeyWriter().tag(RowKeys.SHARD).toBytes();
        try (Cursor cursor = context.view().scan(Tables.RECORDS, from, Keys.prefixEnd(from))) {
            while (cursor.next()) {
                KeyReader key = new KeyReader(cursor.key());
                // Skip the kind's tag. The namespace follows it.
                key.tag();
                counts.merge(key.text(), 1L, Long::sum);
            }
        }
        counts.forEach((namespace, shards) -> put(context, namespace, shards));
    }

    /** Adjusts the count after a shard was added to the namespace (1) or removed from it (-1). */
    public static void adjust(CommandContext context, String namespace, int delta) {
        // The quota revision is 0 until the first quota is created.
        if (context.quotaRevision() > 0) {
            put(context, namespace, shards(context.view(), namespace) + delta);
        }
    }

    /** Lets a simulation count shards whose mutations it does not see. */
    public static void assume(Overlay simulatedState, String namespace, long delta) {
        NamespaceCountRow row = NamespaceCountRow.newBuilder()
                .setShards(shards(simulatedState, namespace) + delta)
                .build();
        simulatedState.put(Tables.META, key(namespace), Bytes.of(row));
    }

    private static void put(CommandContext context, String namespace, long shards) {
        boolean isUnused = shards == 0 && context.featureLevel() >= FeatureLevel.UNUSED_RECORDS;
        context.putMeta(
                key(namespace),
                isUnused
                        ? null
                        : NamespaceCountRow.newBuilder().setShards(shards).build());
    }

    private static byte[] key(String namespace) {
        byte[] name = namespace.getBytes(StandardCharsets.UTF_8);
        byte[] key = new byte[PREFIX.length + name.length];
        System.arraycopy(PREFIX, 0, key, 0, PREFIX.length);
        System.arraycopy(name, 0, key, PREFIX.length, name.length);
        return key;
    }
}
