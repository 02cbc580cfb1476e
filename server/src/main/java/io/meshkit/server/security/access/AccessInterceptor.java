package io.meshkit.server.security.access;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.options.Scope;
import io.meshkit.options.VerbKind;
import io.meshkit.server.runtime.calls.Principal;
import io.omnirelay.session.v1.SessionServiceGrpc;
import io.omnirelay.transport.GrpcErrors;
import java.util.List;
import java.util.Map;

/**
 * A gRPC interceptor that authenticates each call and checks that the caller has the access scope that the RPC's
 * {@link RpcRule} requires. An accepted call carries its {@link Principal} in the gRPC context.
 *
 * <p>Health checks need no credential. A method without a rule is denied to everyone. Thread-safe.
 */
public final class AccessInterceptor implements ServerInterceptor {
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> MESH_SCOPE =
            Metadata.Key.of("x-mesh-scope", Metadata.ASCII_STRING_MARSHALLER);
    private static final String HEALTH = "grpc.health.v1.Health/";
    private static final String REFLECTION = "grpc.reflection.";
    /**
     * The service whose stream multiplexes many calls. Any authenticated caller may open one, because each call on it
     * is authorized separately.
     */
    private static final String SESSION = SessionServiceGrpc.SERVICE_NAME + "/";

    private final Authenticator authenticator;
    private final Map<String, RpcRule> rules;

    /**
     * @param rules by full method name, {@code meshkit.v1.PeerService/GetPeer}
     */
    public AccessInterceptor(Authenticator authenticator, Map<String, RpcRule> rules) {
        this.authenticator = authenticator;
        this.rules = Map.copyOf(rules);
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        String method = call.getMethodDescriptor().getFullMethodName();
        if (method.startsWith(HEALTH)) {
            return next.startCall(call, headers);
        }
        PresentedCredentials credentials = PresentedCredentials.of(
                authorizationHeaders(headers), call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
        RpcRule rule = ruleOf(method);
        Principal principal;
        try {
            principal = authenticator.authorize(credentials, rule);
            // The optional x-mesh-scope header limits the call to some of the caller's scopes.
            authenticator.applyScopeHeader(principal, headers.get(MESH_SCOPE), rule);
        } catch (RegistryException e) {
            return GrpcErrors.refuse(call, e);
        }
        // Lets a long-lived call check later that its credential is still valid and authorized.
        Revalidation revalidation = authenticator.revalidation(credentials, headers.get(MESH_SCOPE), rule);
        ServerCall.Listener<Q> listener = Contexts.interceptCall(
                Context.current().withValues(Principal.KEY, principal, Revalidation.KEY, revalidation),
                call,
                headers,
                next);
        return method.startsWith(REFLECTION) ? checkingEachRequest(call, listener, revalidation) : listener;
    }

    /** Rechecks authorization for each message. Used for gRPC reflection, which does not do so itself. */
    private static <Q> ServerCall.Listener<Q> checkingEachRequest(
            ServerCall<Q, ?> call, ServerCall.Listener<Q> listener, Revalidation revalidation) {
        return new SimpleForwardingServerCallListener<>(listener) {
            private boolean refused;

            @Override
            public void onMessage(Q message) {
                if (refused) {
                    return;
                }
                try {
                    revalidation.check();
                    super.onMessage(message);
                } catch (RegistryException e) {
                    refused = true;
                    GrpcErrors.close(call, e);
                }
            }

            @Override
            public void onHalfClose() {
                if (!refused) {
                    super.onHalfClose();
                }
            }
        };
    }

    private static Iterable<String> authorizationHeaders(Metadata headers) {
        Iterable<String> headerValues = headers.getAll(AUTHORIZATION);
        return headerValues == null ? List.of() : headerValues;
    }

    /** Returns the method's rule. An unknown method requires a scope that nobody holds. */
    private RpcRule ruleOf(String method) {
        if (method.startsWith(REFLECTION) || method.startsWith(SESSION)) {
            boolean isOpenToAllCallers = method.startsWith(SESSION);
            return new RpcRule(method, Scope.SCOPE_OBSERVE, VerbKind.VERB_KIND_NODE, isOpenToAllCallers);
        }
        RpcRule rule = rules.get(method);
        return rule != null ? rule : new RpcRule(method, Scope.SCOPE_UNSPECIFIED, VerbKind.VERB_KIND_NODE, false);
    }
}
