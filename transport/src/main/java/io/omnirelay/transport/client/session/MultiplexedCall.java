package io.omnirelay.transport.client.session;

import com.google.protobuf.ByteString;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Deadline;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.omnirelay.session.v1.SessionAnswer;
import io.omnirelay.session.v1.SessionCall;
import io.omnirelay.session.v1.SessionHeader;
import io.omnirelay.transport.GrpcErrors;
import io.omnirelay.transport.internal.ResponseErrors;
import io.omnirelay.transport.session.SessionMetadata;
import io.omnirelay.transport.session.SessionPayload;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A unary client call that is sent in a session (a gRPC stream shared by many calls) if one is available, and otherwise
 * as an ordinary gRPC call. The choice is made when the caller half-closes the call, which can still fall back to an
 * ordinary call as long as the session has not sent it.
 *
 * <p>The caller's methods must not run concurrently, except for {@link #cancel}. Whichever thread ends the call first
 * notifies the listener.
 */
final class MultiplexedCall<Q, R> extends ClientCall<Q, R> {
    private static final Metadata NO_TRAILERS = new Metadata();

    private final SessionChannel channel;
    private final MethodDescriptor<Q, R> method;
    private final CallOptions options;
    private final Context context = Context.current();
    private final Context.CancellationListener contextCancelled = this::onContextCancelled;
    private final AtomicBoolean finished = new AtomicBoolean();
    private final @Nullable Deadline deadline;
    private @Nullable Listener<R> listener;
    private Metadata metadata = NO_TRAILERS;
    private @Nullable Q message;
    private ByteString payload = ByteString.EMPTY;
    private List<SessionHeader> headers = List.of();

    /** The session that carries the call, if any. Guarded by this. */
    private @Nullable ClientSession session;

    private @Nullable ClientCall<Q, R> ordinaryCall;
    private @Nullable Status cancelStatus;

    /** The call's id in its session. Guarded by the session. */
    long id;

    /** The number of the frame in which the call was sent. Guarded by the session. */
    long frameNumber;

    MultiplexedCall(SessionChannel channel, MethodDescriptor<Q, R> method, CallOptions options) {
        this.channel = channel;
        this.method = method;
        this.options = options;
        // The call's own deadline and the context's both apply, so use the earlier one.
        Deadline callDeadline = options.getDeadline();
        Deadline contextDeadline = context.getDeadline();
        this.deadline = callDeadline == null
                ? contextDeadline
                : contextDeadline == null ? callDeadline : callDeadline.minimum(contextDeadline);
    }

    // --- Called by the application ---

    @Override
    public void start(Listener<R> responseListener, Metadata requestMetadata) {
        if (listener != null) {
            throw new IllegalStateException("the call has already been started");
        }
        listener = responseListener;
        metadata = requestMetadata;
    }

    @Override
    public void request(int numMessages) {
        // The single response is delivered as soon as it arrives.
    }

    @Override
    public void sendMessage(Q request) {
        if (message != null) {
            throw new IllegalStateException("a unary call can send only one request message");
        }
        message = request;
    }

    @Override
    public void halfClose() {
        Q request = message;
        if (request == null) {
            end(Status.INTERNAL.withDescription("the call has no request message"), NO_TRAILERS);
            return;
        }
        if (deadline != null && deadline.isExpired()) {
            end(
                    Status.DEADLINE_EXCEEDED.withDescription("the call was not sent, because its deadline had passed"),
                    NO_TRAILERS);
            return;
        }
        if (context != Context.ROOT) {
            context.addListener(contextCancelled, Runnable::run);
        }
        try {
            payload = SessionPayload.encode(method.getRequestMarshaller(), request);
        } catch (StatusRuntimeException e) {
            end(
                    Status.CANCELLED
                            .withDescription("the client failed to encode the request message; see the cause")
                            .withCause(e),
                    NO_TRAILERS);
            return;
        }
        dispatch(channel.sessionFor(payload.size()));
    }

    /** Submits the call to the session, or sends it as an ordinary call. */
    private void dispatch(@Nullable ClientSession targetSession) {
        if (targetSession == null) {
            sendAsOrdinaryCall();
            return;
        }
        synchronized (this) {
            if (cancelStatus != null) {
                return;
            }
            session = targetSession;
        }
        headers = SessionMetadata.encode(metadata);
        if (!targetSession.submit(this)) {
            sendAsOrdinaryCall();
        }
    }

    /** Sends the request as an ordinary gRPC call. It must not have been sent in a session. */
    void sendAsOrdinaryCall() {
        Q request = message;
        ClientCall<Q, R> call;
        synchronized (this) {
            session = null;
            if (cancelStatus != null || request == null) {
                return;
            }
            call = channel.plain().newCall(method, options);
            ordinaryCall = call;
        }
        // Start the call outside the lock, because an in-process listener may call back into this object.
        call.start(new OrdinaryCallListener(listener()), metadata);
        // Request two messages, as gRPC's stubs do, so that a second response is detected as an error.
        call.request(2);
        call.sendMessage(request);
        call.halfClose();
        Status pendingCancelStatus;
        synchronized (this) {
            pendingCancelStatus = cancelStatus;
        }
        if (pendingCancelStatus != null) {
            call.cancel(pendingCancelStatus.getDescription(), pendingCancelStatus.getCause());
        }
    }

