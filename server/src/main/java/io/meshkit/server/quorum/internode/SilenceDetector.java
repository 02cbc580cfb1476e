package io.meshkit.server.quorum.internode;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import io.omnirelay.transport.internal.ResponseProgress;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A gRPC client interceptor that measures how long nothing has arrived from a member on any call, so that
 * {@link MemberChannels} can replace a dead connection. It counts periodic checks instead of reading a clock, so that a
 * node that was itself paused does not consider the others silent. Thread-safe.
 */
final class SilenceDetector implements ClientInterceptor {
    private final AtomicInteger silentChecks = new AtomicInteger();
    private volatile boolean received;

    boolean hasReceived() {
        return received;
    }

    /** Counts a check, and returns the number of checks since something last arrived. */
    int countCheck() {
        return silentChecks.incrementAndGet();
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return next.newCall(method, ResponseProgress.observe(options, bytes -> {
            received = true;
            silentChecks.set(0);
        }));
    }
}
