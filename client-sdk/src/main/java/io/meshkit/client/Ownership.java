package io.meshkit.client;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.meshkit.client.internal.shards.KeptLease;
import io.meshkit.client.internal.shards.OwnerContext;
import io.meshkit.client.internal.shards.PeerReference;
import io.meshkit.client.internal.supervision.Supervision;
import io.meshkit.client.internal.supervision.TaskArguments;
import io.meshkit.client.internal.threads.ClientThreads;
import io.meshkit.v1.Shard;
import io.meshkit.v1.WatchShardsRequest;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Creates one client's {@link ShardOwner}s (workers that hold shards) and {@link ShardRouter}s (caches of
 * who holds each shard), and shares the routers. Thread-safe.
 */
final class Ownership {
    /** The size limit of the shard and peer caches, so high that it is never reached. */
    private static final int SHARDS_MAX = 10_000_000;

    private final MeshKitClient client;

    private final Map<String, ShardRouter> routers = new HashMap<>();
    /** The peer records in which all routers look up the addresses of shard holders; null until one needs it. */
    private @Nullable RouterPeerCache peerCache;

    Ownership(MeshKitClient client) {
        this.client = client;
    }

    /** Starts a worker for the namespace. Throws {@link IllegalStateException} if the client is closed. */
    ShardOwner own(String namespace, ShardHandler handler, ShardOwnerOptions options) {
        Objects.requireNonNull(handler, "handler");
        TaskArguments.requireId("namespace", namespace);
        options.validate();
        Supervision supervision = client.supervisor().start(TaskStatus.Kind.SHARD_OWNER, namespace);
        // The reference is to this process's peer registration, which its workers share.
        PeerReference peer = client.registrations().acquire(namespace, options);
        ShardOwner owner = new ShardOwner(new ClientOwnerContext(), supervision, peer, namespace, handler, options);
        owner.start();
        supervision.onClientClose(() -> client.supervisor().awaitOnClose(owner.abandon()));
        return owner;
    }

    /** Returns the namespace's shared router. Throws {@link IllegalStateException} if the client is closed. */
    synchronized ShardRouter router(String namespace) {

        ShardRouter existingRouter = routers.get(namespace);
        if (existingRouter != null && !existingRouter.hasEnded()) {
            return existingRouter;
        }
        TaskArguments.requireId("namespace", namespace);
        if (peerCache == null) {
            peerCache = new RouterPeerCache(client, SHARDS_MAX).start();
        }
        ShardRouter router = new ShardRouter(
                namespace,
                client.settings().deadline(),
                peerCache,
                shardInformerBuilder(WatchShardsRequest.newBuilder()
                                .setNamespace(namespace)
                                .build())
                        .supervisedBy(client.supervisor().start(TaskStatus.Kind.SHARD_ROUTER, namespace)));
        routers.put(namespace, router);
        return router;
    }

    private InformerBuilder<Shard> shardInformerBuilder(WatchShardsRequest request) {
        return Informer.shards(client, request).recordsMax(SHARDS_MAX);
    }

    private final class ClientOwnerContext implements OwnerContext {
        @Override
        public <Q extends Message, R extends Message> CompletableFuture<R> call(
                MethodDescriptor<Q, R> method, Q request, Duration timeout) {
            return client.callInternal(method, request, client.settings().withDeadline(timeout));
        }

        @Override
        public boolean schedule(Runnable task, long delayNanos) {
            return client.schedule(task, delayNanos);
        }

        @Override
        public long nanoTime() {
            return client.clock().getAsLong();
        }

        @Override
        public double random() {
            return ThreadLocalRandom.current().nextDouble();
        }

        @Override
        public KeptLease keepAlive(
                long id, Duration ttl, long sentNanos, LeaseListener listener, Supervision supervision) {
            return client.leaseKeeper()
                    .startRenewing(id, ttl, sentNanos, listener, supervision)
                    .forWorker();
        }

        @Override
        public long failovers() {
            return client.failovers();
        }

        @Override
        public Executor callbacks() {
            return client.callbacks()::executeListener;
        }

        @Override
        public Executor background() {
            return ClientThreads.BACKGROUND;
        }

        @Override
        public ClientObserver observer() {
            return client.observer();
        }

        @Override
        public Runnable watchShards(
                WatchShardsRequest request,
                InformerHandler<Shard> handler,
                Supervision supervision,
                Runnable onRefused) {
            return shardInformerBuilder(request)
                    .supervisedBy(supervision)
                    .exemptFromLimit()
                    .onRefused(refusal -> onRefused.run())
                    .handler(handler)
                    .start()::close;
        }
    }
}
