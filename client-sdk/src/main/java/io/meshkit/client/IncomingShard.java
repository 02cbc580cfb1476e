package io.meshkit.client;

import io.meshkit.v1.Shard;

/**
 * A shard that this process is about to acquire; see {@link ShardHandler#prepare}. Another process may still be serving
 * it. Thread-safe.
 */
public interface IncomingShard {
    String namespace();

    String id();

    /** Returns the shard's record, including its labels, as it was when the preparation began. */
    Shard record();

    /** Returns true if this process will not acquire the shard after all, so that a long preparation can stop early. */
    boolean isCancelled();
}
