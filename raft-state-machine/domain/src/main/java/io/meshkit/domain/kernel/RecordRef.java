package io.meshkit.domain.kernel;

import com.google.protobuf.Message;
import io.meshkit.v1.RecordVersion;
import org.jspecify.annotations.Nullable;

/**
 * A typed reference to one record in the store, which may or may not exist.
 *
 * @param name the name in messages and audit entries; for a shard, {@code namespace/shardId}
 * @param key the key of its row in {@link io.meshkit.domain.rows.Tables#RECORDS}
 */
public record RecordRef<T extends Message>(RecordKind<T> kind, String name, byte[] key) {
    /**
     * Returns the version of the record.
     *
     * @param record null if it does not exist
     */
    public RecordVersion versionOf(@Nullable T record) {
        return RecordVersion.newBuilder()
                .setKind(kind.name())
                .setName(name)
                .setModRevision(record == null ? 0 : kind.meta(record).getModRevision())
                .build();
    }
}
