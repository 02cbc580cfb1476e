package io.omnirelay.transport.server;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.omnirelay.transport.internal.HealthProtocol;
import java.time.Duration;
import java.util.function.IntSupplier;

/**
 * An interceptor for the gRPC health service that adds a suggested check interval to the response headers. The interval
 * grows with the number of open connections, which keeps the total rate of health checks from a large fleet of clients
 * bounded.
 */
final class ProbeInterval implements ServerInterceptor {
    private static final int PROBES_PER_SECOND_MAX = 500;

    private volatile IntSupplier connections = () -> 0;

    void setConnectionCounter(IntSupplier openConnections) {
        connections = openConnections;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        return next.startCall(
                new SimpleForwardingServerCall<Q, R>(call) {
                    @Override
                    public void sendHeaders(Metadata response) {
                        HealthProtocol.putInterval(
                                response, Duration.ofMillis(1_000L * connections.getAsInt() / PROBES_PER_SECOND_MAX));
                        super.sendHeaders(response);
                    }
                },
                headers);
    }
}
