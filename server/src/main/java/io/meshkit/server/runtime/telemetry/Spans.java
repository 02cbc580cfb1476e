package io.meshkit.server.runtime.telemetry;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.meshkit.server.runtime.calls.Waits;
import io.omnirelay.transport.GrpcErrors;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Starts and ends spans according to OpenTelemetry's RPC conventions, and propagates their context in the W3C
 * {@code traceparent} header.
 */
record Spans(Tracer tracer) {
    private static final W3CTraceContextPropagator W3C = W3CTraceContextPropagator.getInstance();

    /** The status codes that the conventions count as server errors. The others are the caller's fault. */
    private static final Set<Status.Code> SERVER_ERROR_CODES = EnumSet.of(
            Status.Code.UNKNOWN,
            Status.Code.DEADLINE_EXCEEDED,
            Status.Code.UNIMPLEMENTED,
            Status.Code.INTERNAL,
            Status.Code.UNAVAILABLE,
            Status.Code.DATA_LOSS);

    private static final TextMapGetter<Metadata> HEADERS =
            (headers, name) -> headers == null ? null : headers.get(key(name));

    /** Returns the caller's span from the headers, or an invalid span if the header is missing or malformed. */
    static Span extract(Metadata headers) {
        return Span.fromContext(W3C.extract(Context.root(), headers, HEADERS));
    }

    static void inject(Span span, Metadata headers) {
        W3C.inject(Context.root().with(span), headers, (carrier, name, value) -> headers.put(key(name), value));
    }

    private static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    Span startStep(Span parent, String name) {
        return tracer.spanBuilder(name).setParent(Context.root().with(parent)).startSpan();
    }

    Span startCall(Span parent, SpanKind kind, MethodDescriptor<?, ?> method) {
        return tracer.spanBuilder(method.getFullMethodName())
                .setParent(Context.root().with(parent))
                .setSpanKind(kind)
                .startSpan()
                .setAttribute("rpc.system.name", "grpc")
                .setAttribute("rpc.method", method.getFullMethodName());
    }

    /** Ends the span. Only error codes are recorded, because error messages may quote records. */
    static void endCall(Span span, Status status, Metadata trailers) {
        span.setAttribute("rpc.status_code", status.getCode().name());
        if (!status.isOk() && status.getCode() != Status.Code.CANCELLED) {
            span.setAttribute(
                    "meshkit.error_code", GrpcErrors.of(status, trailers).code().name());
        }
        if (SERVER_ERROR_CODES.contains(status.getCode())) {
            span.setAttribute("error.type", status.getCode().name()).setStatus(StatusCode.ERROR);
        }
        span.end();
    }

    static void endStep(Span span, @Nullable Throwable failure) {
        if (failure != null) {
            span.setAttribute(
                            "meshkit.error_code",
                            Waits.asRegistryException(failure).code().name())
                    .setStatus(StatusCode.ERROR);
        }
        span.end();
    }
}
