package io.meshkit.server.tracing;

import io.grpc.ServerInterceptor;
import io.meshkit.raft.ApplyListener;
import io.meshkit.raft.StateFunction;
import io.meshkit.server.config.ServerConfig;
import java.util.List;

/** The places where a node traces. By default each leaves things as they are. Thread: any number. */
public interface Tracing extends AutoCloseable {
    Tracing OFF = new Tracing() {};

    static Tracing open(ServerConfig config, String version) {
        ServerConfig.Traces traces = config.traces();
        return traces == null ? OFF : OtlpTracing.open(config, traces, version);
    }

    /** For the services of clients. */
    default List<ServerInterceptor> ofClients() {
        return List.of();
    }

    /** For the node port. It only continues traces: members call each other all the time. */
    default List<ServerInterceptor> ofMembers() {
        return List.of();
    }

    /** The same state, which notices when the apply of an entry begins. */
    default StateFunction around(StateFunction state) {
        return state;
    }

    /** Notices when the apply of an entry has ended. */
    default ApplyListener applied() {
        return ApplyListener.NONE;
    }

    /** Sends the spans that are left. */
    @Override
    default void close() {}
}
