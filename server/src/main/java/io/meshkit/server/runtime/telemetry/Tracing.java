package io.meshkit.server.runtime.telemetry;

import io.grpc.ServerInterceptor;
import io.meshkit.raft.ApplyListener;
import io.meshkit.raft.StateFunction;
import io.meshkit.server.runtime.config.ServerConfig;
import java.util.List;

/**
 * The hooks through which a node's components are instrumented for distributed tracing. The default methods do nothing,
 * so that {@link #OFF} loads no OpenTelemetry class. Implementations must be thread-safe.
 */
public interface Tracing extends AutoCloseable {
    Tracing OFF = new Tracing() {};

    static Tracing open(ServerConfig config, String version) {
        ServerConfig.Traces traces = config.traces();
        return traces == null ? OFF : OtlpTracing.open(config, traces, version);
    }

    /** Returns the interceptors for client calls. */
    default List<ServerInterceptor> clientPortInterceptors() {
        return List.of();
    }

    /** Returns the interceptors for member-to-member calls, which continue traces but never start one. */
    default List<ServerInterceptor> memberPortInterceptors() {
        return List.of();
    }

    /** Wraps the state machine, to start a span when an entry begins to be applied. */
    default StateFunction wrap(StateFunction state) {
        return state;
    }

    /** Returns the listener that ends an entry's span once the entry has been applied. */
    default ApplyListener applyListener() {
        return ApplyListener.NONE;
    }

    /** Flushes the remaining spans. */
    @Override
    default void close() {}
}
