package io.omnirelay.transport;

import io.grpc.CallOptions;
import java.time.Duration;

/**
 * For a call over HTTP/3 that only listens, and must soon know when its server's process has ended. TCP reports that by
 * itself; over UDP the server's host reports it only in answer to a packet.
 */
public final class Heartbeat {
    /**
     * While the call is open, its connection sends a packet this often, unless it hears of the server anyway; > 0. A server
     * that is only slow has as much time as without it. Other channels ignore it.
     */
    public static final CallOptions.Key<Duration> INTERVAL = CallOptions.Key.create("omnirelay-heartbeat");

    private Heartbeat() {}
}
