package io.meshkit.server.admission;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.meshkit.api.RegistryException;
import io.meshkit.options.Scope;
import io.meshkit.server.access.Principal;
import io.omnirelay.transport.Errors;
import java.util.Map;

/** Applies the limits of admission to every call that has a principal. Thread: any number. */
public final class AdmissionInterceptor implements ServerInterceptor {
    private final Admission admission;
    private final Map<String, Scope> scopes;

    /** @param scopes by full method name: RPCs of SCOPE_ADMIN may use the reserve */
    public AdmissionInterceptor(Admission admission, Map<String, Scope> scopes) {
        this.admission = admission;
        this.scopes = Map.copyOf(scopes);
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        Principal principal = Principal.KEY.get();
        if (principal == null) {
            // A health check: it is answered from memory.
            return next.startCall(call, headers);
        }
        Admission.Permit permit;
        try {
            permit = admission.admit(principal.name(), Admission.Kind.of(call.getMethodDescriptor(), scopes));
        } catch (RegistryException e) {
            return Errors.refuse(call, e);
        }
        try {
            return new Listening<>(next.startCall(new Closing<>(call, permit), headers), permit);
        } catch (RuntimeException e) {
            permit.close();
            throw e;
        }
    }

    private static final class Closing<Q, R> extends SimpleForwardingServerCall<Q, R> {
        private final Admission.Permit permit;

        Closing(ServerCall<Q, R> call, Admission.Permit permit) {
            super(call);
            this.permit = permit;
        }

        @Override
        public void close(Status status, Metadata trailers) {
            permit.close();
            super.close(status, trailers);
        }
    }

    /** For calls that end without an answer. */
    private static final class Listening<Q> extends SimpleForwardingServerCallListener<Q> {
        private final Admission.Permit permit;

        Listening(ServerCall.Listener<Q> listener, Admission.Permit permit) {
            super(listener);
            this.permit = permit;
        }

        @Override
        public void onCancel() {
            permit.close();
            super.onCancel();
        }

        @Override
        public void onComplete() {
            permit.close();
            super.onComplete();
        }
    }
}
