package io.omnirelay.transport.policy;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ErrorDetail.Applied;
import io.omnirelay.transport.DowngradeHeader;
import io.omnirelay.transport.GrpcErrors;
import io.omnirelay.transport.NegotiatedTransport;
import io.omnirelay.transport.NegotiatedTransport.Encoding;
import io.omnirelay.transport.NegotiatedTransport.Style;
import io.omnirelay.transport.Route;
import io.omnirelay.transport.internal.ReflectionServices;
import io.omnirelay.transport.policy.TransportPolicy.Verdict;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Enforces the transport policy (the configured rules for which protocols clients may use) on gRPC services and plain
 * HTTP routes. It rejects a call whose combination of transport and encoding (its {@link Way}) is forbidden. It reports
 * every call to the metrics, and logs refusals and downgrades (calls whose way is allowed but not preferred). It runs
 * before authentication, because the policy applies to everyone. Thread-safe.
 */
public final class TransportPolicyGate implements ServerInterceptor {
    private static final Metadata.Key<String> DOWNGRADE =
            Metadata.Key.of(DowngradeHeader.NAME, Metadata.ASCII_STRING_MARSHALLER);

    private final PolicyObserver observer;
    private final DowngradeLog log;
    private final LongSupplier clockMs;
    private volatile TransportPolicy policy;

    /** Creates a gate. The clock returns Unix milliseconds, and determines which policy exceptions have expired. */
    public TransportPolicyGate(
            TransportPolicy policy, PolicyObserver observer, DowngradeLog log, LongSupplier clockMs) {
        this.policy = policy;
        this.observer = observer;
        this.log = log;
        this.clockMs = clockMs;
    }

    /** Replaces the policy for new calls. */
    public void policy(TransportPolicy next) {
        this.policy = next;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        NegotiatedTransport negotiated = call.getAttributes().get(NegotiatedTransport.KEY);
        String calledService = call.getMethodDescriptor().getServiceName();
        // Treat both versions of gRPC reflection as one endpoint, so that a rule for v1 cannot be evaded through
        // v1alpha.
        String service = ReflectionServices.V1_ALPHA.equals(calledService) ? ReflectionServices.V1 : calledService;
        if (negotiated == null || service == null || !policy.covers(service)) {
            return next.startCall(call, headers);
        }
        Way way = new Way(PolicyTransport.of(negotiated), negotiated.encoding());
        try {
            admit(service, way, headers.get(DOWNGRADE), call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
        } catch (RegistryException e) {
            return GrpcErrors.refuse(call, e);
        }
        return new EndReporter<>(next.startCall(call, headers), way);
    }

    /** Wraps the route so that the policy for the named endpoint is enforced. */
    public Route guarded(Route route, String endpoint) {
        return new Route(route.path(), route.methods(), request -> {
            if (!policy.covers(endpoint)) {
                return route.handler().handle(request);
            }
            Way way = new Way(
                    PolicyTransport.of(new NegotiatedTransport(request.protocol(), Style.REST, Encoding.RAW)),
                    Encoding.RAW);
            admit(endpoint, way, request.headers().get(DowngradeHeader.NAME), request.remote());
            try {
                return route.handler().handle(request);
            } finally {
                observer.ended(way);
            }
        });
    }

    /**
     * Records the call in the metrics and the downgrade log, and throws FORBIDDEN if the policy forbids it.
     *
     * @param declaredReason the client's stated reason for not using its preferred transport, or null
     */
    private void admit(String endpoint, Way way, @Nullable String declaredReason, @Nullable SocketAddress remote) {
        long now = clockMs.getAsLong();
        TransportPolicy currentPolicy = policy;
        Verdict verdict = currentPolicy.verdict(endpoint, way, now);
        String reason = downgradeReason(declaredReason, verdict);
        observer.called(endpoint, way, verdict, reason);
        if (reason != null) {
            log.add(endpoint, way, reason, verdict == Verdict.FORBIDDEN, host(remote));
        }
        if (verdict == Verdict.FORBIDDEN) {
            throw callForbidden(endpoint, way, currentPolicy.allowed(endpoint, now));
        }
    }

    /** Returns the reason to record, or null if the call is not a downgrade. */
    private static @Nullable String downgradeReason(@Nullable String declaredReason, Verdict verdict) {
        if (verdict == Verdict.PREFERRED
                && (declaredReason == null || declaredReason.equals(DowngradeHeader.BROWSER))) {
            return null;
        }
        return declaredReason == null ? DowngradeHeader.UNDECLARED : DowngradeHeader.reason(declaredReason);
    }

    private static String host(@Nullable SocketAddress remote) {
        return remote instanceof InetSocketAddress inet ? inet.getHostString() : "unknown";
    }

    /** Reports the end of a call once. */
    private final class EndReporter<Q> extends SimpleForwardingServerCallListener<Q> {
        private final Way way;
        private final AtomicBoolean ended = new AtomicBoolean();

        EndReporter(ServerCall.Listener<Q> delegate, Way way) {
            super(delegate);
            this.way = way;
        }

        @Override
        public void onComplete() {
            reportEnd();
            super.onComplete();
        }

        @Override
        public void onCancel() {
            reportEnd();
            super.onCancel();
        }

        private void reportEnd() {
            if (ended.compareAndSet(false, true)) {
                observer.ended(way);
            }
        }
    }

    private static RegistryException callForbidden(String endpoint, Way way, List<Way> allowed) {
        return new RegistryException(RegistryException.detail(
                        ErrorCode.FORBIDDEN,
                        "the transport policy does not allow " + way + " for " + endpoint,
                        (allowed.isEmpty() ? "" : "Use one of " + PolicyErrors.join(allowed) + " instead. ")
                                + "An operator can add an exception to the transport policy.")
                .setApplied(Applied.APPLIED_NO)
                .build());
    }
}
