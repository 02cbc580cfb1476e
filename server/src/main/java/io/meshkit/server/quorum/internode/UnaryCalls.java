package io.meshkit.server.quorum.internode;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.raft.NodeId;
import io.meshkit.server.runtime.calls.Waits;
import io.meshkit.server.runtime.telemetry.CallTrace;
import io.meshkit.v1.ErrorDetail;
import io.omnirelay.transport.GrpcErrors;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Helpers for sending and serving unary gRPC calls between members, which convert between gRPC statuses and
 * {@link RegistryException}. Thread-safe.
 */
final class UnaryCalls {

    private UnaryCalls() {}

    /** Makes a unary call. The future fails only with RegistryException. */
    static <Q, T> CompletableFuture<T> call(
            NodeId member, Channel channel, MethodDescriptor<Q, T> method, Q request, CallOptions options) {
        CompletableFuture<T> responseFuture = new CompletableFuture<>();
        StreamObserver<T> observer = new StreamObserver<>() {
            private @Nullable T value;

            @Override
            public void onNext(T next) {
                value = next;
            }

            @Override
            public void onError(Throwable failure) {
                // Lost connections are normal, so the cause is dropped: its stack trace is noise.
                responseFuture.completeExceptionally(new RegistryException(toErrorDetail(member, failure)));
            }

            @Override
            public void onCompleted() {
                responseFuture.complete(value);
            }
        };
        // Propagate the tracing headers, but detach from the current call's gRPC context. Other callers may wait for
        // the same response, so the call must not be cancelled with that context. The options carry their own deadline.
        Channel traced = CallTrace.current().propagate(channel);
        Context.ROOT.run(() -> ClientCalls.asyncUnaryCall(traced.newCall(method, options), request, observer));
        return responseFuture;
    }

    /** Converts the failure, replacing gRPC's timeout message, which names an internal address and has no hint. */
    private static ErrorDetail toErrorDetail(NodeId member, Throwable failure) {
        RegistryException error = GrpcErrors.of(failure);
        if (error.getCause() instanceof IOException cause
                && error.detail().getHint().isEmpty()) {
            return error.detail().toBuilder()
                    .setMessage("the connection to member " + member + " failed: " + cause)
                    .setHint(Waits.RETRY_HINT)
                    .build();
        }
        if (error.code() != ErrorCode.DEADLINE_EXCEEDED
                || !error.detail().getHint().isEmpty()) {
            return error.detail();
        }
        return error.detail().toBuilder()
                .setMessage("member " + member + " did not answer in time")
                .setHint(Waits.RETRY_HINT)
                .build();
    }

    /** Sends the response that the handler returns, or the error that it throws. */
    static <R> void respond(StreamObserver<R> observer, Supplier<R> handler) {
        respondAsync(observer, () -> CompletableFuture.completedFuture(handler.get()));
    }

    /** Sends the response or the error when the handler's future completes. */
    static <R> void respondAsync(StreamObserver<R> observer, Supplier<CompletableFuture<R>> handler) {
        // With a cancel handler set, responding to a cancelled call does not throw.
        ((ServerCallStreamObserver<R>) observer).setOnCancelHandler(() -> {});
        var unused = invokeSafely(handler).whenComplete((response, failure) -> {
            if (failure != null) {
                observer.onError(GrpcErrors.toGrpc(Waits.asRegistryException(failure)));
            } else {
                observer.onNext(response);
                observer.onCompleted();
            }
        });
    }

    /** Returns the call's future, or a failed future if the call throws. */
    static <T> CompletableFuture<T> invokeSafely(Supplier<CompletableFuture<T>> call) {
        try {
            return call.get();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
