package io.meshkit.client.internal.calls;

import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.meshkit.client.CallReport;
import io.meshkit.client.ClientObserver;
import io.meshkit.client.RetryPolicy;

/** What the calls of one client share. Thread-safe. */
public interface CallContext {

    Regions regions();

    RegionScout scout();

    /** Those who wait for a node that may be tried. */
    PermitQueue permits();

    Latency latency();

    /** As {@link System#nanoTime}. */
    long nanoTime();

    RetryPolicy retryPolicy();

    /** Fresh headers for one attempt. */
    Metadata headers();

    /** For a question beside the calls: the credential of a call just before will do. */
    default Metadata recentHeaders() {
        return headers();
    }

    /** Runs the task after the pause, on a thread where it must not block; false if the client is closed. */
    boolean later(Runnable task, long delayNanos);

    /** As {@link #later}, but runs {@code ifClosed} instead if the client is closed before the pause ends. */
    void afterPause(Runnable task, Runnable ifClosed, long delayNanos);

    boolean isClosed();

    /** Notifies the call listeners. */
    void ended(CallReport report);

    /** Is notified of calls, watches and leases. */
    ClientObserver observer();

    /** Learns who leads from an answer. */
    void observe(NodeRouter router, NodeChannel node, MethodTraits traits, Message response);
}
