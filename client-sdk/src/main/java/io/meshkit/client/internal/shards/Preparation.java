package io.meshkit.client.internal.shards;

import io.meshkit.client.IncomingShard;
import io.meshkit.v1.Shard;

/** The {@link IncomingShard} that the application's handler receives. Thread-safe. */
final class Preparation implements IncomingShard {
    private final Shard record;
    private volatile boolean cancelled;

    Preparation(Shard record) {
        this.record = record;
    }

    void cancel() {
        cancelled = true;
    }

    @Override
    public String namespace() {
        return record.getNamespace();
    }

    @Override
    public String id() {
        return record.getShardId();
    }

    @Override
    public Shard record() {
        return record;
    }

    @Override
    public boolean isCancelled() {
        return cancelled;
    }

    @Override
    public String toString() {
        return "shard " + namespace() + "/" + id();
    }
}
