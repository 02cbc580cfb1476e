package io.omnirelay.transport.session;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ErrorDetail.Applied;
import io.omnirelay.session.v1.SessionAnswer;
import io.omnirelay.session.v1.SessionCall;
import io.omnirelay.session.v1.SessionEnd;
import io.omnirelay.session.v1.SessionFrame;
import io.omnirelay.session.v1.SessionHeader;
import io.omnirelay.session.v1.SessionSettings;
import io.omnirelay.transport.GrpcErrors;
import io.omnirelay.transport.TransportLimits;
import io.omnirelay.transport.http.HttpErrors;
import io.omnirelay.transport.internal.OverloadMessages;
import io.omnirelay.transport.internal.ResponseErrors;
import io.omnirelay.transport.internal.call.CallStream;
import io.omnirelay.transport.internal.call.ClientConnection;
import io.omnirelay.transport.internal.call.SharedPool.Claim;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The server side of one session: a bidirectional gRPC stream on which a client multiplexes many unary calls. It
 * unpacks each incoming message (a frame), starts its calls on the executor, and batches their responses (answers) into
 * outgoing frames.
 *
 * <p>Responses are queued until the previous frame has been written; a single writer then puts the queued responses
 * into one frame. If the client stops reading responses, the session stops reading its frames, which bounds the queue.
 * A protocol violation closes the stream and cancels its calls.
 *
 * <p>The listener's methods run one at a time; {@link #submitResponse} and {@link #drain} are thread-safe.
 */
final class ServerSession extends ServerCall.Listener<SessionFrame> {
    /** The size of the response queue at which the session stops reading frames. */
    private static final long UNSENT_BYTES_MAX = 4 << 20;

    /** The size that each header counts in addition to its name and value, as in HTTP/2. */
    private static final int HEADER_OVERHEAD_BYTES = 32;

    /** The maximum size of a frame that has more than one response. */
    private static final int BATCH_FRAME_BYTES_MAX = 256 << 10;

    /** Room for a frame's overhead besides the payload. */
    private static final int FRAME_MARGIN = 1024;

    /** Frames are requested several at a time, because each request costs a task on the event loop. */
    private static final int FRAMES_AHEAD = 8;

    /**
     * While the calls of one frame are being started, their responses are held back for batching, but only until this
     * many calls have started.
     */
    private static final int CALLS_BEFORE_FIRST_WRITE = 32;

    /** The stream is ready only when nothing is buffered, so that responses produced during a write are batched. */
    private static final int READY_THRESHOLD_BYTES = 1;

    /** The response size limit if the client announces none; the same as gRPC's default. */
    private static final int ANSWER_BYTES_MAX_DEFAULT = 4 << 20;

    private final SessionService service;
    private final ServerCall<SessionFrame, SessionFrame> stream;
    private final TransportLimits limits;
    /** The underlying transport stream, or null if it does not come from one of the server's listeners. */
    private final @Nullable CallStream callStream = CallStream.CURRENT.get();

    private final ClientConnection clientConnection =
            callStream == null ? ClientConnection.unlimited() : callStream.client();

    private final Map<Long, SessionServerCall<?, ?>> calls = new HashMap<>();
    private final ResponseQueue responseQueue;
    private @Nullable Future<?> writeTimer;
    private long lastWriteNanos = System.nanoTime();
    private long lastCallId;
    private long framesRead;
    private int answerBytesMax = ANSWER_BYTES_MAX_DEFAULT;
    /** Whether a writer is scheduled or running. */
    private boolean writing;
    /** The number of frames requested but not yet received. */
    private int framesRequested;

    private boolean draining;
    private boolean drainAnnounced;
    private boolean halfClosed;
    private boolean finished;

    ServerSession(SessionService service, ServerCall<SessionFrame, SessionFrame> stream) {
        this.service = service;
        this.stream = stream;
        this.limits = service.limits();
        // Unread responses are charged to the server's memory pool. If the pool evicts them, the stream is reset.
        this.responseQueue = new ResponseQueue(clientConnection.claimBacklog(this::reset));
    }

    void start() {
        stream.setOnReadyThreshold(READY_THRESHOLD_BYTES);
        stream.sendHeaders(new Metadata());
        stream.sendMessage(SessionFrame.newBuilder()
                .setSettings(SessionSettings.newBuilder()
                        .setCallsMax(limits.sessionCallsMax())
                        .setFrameCallsMax(limits.sessionFrameCallsMax())
                        .setFrameBytesMax(limits.requestBodyBytesMax()))
                .build());
        requestFrames();
    }

