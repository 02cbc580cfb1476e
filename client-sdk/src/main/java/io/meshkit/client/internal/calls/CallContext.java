package io.meshkit.client.internal.calls;

import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.meshkit.client.CallReport;
import io.meshkit.client.ClientObserver;
import io.meshkit.client.RetryPolicy;
import io.meshkit.client.internal.supervision.LatencyEstimator;
import java.util.concurrent.CompletableFuture;

/**
 * The state and services that all calls and watches of one client share: routing, retry policy, timers, credentials and
 * observers. The client implements it, and the retry machinery depends only on this interface. Thread-safe.
 */
public interface CallContext {

    /** Returns the known regions of a replicated registry, with a router to the nodes of each. */
    RegionSelector regions();

    /** Returns the background poller that finds out which region is the primary. */
    RegionDiscovery regionDiscovery();

    /** Returns the queue of calls that are waiting for an unreachable node's backoff to end. */
    PermitQueue permits();

    LatencyEstimator latency();

    /** Returns a monotonic time, like {@link System#nanoTime}. */
    long nanoTime();

    RetryPolicy retryPolicy();

    /** Returns new request headers, including the credential, for a stream. It never blocks. */
    CompletableFuture<Metadata> headers();

    /** Returns headers for a background request, which may reuse the credential of a recent call. */
    default CompletableFuture<Metadata> recentHeaders() {
        return headers();
    }

    /** Returns headers with the credential of the last attempt. */
    Metadata lastHeaders();

    /** Records that a node has accepted the credential. */
    default void recordAuthenticated() {}

    /** Schedules a task that must not block. Returns false if the client is closed. */
    boolean schedule(Runnable task, long delayNanos);

    /** Like {@link #schedule}, but runs {@code ifClosed} instead if the client is closed before the delay ends. */
    void scheduleRetry(Runnable task, Runnable ifClosed, long delayNanos);

    boolean isClosed();

    /** Notifies the call listeners that a watch's stream has opened or ended. */
    void notifyCallEnded(CallReport report);

    /** Returns the observer that is notified of calls, watches and leases. */
    ClientObserver observer();

    /** Tells the router which node is the Raft leader, if the response reveals that. */
    void learnLeaderFrom(NodeRouter router, NodeChannel node, MethodTraits traits, Message response);
}
