package io.meshkit.client.internal.shards;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.meshkit.client.ClientObserver;
import io.meshkit.client.InformerHandler;
import io.meshkit.client.LeaseHandle;
import io.meshkit.client.LeaseListener;
import io.meshkit.v1.Shard;
import io.meshkit.v1.WatchShardsRequest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** What shard owners need of a client. Thread-safe. */
public interface OwnerContext {
    /** Makes a call for the client itself; the future completes on any thread. */
    <Q extends Message, R extends Message> CompletableFuture<R> call(
            MethodDescriptor<Q, R> method, Q request, Duration within);

    /** Runs the task after the pause, where it must not block; false if the client is closed. */
    boolean later(Runnable task, long delayNanos);

    /** As {@link System#nanoTime}; the keeper's clock, too. */
    long nanoTime();

    /** @param round 0 for the first pause */
    long backoffNanos(int round);

    /** Keeps alive a lease whose request was sent at that time. */
    LeaseHandle keep(long id, Duration ttl, long sentNanos, LeaseListener listener);

    /** Whether the lease is certainly alive for that much longer; takes no lock. */
    boolean isGoodFor(LeaseHandle lease, long nanos);

    /** Where users' code runs. */
    Executor callbacks();

    ClientObserver observer();

    /** Follows shards until the result is run. */
    Runnable follow(WatchShardsRequest request, InformerHandler<Shard> handler);

    /** How many changes of the primary region the client has seen. Each may have lost claims and releases. */
    long failovers();
}
