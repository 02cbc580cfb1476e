package io.meshkit.domain.shards;

import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.Overlay;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.rows.Tables;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardHistory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Lets the history of a deleted shard go with the journal. One row of the meta table keeps the highest epoch of all such
 * shards, and every shard without a history continues from there, so that no epoch is held twice.
 */
final class ForgottenShards {
    private static final byte[] KEY = "forgotten-shard-epoch".getBytes(StandardCharsets.UTF_8);

    private ForgottenShards() {}

    /** Removes the history row of the shard's deletion at this revision, if it is still there. */
    static void forget(Overlay overlay, Shard shard, long revision) {
        byte[] key = RowKeys.withRevision(ShardKind.historyPrefix(shard.getNamespace(), shard.getShardId()), revision);
        byte[] row = overlay.get(Tables.HISTORY, key);
        if (row != null) {
            long epoch = Math.max(
                    highestEpoch(overlay),
                    Bytes.parse(ShardHistory.parser(), row).getOwnerEpoch());
            overlay.delete(Tables.HISTORY, key);
            overlay.put(
                    Tables.META,
                    KEY,
                    ByteBuffer.allocate(Long.BYTES).putLong(epoch).array());
        }
    }

    static long highestEpoch(StoreView view) {
        byte[] row = view.get(Tables.META, KEY);
        return row == null ? 0 : ByteBuffer.wrap(row).getLong();
    }
}
