package io.meshkit.domain.kernel;

import com.google.protobuf.Message;

/**
 * Names one record, which may or may not exist.
 *
 * @param name as shown to people; for a shard: namespace/shardId
 * @param key  its row's key in {@link io.meshkit.domain.rows.Tables#RECORDS}
 */
public record RecordRef<T extends Message>(RecordKind<T> kind, String name, byte[] key) {}
