package io.omnirelay.transport;

import io.grpc.MethodDescriptor;
import java.util.concurrent.Executor;

/**
 * An executor for {@code OmniRelayServer.Builder.executor} that decides which work runs first when the server is busy.
 * Tasks that belong to no call, such as plain HTTP routes, are passed to {@link #execute}.
 *
 * <p>Implementations must be thread-safe and must not block, because they are called on I/O threads.
 */
public interface CallScheduler extends Executor {
    /** Returns the executor for all tasks of one RPC, whichever transport it uses. */
    default Executor forCall(MethodDescriptor<?, ?> method) {
        return this;
    }

    /** Returns the executor for the certificate checks and signatures of one TLS handshake on the gRPC port. */
    default Executor forHandshake() {
        return this;
    }

    /** Returns the executor itself if it is a scheduler, and otherwise a scheduler that passes all tasks to it. */
    static CallScheduler of(Executor executor) {
        return executor instanceof CallScheduler scheduler ? scheduler : executor::execute;
    }
}
