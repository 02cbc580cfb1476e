package io.meshkit.server.admission;

import com.google.protobuf.Message;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.meshkit.api.RegistryException;
import io.meshkit.server.access.Principal;
import io.omnirelay.transport.Errors;
import org.jspecify.annotations.Nullable;

/** Gives each call of a List RPC its {@link ListTurn}, and counts its response. Thread: any number. */
public final class ListInterceptor implements ServerInterceptor {
    private final ListQueue queue;

    public ListInterceptor(ListQueue queue) {
        this.queue = queue;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        Principal principal = Principal.KEY.get();
        if (principal == null || !isList(call.getMethodDescriptor())) {
            return next.startCall(call, headers);
        }
        ListQueue.Turn turn = queue.turn(principal.name());
        Context context = Context.current().withValue(ListTurn.KEY, turn);
        return new SimpleForwardingServerCallListener<>(
                Contexts.interceptCall(context, new Responding<>(call, turn), headers, next)) {
            @Override
            public void onCancel() {
                turn.ended();
                super.onCancel();
            }

            @Override
            public void onComplete() {
                turn.ended();
                super.onComplete();
            }
        };
    }

    static boolean isList(MethodDescriptor<?, ?> method) {
        return method.getType() == MethodDescriptor.MethodType.UNARY
                && method.getFullMethodName().contains("/List");
    }

    private static final class Responding<Q, R> extends SimpleForwardingServerCall<Q, R> {
        private final ListQueue.Turn turn;
        private @Nullable RegistryException refusal;

        Responding(ServerCall<Q, R> call, ListQueue.Turn turn) {
            super(call);
            this.turn = turn;
        }

        @Override
        public void sendMessage(R response) {
            try {
                turn.respond(response instanceof Message message ? message.getSerializedSize() : 0);
            } catch (RegistryException e) {
                refusal = e;
                return;
            }
            super.sendMessage(response);
        }

        @Override
        public void close(Status status, Metadata trailers) {
            try {
                if (refusal == null) {
                    super.close(status, trailers);
                } else {
                    Errors.close(delegate(), refusal);
                }
            } finally {
                // Only now, because REST encodes the response when the call is closed.
                turn.release();
            }
        }
    }
}