    SessionService service() {
        return service;
    }

    ServerCall<SessionFrame, SessionFrame> stream() {
        return stream;
    }

    // --- Inbound ---

    @Override
    public void onMessage(SessionFrame frame) {
        if (frame.getCallsCount() > limits.sessionFrameCallsMax()) {
            fail(Status.RESOURCE_EXHAUSTED.withDescription("the client sent more than " + limits.sessionFrameCallsMax()
                    + " calls in one session frame; send at most " + limits.sessionFrameCallsMax() + " in each frame"));
            return;
        }
        if (frame.hasSettings() && frame.getSettings().getFrameBytesMax() > 0) {
            synchronized (this) {
                answerBytesMax = frame.getSettings().getFrameBytesMax();
            }
        }
        frame.getCancelsList().forEach(this::cancel);
        // Become the writer now, so that the first response is batched with the others instead of being sent alone.
        boolean isWriter = frame.getCallsCount() > 1 && tryBecomeWriter(true);
        int acceptedCalls = 0;
        long sharedHeaderBytes = headerBytes(frame.getHeadersList());
        for (SessionCall call : frame.getCallsList()) {
            if (!acceptCall(call, frame, sharedHeaderBytes)) {
                return;
            }
            if (++acceptedCalls == CALLS_BEFORE_FIRST_WRITE && isWriter) {
                isWriter = false;
                scheduleWriter();
            }
        }
        synchronized (this) {
            framesRead++;
            framesRequested--;
        }
        requestFrames();
        if (isWriter) {
            scheduleWriter();
        } else {
            // If the calls were rejected, no other thread would write their responses.
            requestWrite();
        }
    }

    /** Requests more frames, unless enough are outstanding or the response queue is full. */
    private void requestFrames() {
        int additionalFrames;
        synchronized (this) {
            if (finished || isFull() || framesRequested > FRAMES_AHEAD / 2) {
                return;
            }
            additionalFrames = FRAMES_AHEAD - framesRequested;
            framesRequested += additionalFrames;
        }
        stream.request(additionalFrames);
    }

    private boolean isFull() {
        return responseQueue.queuedBytes() > UNSENT_BYTES_MAX || responseQueue.size() > limits.sessionCallsMax();
    }

    private void cancel(long id) {
        SessionServerCall<?, ?> call;
        synchronized (this) {
            call = calls.get(id);
        }
        if (call != null) {
            call.cancel();
        }
    }

    /** Starts or rejects one call. Returns false if the session has ended. */
    private boolean acceptCall(SessionCall call, SessionFrame frame, long sharedHeaderBytes) {
        long headerBytes = sharedHeaderBytes + headerBytes(call.getHeadersList());
        Status rejection = null;
        Metadata trailers = new Metadata();
        ServerMethodDefinition<?, ?> method = service.findMethod(call.getMethod());
        synchronized (this) {
            if (finished) {
                return false;
            }
            if (call.getId() > lastCallId) {
                lastCallId = call.getId();
            } else {
                rejection = Status.INVALID_ARGUMENT.withDescription(
                        "call ID " + call.getId() + " must be greater than the previous call ID of the session");
            }
        }
        if (rejection != null) {
            fail(rejection);
            return false;
        }
        RegistryException error = admissionError();
        if (error != null) {
            StatusRuntimeException status = GrpcErrors.toGrpc(error);
            rejection = status.getStatus();
            trailers = status.getTrailers();
        } else if (method == null) {
            rejection = Status.UNIMPLEMENTED.withDescription("Method not found: " + call.getMethod());
        } else if (method.getMethodDescriptor().getType() != MethodType.UNARY) {
            rejection = Status.UNIMPLEMENTED.withDescription(call.getMethod()
                    + " is a streaming method, but a session supports only unary methods; call it directly");
        } else if (headerBytes > limits.headerBytesMax()) {
            rejection = Status.RESOURCE_EXHAUSTED.withDescription(
                    "the request metadata exceeds " + limits.headerBytesMax() + " bytes");
        }
        if (rejection != null || method == null) {
            enqueue(SessionServerCall.buildAnswer(
                    call.getId(), rejection == null ? Status.INTERNAL : rejection, trailers));
            return true;
        }
        start(method, call, frame.getHeadersList(), headerBytes);
        return true;
    }

