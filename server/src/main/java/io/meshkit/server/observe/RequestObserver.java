package io.meshkit.server.observe;

import com.codahale.metrics.Counter;
import com.codahale.metrics.MetricRegistry;
import com.google.protobuf.Message;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.meshkit.domain.Commands;
import io.meshkit.server.runtime.calls.Principal;
import io.meshkit.server.runtime.telemetry.Buckets;
import io.meshkit.server.runtime.telemetry.CallTrace;
import io.meshkit.v1.MutationResult;
import io.meshkit.v1.ReadInfo;
import io.omnirelay.transport.GrpcErrors;
import io.omnirelay.transport.NegotiatedTransport;
import io.omnirelay.transport.policy.PolicyTransport;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * A gRPC interceptor that counts and times every call by RPC, error code and transport, and logs it at debug level, or
 * as a warning if it was slow. It runs after authentication, so that the principal is known. Thread-safe.
 */
public final class RequestObserver implements ServerInterceptor {
    private static final Logger LOG = LoggerFactory.getLogger("io.meshkit.server.requests");

    private final MetricRegistry metrics;
    private final LongSupplier slowThresholdMs;
    private final ConcurrentHashMap<String, Buckets> durations = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<CounterKey, Counter> counters = new ConcurrentHashMap<>();

    private record CounterKey(String rpcName, String code, String transport) {}

    /** @param slowThresholdMs a call that takes longer is logged as a warning; 0 disables that */
    public RequestObserver(MetricRegistry metrics, LongSupplier slowThresholdMs) {
        this.metrics = metrics;
        this.slowThresholdMs = slowThresholdMs;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        ObservedCall<Q, R> observedCall = new ObservedCall<>(call, Principal.KEY.get());
        return new SimpleForwardingServerCallListener<>(next.startCall(observedCall, headers)) {
            @Override
            public void onMessage(Q message) {
                // Keep the request for the log line, except for streams, which would retain it for as long as they are
                // open.
                if (call.getMethodDescriptor().getType().serverSendsOneMessage()) {
                    observedCall.request = message;
                }
                super.onMessage(message);
            }
        };
    }

    private final class ObservedCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
        private final long startedNanos = System.nanoTime();
        private final String traceId = CallTrace.current().id();
        private final @Nullable Principal principal;
        private volatile @Nullable Object request;
        private volatile @Nullable Object response;

        ObservedCall(ServerCall<Q, R> call, @Nullable Principal principal) {
            super(call);
            this.principal = principal;
        }

        @Override
        public void sendMessage(R message) {
            if (getMethodDescriptor().getType().serverSendsOneMessage()) {
                response = message;
            }
            super.sendMessage(message);
        }

        @Override
        public void close(Status status, Metadata trailers) {
            super.close(status, trailers);
            long nanos = System.nanoTime() - startedNanos;
            String rpcName = String.valueOf(getMethodDescriptor().getBareMethodName());
            String code = status.isOk()
                    ? "OK"
                    : GrpcErrors.of(status, trailers).code().name();
            count(rpcName, code, nanos);
            // A stream stays open for as long as the client chooses, so it is never logged as slow.
            boolean slow = isSlow(nanos) && getMethodDescriptor().getType().serverSendsOneMessage();
            if (slow || LOG.isDebugEnabled()) {
                log(slow ? Level.WARN : Level.DEBUG, rpcName, code, nanos);
            }
            // Clear the references. If this object has been promoted to the GC's old generation, it would keep the
            // messages alive until that is collected.
            request = null;
            response = null;
        }

        private boolean isSlow(long nanos) {
            long thresholdMs = slowThresholdMs.getAsLong();
            return thresholdMs > 0 && nanos > TimeUnit.MILLISECONDS.toNanos(thresholdMs);
        }

        private void count(String rpcName, String code, long nanos) {
            NegotiatedTransport transport = getAttributes().get(NegotiatedTransport.KEY);
            String transportName = transport == null ? "unknown" : transport.transportName();
            counters.computeIfAbsent(
                            new CounterKey(rpcName, code, transportName), RequestObserver.this::registerCounter)
                    .inc();
            durations
                    .computeIfAbsent(rpcName, RequestObserver.this::registerHistogram)
                    .record(nanos);
        }

        private void log(Level level, String rpcName, String code, long nanos) {
            NegotiatedTransport transport = getAttributes().get(NegotiatedTransport.KEY);
            LoggingEventBuilder event = LOG.atLevel(level)
                    .addKeyValue("verb", rpcName)
                    .addKeyValue("code", code)
                    .addKeyValue("micros", nanos / 1_000);
            if (transport != null) {
                event = event.addKeyValue(
                                "transport", PolicyTransport.of(transport).label())
                        .addKeyValue("protocol", transport.protocol().label())
                        .addKeyValue("encoding", transport.encoding().label());
            }
            if (principal != null) {
                event = event.addKeyValue("principal", principal.name());
            }
            String requestId = requestId(request);
            if (!requestId.isEmpty()) {
                event = event.addKeyValue("request_id", requestId);
            }
            if (!traceId.isEmpty()) {
                event = event.addKeyValue("trace_id", traceId);
            }
            long revision = revision(response);
            if (revision >= 0) {
                event = event.addKeyValue("revision", revision);
            }
            event.log(
                    level == Level.WARN
                            ? "Request took longer than limits.slow-request-ms. If this repeats, run: omnirelay doctor"
                            : "Request completed");
        }
    }

    private Counter registerCounter(CounterKey key) {
        return metrics.counter("meshkit_requests_total{verb=\"" + key.rpcName() + "\",code=\"" + key.code()
                + "\",transport=\"" + key.transport() + "\"}");
    }

    private Buckets registerHistogram(String rpcName) {
        return metrics.register("meshkit_request_duration_seconds{verb=\"" + rpcName + "\"}", Buckets.durations());
    }

    private static String requestId(@Nullable Object request) {
        return request instanceof Message message && Commands.isMutation(message.getDescriptorForType())
                ? Commands.options(message).getRequestId()
                : "";
    }

    private static long revision(@Nullable Object response) {
        if (response instanceof Message message) {
            for (Object field : message.getAllFields().values()) {
                if (field instanceof ReadInfo info) {
                    return info.getRevision();
                }
                if (field instanceof MutationResult result) {
                    return result.getRevision();
                }
            }
        }
        return -1;
    }
}