    private final class OrdinaryCallListener extends SimpleForwardingClientCallListener<R> {
        OrdinaryCallListener(Listener<R> delegate) {
            super(delegate);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (finished.compareAndSet(false, true)) {
                context.removeListener(contextCancelled);
                super.onClose(status, trailers);
            }
        }
    }

    private void onContextCancelled(Context cancelledContext) {
        Status status = Contexts.statusFromCancelled(cancelledContext);
        cancel(status == null ? Status.CANCELLED : status);
    }

    @Override
    public void cancel(@Nullable String reason, @Nullable Throwable cause) {
        Status status = Status.CANCELLED.withCause(cause);
        cancel(
                reason == null
                        ? status.withDescription("the client cancelled the call")
                        : status.withDescription(reason));
    }

    private void cancel(Status status) {
        ClientCall<Q, R> fallbackCall;
        ClientSession targetSession;
        synchronized (this) {
            if (cancelStatus != null) {
                return;
            }
            cancelStatus = status;
            fallbackCall = ordinaryCall;
            targetSession = session;
        }
        if (fallbackCall != null) {
            fallbackCall.cancel(status.getDescription(), status.getCause());
            return;
        }
        if (targetSession != null) {
            targetSession.cancel(this);
        }
        if (listener != null) {
            end(status, NO_TRAILERS);
        }
    }

    @Override
    public Attributes getAttributes() {
        ClientCall<Q, R> fallbackCall;
        ClientSession targetSession;
        synchronized (this) {
            fallbackCall = ordinaryCall;
            targetSession = session;
        }
        return fallbackCall != null
                ? fallbackCall.getAttributes()
                : targetSession != null ? targetSession.attributes() : Attributes.EMPTY;
    }

    // --- Called by the session ---

    /** Returns the deadline on the {@link System#nanoTime} clock; far in the future if there is none. */
    long deadlineNanos(long nowNanos) {
        return nowNanos + remainingNanos();
    }

    private long remainingNanos() {
        return deadline == null ? ClientSession.NEVER_NANOS : deadline.timeRemaining(TimeUnit.NANOSECONDS);
    }

    List<SessionHeader> headers() {
        return headers;
    }

    int payloadBytes() {
        return payload.size();
    }

    /** Encodes the call, without its metadata, for a frame that is about to be sent. */
    SessionCall.Builder encode() {
        SessionCall.Builder call = SessionCall.newBuilder()
                .setId(id)
                .setMethod(method.getFullMethodName())
                .setPayload(payload);
        if (deadline != null) {
            call.setTimeoutNanos(Math.max(1, remainingNanos()));
        }
        return call;
    }

    void onResponse(SessionAnswer sessionResponse, Metadata streamHeaders) {
        if (finished.compareAndSet(false, true)) {
            context.removeListener(contextCancelled);
            notifyListener(() -> deliver(sessionResponse, streamHeaders));
        }
    }

    private void deliver(SessionAnswer sessionResponse, Metadata streamHeaders) {
        Metadata trailers = new Metadata();
        SessionMetadata.decode(sessionResponse.getTrailersList(), trailers);
        Status status = Status.fromCodeValue(sessionResponse.getStatus());
        if (!sessionResponse.getMessage().isEmpty()) {
            status = status.withDescription(sessionResponse.getMessage());
        }
        Integer sizeLimit = options.getMaxInboundMessageSize();
        if (sizeLimit != null && sessionResponse.getPayload().size() > sizeLimit) {
            StatusRuntimeException error = GrpcErrors.toGrpc(
                    ResponseErrors.tooLarge(sessionResponse.getPayload().size(), sizeLimit));
            status = error.getStatus();
            trailers.merge(Objects.requireNonNull(error.getTrailers()));
        }
        if (status.isOk()) {
            // The call's response headers are those of the session's stream plus its own.
            Metadata responseHeaders = new Metadata();
            responseHeaders.merge(streamHeaders);
            SessionMetadata.decode(sessionResponse.getHeadersList(), responseHeaders);
            listener().onHeaders(responseHeaders);
            R response;
            try {
                response = SessionPayload.decode(method.getResponseMarshaller(), sessionResponse.getPayload());
            } catch (StatusRuntimeException e) {
                listener().onClose(e.getStatus(), trailers);
                return;
            }
            listener().onMessage(response);
        }
        listener().onClose(status, trailers);
    }

    /** Closes the call unless it has already ended. */
    void end(Status status, Metadata trailers) {
        if (finished.compareAndSet(false, true)) {
            context.removeListener(contextCancelled);
            notifyListener(() -> listener().onClose(status, trailers));
        }
    }

    /** Runs the callbacks as one task, to keep their order, on the call's executor or else on this thread. */
    private void notifyListener(Runnable callbacks) {
        Executor executor = options.getExecutor();
        if (executor == null) {
            context.run(callbacks);
        } else {
            executor.execute(() -> context.run(callbacks));
        }
    }

    private Listener<R> listener() {
        return listener == null ? new Listener<R>() {} : listener;
    }
}
