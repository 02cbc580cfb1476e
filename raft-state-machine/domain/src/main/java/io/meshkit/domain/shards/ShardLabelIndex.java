package io.meshkit.domain.shards;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.StateRows;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.LabelSelector;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.KeyWriter;
import io.meshkit.storage.Keys;
import io.meshkit.storage.StoreView;
import io.meshkit.storage.WriteBatch;
import io.meshkit.v1.Shard;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * The secondary index of shards by label, which exists from feature level (quorum-wide version) 3 on. A million shards
 * do not fit into one write, so an upgraded quorum builds the index in steps, each a command that the leader proposes.
 * Writes maintain the index from the first step on, and reads use it after the last.
 */
public final class ShardLabelIndex {
    /** A step ends once it has read or written this many rows. */
    private static final int STEP_ROWS = 5_000;

    /** While the index is incomplete, this row has the key of the shard at which the next step begins. */
    private static final byte[] PROGRESS_ROW_KEY = "shard-labels-next".getBytes(StandardCharsets.US_ASCII);

    private static final byte[] SHARD_KEY_PREFIX = {RowKeys.SHARD};

    private ShardLabelIndex() {}

    static List<byte[]> keys(Shard shard) {
        List<byte[]> keys = new ArrayList<>();
        new TreeMap<>(shard.getMeta().getLabelsMap())
                .forEach((key, value) -> keys.add(byLabel(key, value)
                        .text(shard.getNamespace())
                        .text(shard.getShardId())
                        .toBytes()));
        return keys;
    }

    /**
     * Returns the key prefix of one index range for each label that the selector requires. Any one range contains all
     * matching shards. Returns none while the index is incomplete.
     */
    public static List<byte[]> prefixes(StoreView view, LabelSelector selector) {
        List<byte[]> prefixes = new ArrayList<>();
        selector.requiredLabels()
                .forEach((key, value) -> prefixes.add(byLabel(key, value).toBytes()));
        return prefixes.isEmpty() || isComplete(view) ? prefixes : List.of();
    }

    private static boolean isComplete(StoreView view) {
        return FeatureLevel.of(StateRows.read(view)) >= FeatureLevel.SHARD_LABELS && !needsStep(view);
    }

    public static boolean needsStep(StoreView view) {
        return view.get(Tables.META, PROGRESS_ROW_KEY) != null;
    }

    /** Takes the first step if the command raises the feature level to one that has the index. */
    public static void begin(CommandContext context, int level) {
        if (context.featureLevel() < FeatureLevel.SHARD_LABELS && level >= FeatureLevel.SHARD_LABELS) {
            indexBatch(context, SHARD_KEY_PREFIX);
        }
    }

    /** Marks the index as incomplete in an offline store whose level is raised. The next leader builds it. */
    public static void beginOffline(StoreView view, int formerLevel, WriteBatch batch) {
        try (Cursor shards = view.scan(Tables.RECORDS, SHARD_KEY_PREFIX, Keys.prefixEnd(SHARD_KEY_PREFIX))) {
            if (formerLevel < FeatureLevel.SHARD_LABELS && shards.next()) {
                batch.put(Tables.META, PROGRESS_ROW_KEY, Bytes.of(position(SHARD_KEY_PREFIX)));
            }
        }
    }

    /**
     * Indexes the next shards. Each step creates a revision. A node serves a later page of a list only after it has
     * reached the first page's revision, so it then has the index if the first page used it.
     */
    public static void nextStep(CommandContext context) {
        byte[] resumePosition = context.view().get(Tables.META, PROGRESS_ROW_KEY);
        if (resumePosition != null) {
            indexBatch(
                    context,
                    Bytes.parse(BytesValue.parser(), resumePosition).getValue().toByteArray());
            context.forceAuditEntry();
        }
    }

    private static void indexBatch(CommandContext context, byte[] from) {
        List<byte[]> keys = new ArrayList<>();
        BytesValue resumePosition = null;
        try (Cursor cursor = context.view().scan(Tables.RECORDS, from, Keys.prefixEnd(SHARD_KEY_PREFIX))) {
            for (int shards = 0; cursor.next(); shards++) {
                if (shards + keys.size() >= STEP_ROWS) {
                    resumePosition = position(cursor.key());
                    break;
                }
                keys.addAll(keys(Bytes.parse(Shard.parser(), cursor.value())));
            }
        }
        keys.forEach(context::putIndexRow);
        // Null deletes the progress row, which marks the index as complete.
        context.putMeta(PROGRESS_ROW_KEY, resumePosition);
    }

    private static BytesValue position(byte[] key) {
        return BytesValue.of(ByteString.copyFrom(key));
    }

    private static KeyWriter byLabel(String key, String value) {
        return new KeyWriter().tag(RowKeys.SHARDS_BY_LABEL).text(key).text(value);
    }
}
