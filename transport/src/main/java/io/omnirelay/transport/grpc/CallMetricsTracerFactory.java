package io.omnirelay.transport.grpc;

import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.omnirelay.transport.NegotiatedTransport;
import io.omnirelay.transport.TransportEvents;
import io.omnirelay.transport.TransportEvents.RequestSummary;
import io.omnirelay.transport.internal.call.CallStream;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A stream tracer for the server's gRPC port that reports each finished call, with its status, duration and sizes, to
 * {@link TransportEvents} for metrics.
 */
final class CallMetricsTracerFactory extends ServerStreamTracer.Factory {
    private static final int NO_HTTP_STATUS = 0;

    private final Set<String> methods;
    private final TransportEvents events;

    /** Creates a tracer factory that reports any RPC not in {@code methods} as {@code unknown}, to bound the labels. */
    CallMetricsTracerFactory(Set<String> methods, TransportEvents events) {
        this.methods = methods;
        this.events = events;
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String fullMethodName, Metadata headers) {
        String method = methods.contains(fullMethodName) ? fullMethodName : "unknown";
        return new Tracer(method, events);
    }

    private static final class Tracer extends ServerStreamTracer {
        private final String method;
        private final TransportEvents events;
        private final long startNanos = System.nanoTime();
        private final AtomicLong sentBytes = new AtomicLong();
        private final AtomicBoolean closed = new AtomicBoolean();
        private @Nullable CallStream stream;

        Tracer(String method, TransportEvents events) {
            this.method = method;
            this.events = events;
        }

        @Override
        public void serverCallStarted(ServerCallInfo<?, ?> call) {
            // Request bytes bypass grpc-java's tracer, so their count is read from the call's stream.
            stream = GrpcPortConnection.startingStream(call.getAttributes());
        }

        @Override
        public void outboundWireSize(long bytes) {
            sentBytes.addAndGet(bytes);
        }

        @Override
        public void streamClosed(Status status) {
            if (closed.compareAndSet(false, true)) {
                events.requestFinished(new RequestSummary(
                        method,
                        NegotiatedTransport.GRPC,
                        status.getCode().value(),
                        NO_HTTP_STATUS,
                        System.nanoTime() - startNanos,
                        stream == null ? 0 : stream.receivedBytes(),
                        sentBytes.get()));
            }
        }
    }
}
