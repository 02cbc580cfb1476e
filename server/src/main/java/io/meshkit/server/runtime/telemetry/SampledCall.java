package io.meshkit.server.runtime.telemetry;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.Context;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The {@link CallTrace} of a call that was sampled for tracing. It records the call's steps and its outgoing calls to
 * other members as OpenTelemetry spans under {@code parent}.
 */
record SampledCall(Spans spans, LogSpans logSpans, Span parent) implements CallTrace, ClientInterceptor {
    @Override
    public String id() {
        return parent.getSpanContext().getTraceId();
    }

    @Override
    public <T> T step(String name, Supplier<T> work) {
        Span span = spans.startStep(parent, name);
        Context spanContext = Context.current().withValue(KEY, new SampledCall(spans, logSpans, span));
        Context previousContext = spanContext.attach();
        try {
            T result = work.get();
            span.end();
            return result;
        } catch (RuntimeException e) {
            Spans.endStep(span, e);
            throw e;
        } finally {
            spanContext.detach(previousContext);
        }
    }

    @Override
    public CompletableFuture<CommandOutcome> traceProposal(
            Command command, Supplier<CompletableFuture<CommandOutcome>> proposal) {
        return logSpans.trace(parent, command, proposal);
    }

    @Override
    public Channel propagate(Channel channel) {
        return ClientInterceptors.intercept(channel, this);
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(ClientCall.Listener<R> listener, Metadata headers) {
                Span span = spans.startCall(parent, SpanKind.CLIENT, method);
                Spans.inject(span, headers);
                super.start(
                        new SimpleForwardingClientCallListener<>(listener) {
                            @Override
                            public void onClose(Status status, Metadata trailers) {
                                Spans.endCall(span, status, trailers);
                                super.onClose(status, trailers);
                            }
                        },
                        headers);
            }
        };
    }
}
