package io.meshkit.client.internal.shards;

import io.meshkit.api.RegistryException;
import io.meshkit.client.InformerHandler;
import io.meshkit.v1.Shard;
import io.meshkit.v1.WatchShardsRequest;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Tells a worker which shards it shall own, for as long as it wants to know. Only steps use it. */
public final class ShardFeed {
    private final OwnerContext context;
    private final Steps steps;
    private final WatchShardsRequest request;
    private final ShardSlots slots;
    private @Nullable Runnable end;
    private boolean closed;
    private int failures;

    public ShardFeed(OwnerContext context, Steps steps, String namespace, String nodeId, ShardSlots slots) {
        this.context = context;
        this.steps = steps;
        this.request = WatchShardsRequest.newBuilder()
                .setNamespace(namespace)
                .setOwnerNodeId(nodeId)
                .build();
        this.slots = slots;
    }

    public void start() {
        if (!closed) {
            end = context.follow(request, new Following());
        }
    }

    public void close() {
        closed = true;
        if (end != null) {
            end.run();
        }
    }

    /** What one watch tells. Another one begins anew: what it does not name is gone. */
    private final class Following implements InformerHandler<Shard> {
        private final Set<String> named = new HashSet<>();

        @Override
        public void added(String name, Shard record) {
            named.add(record.getShardId());
            steps.execute(() -> slots.seen(record));
        }

        @Override
        public void updated(String name, Shard before, Shard after) {
            steps.execute(() -> slots.seen(after));
        }

        @Override
        public void deleted(String name, Shard before) {
            named.remove(before.getShardId());
            steps.execute(() -> slots.gone(before.getShardId()));
        }

        @Override
        public void synced(long revision) {
            Set<String> all = Set.copyOf(named);
            steps.execute(() -> {
                failures = 0;
                slots.retain(all);
            });
        }

        /** It was refused, perhaps only for now: without it the worker would not learn what to let go. */
        @Override
        public void closed(@Nullable RegistryException failure) {
            if (failure != null) {
                steps.execute(() -> steps.later(ShardFeed.this::start, context.backoffNanos(Math.min(failures++, 62))));
            }
        }
    }
}