    private static long headerBytes(List<SessionHeader> headers) {
        return SessionMetadata.bytes(headers) + (long) HEADER_OVERHEAD_BYTES * headers.size();
    }

    /** Returns an error if the session is draining or has too many calls in flight, or else null. */
    private @Nullable RegistryException admissionError() {
        int inFlight;
        synchronized (this) {
            if (draining) {
                return new RegistryException(RegistryException.detail(
                                ErrorCode.NO_QUORUM, "the node is shutting down", "Retry on another node.")
                        .setApplied(Applied.APPLIED_NO)
                        .build());
            }
            inFlight = calls.size();
        }
        if (inFlight >= limits.sessionCallsMax()) {
            return HttpErrors.overloaded("more than " + limits.sessionCallsMax()
                    + " calls are in flight on this session (limits.session-calls-max)");
        }
        return null;
    }

    private void start(
            ServerMethodDefinition<?, ?> method,
            SessionCall request,
            List<SessionHeader> sharedHeaders,
            long headerBytes) {
        Claim memoryClaim = clientConnection.claimRequest(this::reset);
        // The request is complete and about to be processed, so protect its memory from eviction.
        memoryClaim.pin();
        // The serialized size includes unknown fields, which the headers may keep in memory.
        boolean fits = memoryClaim.tryAdd(request.getSerializedSize() + headerBytes);
        if (!fits || !service.inFlight().tryBegin(clientConnection.callsInFlight())) {
            memoryClaim.close();
            StatusRuntimeException error = GrpcErrors.toGrpc(HttpErrors.overloaded(
                    fits ? OverloadMessages.TOO_MANY_REQUESTS : OverloadMessages.NO_REQUEST_MEMORY));
            enqueue(SessionServerCall.buildAnswer(request.getId(), error.getStatus(), error.getTrailers()));
            return;
        }
        SessionServerCall<?, ?> call = new SessionServerCall<>(this, method, request, sharedHeaders, memoryClaim);
        boolean sessionFinished;
        synchronized (this) {
            calls.put(call.id(), call);
            sessionFinished = finished;
        }
        if (sessionFinished) {
            call.cancel();
        }
        call.begin(request.getPayload());
    }

    @Override
    public void onHalfClose() {
        synchronized (this) {
            halfClosed = true;
        }
        requestWrite();
    }

    @Override
    public void onReady() {
        if (tryBecomeWriter(false)) {
            writeAll();
        }
    }

    @Override
    public void onCancel() {
        onStreamClosed();
    }

    @Override
    public void onComplete() {
        onStreamClosed();
    }

    // --- Outbound ---

    /**
     * Queues a call's response. Returns true if the call must stay open until the response is written or dropped, which
     * applies to large responses so that they keep counting against their service's limits.
     */
    boolean submitResponse(SessionServerCall<?, ?> call, SessionAnswer answer) {
        boolean mustWaitForWrite;
        synchronized (this) {
            if (calls.remove(call.id()) == null) {
                return false;
            }
            service.inFlight().end(clientConnection.callsInFlight());
            SessionAnswer response = answer;
            if (answer.getPayload().size() > answerBytesMax - FRAME_MARGIN) {
                StatusRuntimeException error = GrpcErrors.toGrpc(ResponseErrors.tooLarge(
                        answer.getPayload().size(), Math.max(0, answerBytesMax - FRAME_MARGIN)));
                response = SessionServerCall.buildAnswer(answer.getId(), error.getStatus(), error.getTrailers());
            }
            mustWaitForWrite = enqueue(response, call);
        }
        requestWrite();
        return mustWaitForWrite;
    }

    private void enqueue(SessionAnswer answer) {
        enqueue(answer, null);
    }

    private synchronized boolean enqueue(SessionAnswer answer, @Nullable SessionServerCall<?, ?> call) {
        if (finished) {
            return false;
        }
        if (writeTimer == null) {
            scheduleWriteTimeoutCheck(limits.writeTimeout().toNanos());
        }
        return responseQueue.add(answer, call);
    }

    private void scheduleWriteTimeoutCheck(long nanos) {
        writeTimer = service.deadlineTimer().schedule(this::checkWriteTimeout, nanos, TimeUnit.NANOSECONDS);
    }

