package io.meshkit.client.internal.shards;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.meshkit.client.ClientObserver;
import io.meshkit.client.InformerHandler;
import io.meshkit.client.LeaseListener;
import io.meshkit.client.internal.supervision.Supervision;
import io.meshkit.v1.Shard;
import io.meshkit.v1.WatchShardsRequest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * The services that a shard worker needs from the client: RPCs, timers, lease keep-alives and watches. A worker is the
 * process that claims and works on the shards assigned to its peer. This interface keeps the worker's logic independent
 * of the real client. Thread-safe.
 */
public interface OwnerContext {
    /** Makes a background RPC on the worker's behalf. The future may complete on any thread. */
    <Q extends Message, R extends Message> CompletableFuture<R> call(
            MethodDescriptor<Q, R> method, Q request, Duration timeout);

    /** Schedules a task that must not block. Returns false if the client is closed. */
    boolean schedule(Runnable task, long delayNanos);

    /** Returns a monotonic time in nanoseconds, from the same clock that lease keep-alives use. */
    long nanoTime();

    /** Returns a random number from 0 to 1, excluding 1. */
    double random();

    /** Starts sending keep-alives for a lease whose request was sent at {@code sentNanos}. */
    KeptLease keepAlive(long id, Duration ttl, long sentNanos, LeaseListener listener, Supervision supervision);

    /** Returns the executor that runs the application's callbacks. */
    Executor callbacks();

    /** Returns the executor for steps that wait for a call. */
    Executor background();

    ClientObserver observer();

    /**
     * Starts a shard watch, which outlasts refusals. Run the returned task to cancel it.
     *
     * @param onRefused runs each time that the registry refuses the watch; must not block
     */
    Runnable watchShards(
            WatchShardsRequest request, InformerHandler<Shard> handler, Supervision supervision, Runnable onRefused);

    /** Returns how many region failovers the client has seen. A failover can lose recent shard claims and releases. */
    long failovers();
}
