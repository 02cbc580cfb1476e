package io.meshkit.domain.shards;

import com.google.protobuf.BoolValue;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.Tables;
import io.meshkit.storage.Cursor;
import java.nio.charset.StandardCharsets;

/**
 * Tells by a point lookup whether a new shard can have a history, which is much cheaper than searching for one. A row
 * of the meta table says that no shard has ever been removed. Without that row, the history must be searched.
 */
public final class DeletedShards {
    private static final byte[] NONE_KEY = "no-deleted-shards".getBytes(StandardCharsets.UTF_8);

    private DeletedShards() {}

    /** Writes the row if the command raises the feature level to one that has it, and there is no history yet. */
    public static void begin(CommandContext context, int level) {
        if (context.featureLevel() < FeatureLevel.DELETED_SHARDS && level >= FeatureLevel.DELETED_SHARDS) {
            try (Cursor history = context.view().scan(Tables.HISTORY, Bytes.NONE, null)) {
                if (!history.next()) {
                    context.putMeta(NONE_KEY, BoolValue.of(true));
                }
            }
        }
    }

    /** Must be called by every command that removes shards. */
    public static void onRemoved(CommandContext context) {
        if (!mayExist(context)) {
            context.deleteMeta(NONE_KEY);
        }
    }

    static boolean mayExist(CommandContext context) {
        return context.featureLevel() < FeatureLevel.DELETED_SHARDS
                || context.view().get(Tables.META, NONE_KEY) == null;
    }
}
