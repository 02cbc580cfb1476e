package io.omnirelay.transport.internal;

import io.grpc.CallOptions;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import java.util.function.LongConsumer;

/** Reports the bytes of a response while they arrive, over TCP and over QUIC, so that a slow transfer is not taken for silence. */
public final class ResponseProgress {
    /** What headers and trailers count as, because gRPC does not report their size. */
    public static final long HEADER_BYTES = 1;

    private static final CallOptions.Key<LongConsumer> LISTENER =
            CallOptions.Key.createWithDefault("omnirelay-progress", bytes -> {});

    private ResponseProgress() {}

    /** Adds a listener, which runs on an I/O thread and must not block. */
    public static CallOptions observe(CallOptions options, LongConsumer listener) {
        ClientStreamTracer tracer = new ClientStreamTracer() {
            @Override
            public void inboundHeaders() {
                listener.accept(HEADER_BYTES);
            }

            @Override
            public void inboundTrailers(Metadata trailers) {
                listener.accept(HEADER_BYTES);
            }

            @Override
            public void inboundWireSize(long bytes) {
                listener.accept(bytes);
            }
        };
        return options.withOption(LISTENER, listener(options).andThen(listener))
                .withStreamTracerFactory(new ClientStreamTracer.Factory() {
                    @Override
                    public ClientStreamTracer newClientStreamTracer(
                            ClientStreamTracer.StreamInfo info, Metadata headers) {
                        return tracer;
                    }
                });
    }

    /** Returns the listeners for a channel that does not run gRPC's tracers. */
    public static LongConsumer listener(CallOptions options) {
        return options.getOption(LISTENER);
    }
}
