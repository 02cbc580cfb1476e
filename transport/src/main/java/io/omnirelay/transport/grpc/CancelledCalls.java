package io.omnirelay.transport.grpc;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;

/** Drops a call that was cancelled while it waited for its executor, before any other interceptor works on it. */
final class CancelledCalls implements ServerInterceptor {
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        return Context.current().isCancelled() ? new ServerCall.Listener<>() {} : next.startCall(call, headers);
    }
}
