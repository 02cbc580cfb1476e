package io.meshkit.server.security.admission;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.meshkit.api.RegistryException;
import io.meshkit.options.Scope;
import io.meshkit.server.runtime.calls.Principal;
import io.omnirelay.transport.GrpcErrors;
import io.omnirelay.transport.internal.connections.ConnectionSlot;
import java.time.InstantSource;
import java.util.Map;

/**
 * A gRPC interceptor that applies {@link Admission} control to every call. It obtains a {@link Permit} or
 * rejects the call with OVERLOADED. It then wraps the call, so that the memory of its messages is charged to the permit
 * and released when the call ends. Thread-safe.
 */
public final class AdmissionInterceptor implements ServerInterceptor {
    private final Admission admission;
    private final Map<String, Scope> scopes;
    private final InstantSource clock;
    private final StalledStreams stalledStreams;

    /** @param scopes the access scope that each RPC requires, by full method name */
    public AdmissionInterceptor(Admission admission, Map<String, Scope> scopes, InstantSource clock) {
        this.admission = admission;
        this.scopes = Map.copyOf(scopes);
        this.clock = clock;
        this.stalledStreams = admission.stalledStreams;
    }

    /**
     * Returns the interceptor for opening a session, which counts as a keep-alive because it carries them. The calls in
     * a session are admitted one by one, and the transport bounds the memory of its stream.
     */
    public ServerInterceptor forSessions() {
        return new ServerInterceptor() {
            @Override
            public <Q, R> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
                try {
                    admit(call, CallKind.KEEP_ALIVE).close();
                } catch (RegistryException e) {
                    return GrpcErrors.refuse(call, e);
                }
                return next.startCall(call, headers);
            }
        };
    }

    private Permit admit(ServerCall<?, ?> call, CallKind kind) {
        return admission.admit(
                Principal.KEY.get(),
                call.getAttributes().get(ConnectionSlot.KEY),
                call.getMethodDescriptor().getFullMethodName(),
                kind,
                clock);
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        CallKind kind = CallKind.of(call.getMethodDescriptor(), scopes);
        Permit permit;
        try {
            permit = admit(call, kind);
        } catch (RegistryException e) {
            return GrpcErrors.refuse(call, e);
        }
        boolean started = false;
        try {
            ChargedCall<Q, R> chargedCall = kind.isStream()
                    ? new ChargedStream<>(call, permit, stalledStreams, ChargedStream.windowBytes(admission))
                    : new ChargedUnaryCall<>(call, permit, stalledStreams);
            // Charge the headers, and some response bytes in advance so that a small response is never refused.
            if (!permit.tryCharge(Resource.MEMORY, chargedCall.prepaidBytes() + MessageSizes.ofHeaders(headers))) {
                return GrpcErrors.refuse(call, permit.refusal(Resource.MEMORY));
            }
            Context context = Context.current().withValue(Permit.KEY, permit);
            ServerCall.Listener<Q> listener =
                    chargedCall.wrapListener(Contexts.interceptCall(context, chargedCall, headers, next));
            started = true;
            return listener;
        } finally {
            if (!started) {
                permit.close();
            }
        }
    }
}
