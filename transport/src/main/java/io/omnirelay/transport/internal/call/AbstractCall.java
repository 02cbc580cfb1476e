package io.omnirelay.transport.internal.call;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.ErrorDetail.Applied;
import io.omnirelay.transport.CallScheduler;
import io.omnirelay.transport.DeepMessages;
import io.omnirelay.transport.GrpcErrors;
import io.omnirelay.transport.internal.OverloadMessages;
import io.omnirelay.transport.internal.ResponseCompression;
import io.omnirelay.transport.internal.call.PendingEvents.Event;
import io.omnirelay.transport.internal.call.SharedPool.Claim;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The base class of the {@code ServerCall}s on all transports (gRPC, REST and multiplexed sessions). The transport
 * feeds in requests and events, which this class delivers to the service's listener on the executor, one at a time. It
 * also reserves the memory of parsed requests in the server's budget, through a {@link Claim}. A subclass implements
 * how the response is written.
 *
 * <p>The following holds whatever fails:
 * <ul>
 *   <li>The client gets at most one status, from {@link #close} or from {@link #abort}.
 *   <li>Once {@code startCall} has returned a listener, that listener gets exactly one of {@code onComplete} and
 *       {@code onCancel}, as its last event. The call's context is cancelled before that.
 *   <li>That event comes only after the transport has called {@link #onTransportEnded}, so the response has left its buffers.
 *   <li>The listener's methods run one at a time, in the call's context.
 * </ul>
 *
 * <p>The transport may call this class from any thread. The service calls it from one thread at a time.
 */
public abstract class AbstractCall<Q, R> extends ServerCall<Q, R> {
    public static final String NO_REQUEST_MEMORY = OverloadMessages.NO_REQUEST_MEMORY;

    private static final Logger LOG = LoggerFactory.getLogger(AbstractCall.class);

    /** The parsed size that a request may always have, however small the memory pool is. */
    private static final long PARSED_BYTES_ALLOWED = 8 << 20;

    private enum State {
        OPEN,
        CLOSED,
        CANCELLED
    }

    private final MethodDescriptor<Q, R> method;
    private final ServerCallHandler<Q, R> handler;
    private final Context.CancellableContext context;
    private final Executor executor;
    private final Claim memoryClaim;
    private final AtomicReference<State> state = new AtomicReference<>(State.OPEN);
    private final PendingEvents<Q> events;
    private volatile boolean requestDelivered;

    // Accessed only by the transport's reading thread.
    private boolean requestReceived;

    // Accessed only while an event is being delivered, which one thread does at a time.
    private ServerCall.@Nullable Listener<Q> listener;
    private long parsedBytes;

    // Accessed only by the service.
    private boolean headersSent;
    private boolean messageSent;
    private boolean compressesLargeMessages;

    /** Creates a call. {@code memoryClaim} is the reservation for its requests, and is closed when the call ends. */
    protected AbstractCall(
            ServerMethodDefinition<Q, R> method,
            Context.CancellableContext context,
            Executor executor,
            Claim memoryClaim) {
        this.method = method.getMethodDescriptor();
        this.handler = method.getServerCallHandler();
        this.context = context;
        this.executor = CallScheduler.of(executor).forCall(this.method);
        this.memoryClaim = memoryClaim;
        // A call whose deadline has passed is about to be aborted, so the service need not work on it.
        this.events = new PendingEvents<>(() -> state.get() != State.OPEN || context.isCancelled());
    }

    // --- Implemented by the transport ---

    protected abstract Metadata requestHeaders();

    protected abstract void writeHeaders(Metadata headers);

    protected abstract void writeMessage(R message);

    /**
     * Ends the response, and arranges for {@link #onTransportEnded} to be called within a bounded time. If this throws, it is
     * called again with an error.
     */
    protected abstract void writeStatus(Status status, Metadata trailers);

    /** Ends the call without a status, drops what is unsent, and arranges for {@link #onTransportEnded} to be called. */
    protected abstract void reset();

    /** Returns the error to send when the service has thrown an exception. */
    protected StatusRuntimeException unexpectedError(Throwable failure) {
        return failure instanceof StatusRuntimeException status
                ? status
                : Status.UNKNOWN
                        .withDescription("the call failed unexpectedly in the server; see the server's log")
                        .asRuntimeException();
    }

    /** Returns the error to send when the executor has rejected the call. */
    protected StatusRuntimeException executorRejectedError() {
        return Status.UNAVAILABLE
                .withDescription(OverloadMessages.NOT_ACCEPTING)
                .asRuntimeException();
    }

    protected StatusRuntimeException deadlineExceeded() {
        return Status.DEADLINE_EXCEEDED
                .withDescription("the call did not complete before its deadline")
                .asRuntimeException();
    }

    // --- Called by the transport ---

    /** Aborts the call when its deadline passes, or at once if it has passed. */
    public final void enforceDeadline() {
        if (context.getDeadline() != null) {
            context.addListener(
                    cancelled -> {
                        if (context.cancellationCause() instanceof TimeoutException) {
                            abort(deadlineExceeded());
                        }
                    },
                    Runnable::run);
        }
    }

    /** Starts the service. Must be called once, even if the call has already been aborted. */
    public final void start() {
        if (isClosed()) {
            deliverEvents();
        } else {
            dispatch();
        }
    }

    public final void receive(ReceivedMessage<Q> request) {
        if (requestReceived && method.getType().clientSendsOneMessage()) {
            abort(this.invalidRequestError("expected one request message, but got more than one"));
        } else if (events.add(request)) {
            dispatch();
        }
        requestReceived = true;
    }

    /** Reports that the client will send nothing more. */
    public final void halfClose() {
        if (method.getType() == MethodType.UNARY && !isClosed()) {
            // The server may evict (abort) calls to reclaim memory. Exempt this one: the service is about to work on
            // the request, so evicting it would free nothing.
            memoryClaim.pin();
        }
        memoryClaim.clearWaitingForClient();
        if (!requestReceived && method.getType().clientSendsOneMessage()) {
            abort(this.invalidRequestError("the call has no request message"));
        } else if (events.halfClose()) {
            dispatch();
        }
    }

    /** Reports that {@link #isReady} may have become true. */
    public final void signalReady() {
        if (events.ready()) {
            dispatch();
        }
    }

    /** Ends the call with an error that is not the service's. Does nothing if the call is closed. */
    public final void abort(StatusRuntimeException error) {
        if (state.compareAndSet(State.OPEN, State.CANCELLED)) {
            context.cancel(error);
            finish(error.getStatus(), Objects.requireNonNullElseGet(error.getTrailers(), Metadata::new));
        }
    }

    /**
     * Reports that the transport has released all buffers of the call.
     *
     * @param responseSent whether the whole response was passed to the network
     */
    public final void onTransportEnded(boolean responseSent) {
        if (markEnded(responseSent)) {
            dispatch();
        }
    }

    /** Like {@link #onTransportEnded}, but delivers the last event on the calling thread instead of on the executor. */
    protected final void onTransportEndedInline(boolean responseSent) {
        if (markEnded(responseSent)) {
            deliverEvents();
        }
    }

    private boolean markEnded(boolean responseSent) {
        State finalState = state.updateAndGet(
                currentState -> currentState == State.CLOSED && responseSent ? currentState : State.CANCELLED);
        if (finalState == State.CLOSED) {
            context.cancel(null);
        } else {
            context.cancel(new CancellationException("the caller has cancelled the call or disconnected"));
        }
        // Like the other methods that queue an event, this returns true if the caller must start delivering.
        return events.end();
    }

    /** Returns true once the status is decided. */
    public final boolean isClosed() {
        return state.get() != State.OPEN;
    }

    /** Builds an error that also says whether the call may have had an effect. */
    public final ErrorDetail.Builder error(ErrorCode code, String message, String hint) {
        return RegistryException.detail(code, message, hint)
                .setApplied(requestDelivered ? Applied.APPLIED_UNKNOWN : Applied.APPLIED_NO);
    }

    /** Returns the error for a malformed request. */
    public final StatusRuntimeException invalidRequestError(String message) {
        // The message may quote the request, so it is sent to the caller but not logged.
        LOG.debug("Refused a malformed request for {}", method.getFullMethodName());
        return GrpcErrors.toGrpc(
                this.error(ErrorCode.INVALID_REQUEST, message, "Check how the client encodes its requests.")
                        .build());
    }

    /** Returns the error for a call that exceeds the server's memory or concurrency limits. */
    public final StatusRuntimeException overloadedError(String message) {
        // Clients repeat a call that fails with OVERLOADED, which is safe only if the service has not seen it.
        return requestDelivered
                ? Status.UNAVAILABLE.withDescription(message).asRuntimeException()
                : GrpcErrors.toGrpc(this.error(ErrorCode.OVERLOADED, message, OverloadMessages.HINT)
                        .setRetryDelay(RegistryException.millis(1_000))
                        .build());
    }

    /** Reserves memory that {@link ReceivedMessage#parse} is about to use, or throws the error for the client. */
    protected final void reserveMemory(long bytes) {
        // A request that needs more than three quarters of the pool is rejected for good, and not as overload.
        if (parsedBytes + bytes > Math.max(PARSED_BYTES_ALLOWED, memoryClaim.poolCapacity() / 4 * 3)) {
            throw GrpcErrors.toGrpc(this.error(
                            ErrorCode.LIMIT_EXCEEDED,
                            "the request has too many values to fit into this node's memory",
                            "Send fewer values at once, or give the node a larger heap.")
                    .build());
        }
        if (!memoryClaim.tryAdd(bytes)) {
            throw overloadedError(NO_REQUEST_MEMORY);
        }
        parsedBytes += bytes;
    }

    /** Parses a message for {@link ReceivedMessage#parse}, or throws the error for the client. */
    @SuppressWarnings("unchecked") // A prototype's builder builds messages of the prototype's type.
    protected final Q parse(ByteString bytes) {
        if (!(method.getRequestMarshaller() instanceof PrototypeMarshaller<Q> marshaller)
                || !(marshaller.getMessagePrototype() instanceof Message prototype)) {
            return method.parseRequest(bytes.newInput());
        }
        reserveMemory(ParsedSize.ofProtobuf(bytes, prototype.getDescriptorForType()));
        try {
            return (Q) DeepMessages.merge(bytes, prototype.newBuilderForType()).build();
        } catch (IOException e) {
            throw this.invalidRequestError("the request is not a valid "
                    + prototype.getDescriptorForType().getFullName() + ": " + e.getMessage());
        }
    }

    // --- Called by the service ---

    @Override
    public final void request(int numMessages) {
        if (numMessages < 1) {
            throw new IllegalArgumentException("numMessages must be positive, but is " + numMessages);
        }
        if (events.request(numMessages)) {
            dispatch();
        }
    }

    @Override
    public final void sendHeaders(Metadata headers) {
        if (headersSent) {
            throw new IllegalStateException("sendHeaders has already been called");
        }
        headersSent = true;
        if (!isClosed()) {
            writeHeaders(headers);
        }
    }

    @Override
    public final void sendMessage(R message) {
        if (!headersSent) {
            throw new IllegalStateException("sendHeaders has not been called");
        }
        if (isClosed()) {
            return;
        }
        if (messageSent && method.getType().serverSendsOneMessage()) {
            abort(logInternalError("the server produced more than one response to a unary call", null));
            return;
        }
        messageSent = true;
        try {
            if (compressesLargeMessages) {
                setMessageCompression(ResponseCompression.isWorthwhile(message));
            }
            writeMessage(message);
        } catch (RuntimeException | Error e) {
            abort(logInternalError("the response cannot be encoded", e));
            throwIfFatal(e);
        }
    }

    @Override
    public final void close(Status status, Metadata trailers) {
        if (!isClosed() && status.isOk() && !messageSent && method.getType().serverSendsOneMessage()) {
            abort(logInternalError("the server completed the call without a response", null));
        } else if (state.compareAndSet(State.OPEN, State.CLOSED)) {
            if (status.getCause() != null && status.getCode() == Status.Code.UNKNOWN) {
                logUnexpectedFailure(status.getCause());
            }
            finish(status, trailers);
        }
    }

    private void finish(Status status, Metadata trailers) {
        // From here on the call only waits for the client to read, so it may be evicted if memory runs short.
        memoryClaim.markWaitingForClient();
        events.dropRequests();
        try {
            writeStatus(status, trailers);
        } catch (RuntimeException | Error e) {
            state.set(State.CANCELLED);
            try {
                writeStatus(
                        logInternalError("the response cannot be encoded", e).getStatus(), new Metadata());
            } catch (RuntimeException | Error secondFailure) {
                reset();
            }
            throwIfFatal(e);
        }
    }

    private void logUnexpectedFailure(@Nullable Throwable cause) {
        LOG.error(
                "Call to {} failed unexpectedly; only this call is affected. If this repeats, report a bug",
                method.getFullMethodName(),
                cause);
    }

    private StatusRuntimeException logInternalError(String message, @Nullable Throwable cause) {
        LOG.error("Call to {} failed with an internal error: {}", method.getFullMethodName(), message, cause);
        return Status.INTERNAL.withDescription(message).asRuntimeException();
    }

    @Override
    public final boolean isCancelled() {
        return state.get() == State.CANCELLED;
    }

    @Override
    public final MethodDescriptor<Q, R> getMethodDescriptor() {
        return method;
    }

    // --- Event delivery to the listener ---

    private void dispatch() {
        try {
            executor.execute(this::deliverEvents);
        } catch (RuntimeException e) {
            // After the abort only the final event remains. Deliver it here, because no other thread would.
            abort(executorRejectedError());
            deliverEvents();
        }
    }

    private void deliverEvents() {
        Throwable fatalError = null;
        Context previous = context.attach();
        try {
            for (Event event = events.next(); event != null; event = events.next()) {
                memoryClaim.setInUse(true);
                try {
                    deliverEvent(event);
                } catch (Throwable e) {
                    fatalError = isFatal(e) ? e : fatalError;
                    onListenerFailure(e);
                }
                memoryClaim.setInUse(false);
            }
        } finally {
            context.detach(previous);
        }
        throwIfFatal(fatalError);
    }

    private void deliverEvent(Event event) {
        switch (event) {
            case START -> startService();
            case READY -> listener().onReady();
            case MESSAGE -> deliver(events.takeRequest());
            case HALF_CLOSE -> listener().onHalfClose();
            case END -> notifyEnd();
        }
    }

    private void startService() {
        Metadata headers = requestHeaders();
        compressesLargeMessages = ResponseCompression.isRequested(headers);
        if (compressesLargeMessages) {
            setCompression(ResponseCompression.GZIP);
        }
        listener = Objects.requireNonNull(handler.startCall(this, headers));
    }

    private void deliver(@Nullable ReceivedMessage<Q> request) {
        if (request == null) {
            return;
        }
        Q message;
        try {
            message = request.parse();
        } catch (RegistryException | StatusRuntimeException e) {
            abort(GrpcErrors.toGrpc((Throwable) e));
            return;
        }
        requestDelivered = true;
        listener().onMessage(message);
        if (!method.getType().clientSendsOneMessage()) {
            memoryClaim.subtract(parsedBytes);
            parsedBytes = 0;
        }
        request.onDelivered();
    }

    private void notifyEnd() {
        ServerCall.Listener<Q> currentListener = listener;
        listener = null;
        memoryClaim.close();
        if (currentListener != null && isCancelled()) {
            currentListener.onCancel();
        } else if (currentListener != null) {
            currentListener.onComplete();
        }
    }

    private ServerCall.Listener<Q> listener() {
        return Objects.requireNonNull(listener);
    }

    private void onListenerFailure(Throwable failure) {
        // A service that continues after a cancellation gets an exception from its stub, which is routine.
        if (context.isCancelled() && failure instanceof StatusRuntimeException) {
            LOG.debug("{} failed after the call was cancelled", method.getFullMethodName(), failure);
        } else {
            logUnexpectedFailure(failure);
        }
        abort(unexpectedError(failure));
    }

    private static boolean isFatal(@Nullable Throwable failure) {
        return failure instanceof VirtualMachineError && !(failure instanceof StackOverflowError);
    }

    private static void throwIfFatal(@Nullable Throwable failure) {
        if (failure instanceof Error error && isFatal(error)) {
            throw error;
        }
    }
}
