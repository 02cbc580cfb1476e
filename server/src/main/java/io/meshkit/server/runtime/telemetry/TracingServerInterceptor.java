package io.meshkit.server.runtime.telemetry;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.omnirelay.transport.NegotiatedTransport;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;

/**
 * A gRPC server interceptor that creates an OpenTelemetry span for each sampled call. It also puts a {@link CallTrace}
 * into the gRPC context, through which the call's handler traces further steps, such as proposing to the Raft log.
 *
 * @param startsTraces whether a call without an incoming trace may start a new one
 */
record TracingServerInterceptor(Spans spans, LogSpans logSpans, boolean startsTraces) implements ServerInterceptor {
    static TracingServerInterceptor startingTraces(Spans spans, LogSpans logSpans) {
        return new TracingServerInterceptor(spans, logSpans, true);
    }

    static TracingServerInterceptor continuingTraces(Spans spans, LogSpans logSpans) {
        return new TracingServerInterceptor(spans, logSpans, false);
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        Span callerSpan = Spans.extract(headers);
        Span span = startsTraces || callerSpan.getSpanContext().isValid()
                ? spans.startCall(callerSpan, SpanKind.SERVER, call.getMethodDescriptor())
                : Span.getInvalid();
        if (!span.isRecording()) {
            return next.startCall(call, headers);
        }
        NegotiatedTransport transport = call.getAttributes().get(NegotiatedTransport.KEY);
        if (transport != null) {
            span.setAttribute("meshkit.transport", transport.transportName());
        }
        ServerCall<Q, R> spanEndingCall = new SimpleForwardingServerCall<>(call) {
            @Override
            public void close(Status status, Metadata trailers) {
                Spans.endCall(span, status, trailers);
                super.close(status, trailers);
            }
        };
        Context tracedContext = Context.current().withValue(CallTrace.KEY, new SampledCall(spans, logSpans, span));
        return new SimpleForwardingServerCallListener<>(
                Contexts.interceptCall(tracedContext, spanEndingCall, headers, next)) {
            @Override
            public void onCancel() {
                // This has no effect if the span has already ended.
                Spans.endCall(span, Status.CANCELLED, new Metadata());
                super.onCancel();
            }
        };
    }
}