    /** Resets the stream if the client has not read a frame within the write timeout. */
    private synchronized void checkWriteTimeout() {
        writeTimer = null;
        if (finished || responseQueue.isEmpty()) {
            return;
        }
        long remainingNanos = limits.writeTimeout().toNanos() - (System.nanoTime() - lastWriteNanos);
        if (remainingNanos <= 0 && !stream.isReady()) {
            reset();
        } else {
            scheduleWriteTimeoutCheck(
                    remainingNanos > 0 ? remainingNanos : limits.writeTimeout().toNanos());
        }
    }

    /** Schedules a write behind the tasks already on the executor, so that their responses share the frame. */
    private void requestWrite() {
        if (tryBecomeWriter(false)) {
            scheduleWriter();
        }
    }

    /**
     * Makes the calling thread the single writer and returns true, unless there is one already.
     *
     * @param force whether to do so even if there is nothing to write yet
     */
    private synchronized boolean tryBecomeWriter(boolean force) {
        if (writing || finished || !(force || hasWork())) {
            return false;
        }
        writing = true;
        return true;
    }

    private void scheduleWriter() {
        try {
            service.executor().execute(this::writeAll);
        } catch (RejectedExecutionException e) {
            // The server has shut down, so nothing more can be written.
            cancelAll();
        }
    }

    private boolean hasWork() {
        // hasWritten() is true if responses that were already sent still hold memory or calls that must be released.
        return ((responseQueue.size() > 0 || responseQueue.hasUnsentFrames()) && stream.isReady())
                || (draining && !drainAnnounced)
                || isDone();
    }

    /** Returns true if all responses have been sent and no more calls will be accepted. */
    private boolean isDone() {
        return (halfClosed || drainAnnounced) && calls.isEmpty() && responseQueue.size() == 0;
    }

    private void writeAll() {
        while (true) {
            SessionFrame.Builder frame = SessionFrame.newBuilder();
            List<SessionServerCall<?, ?>> callsToNotify;
            boolean isLastFrame;
            synchronized (this) {
                if (finished || !hasWork()) {
                    writing = false;
                    return;
                }
                // A ready stream has written all earlier frames, so the memory and the calls of their responses can be
                // released.
                callsToNotify = stream.isReady() ? responseQueue.releaseWritten() : List.of();
                if (draining && !drainAnnounced) {
                    drainAnnounced = true;
                    frame.setDraining(true);
                }
                responseQueue.moveInto(frame, Math.min(BATCH_FRAME_BYTES_MAX, answerBytesMax));
                isLastFrame = isDone();
                if (isLastFrame) {
                    finished = true;
                    frame.setEnd(SessionEnd.newBuilder().setFramesRead(framesRead));
                }
                lastWriteNanos = System.nanoTime();
            }
            if (frame.getAnswersCount() > 0 || frame.getDraining() || isLastFrame) {
                stream.sendMessage(frame.build());
            }
            callsToNotify.forEach(SessionServerCall::onResponseReleased);
            if (isLastFrame) {
                stream.close(Status.OK, new Metadata());
                service.onSessionEnded(this);
                return;
            }
            requestFrames();
        }
    }

    // --- Shutdown ---

    /** Rejects new calls, and closes the session once those in flight have completed. */
    void drain() {
        synchronized (this) {
            draining = true;
        }
        requestWrite();
    }

    /** Closes the stream after a protocol violation by the client. */
    private void fail(Status status) {
        synchronized (this) {
            if (finished) {
                return;
            }
        }
        cancelAll();
        stream.close(status, new Metadata());
    }

    /** Resets the stream, which cancels the session asynchronously. Does not block, and calls no listener. */
    void reset() {
        if (callStream != null) {
            callStream.reset();
        }
    }

    /** Cancels all calls and drops the queued responses. */
    private void cancelAll() {
        List<SessionServerCall<?, ?>> callsToNotify;
        List<SessionServerCall<?, ?>> droppedCalls;
        synchronized (this) {
            finished = true;
            callsToNotify = List.copyOf(calls.values());
            droppedCalls = responseQueue.dropQueued();
            if (writeTimer != null) {
                writeTimer.cancel(false);
            }
        }
        service.onSessionEnded(this);
        droppedCalls.forEach(SessionServerCall::onResponseReleased);
        callsToNotify.forEach(SessionServerCall::cancel);
    }

    /** Releases the remaining calls once the stream has ended and its buffers are free. */
    private void onStreamClosed() {
        cancelAll();
        List<SessionServerCall<?, ?>> writtenCalls;
        synchronized (this) {
            writtenCalls = responseQueue.close();
        }
        writtenCalls.forEach(SessionServerCall::onResponseReleased);
    }
}
