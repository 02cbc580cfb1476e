package io.omnirelay.transport.client.session;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ErrorDetail.Applied;
import io.omnirelay.session.v1.SessionAnswer;
import io.omnirelay.session.v1.SessionCall;
import io.omnirelay.session.v1.SessionFrame;
import io.omnirelay.session.v1.SessionServiceGrpc;
import io.omnirelay.session.v1.SessionSettings;
import io.omnirelay.transport.GrpcErrors;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The client side of one session: a bidirectional gRPC stream that multiplexes many unary calls. Whenever the stream is
 * ready, the queued calls are batched into one message (a frame), by whichever thread finds that no other is writing.
 * Responses are matched to calls by id, and a timer enforces deadlines and closes an idle session.
 *
 * <p>A retired session accepts no new calls, and ends once its sent calls have completed. Its unsent calls fall back to
 * ordinary gRPC calls. If the stream closes early, the sent calls fail with an unknown outcome, unless the server has
 * reported that it did not read their frame. Thread-safe.
 */
final class ClientSession extends ClientCall.Listener<SessionFrame> {
    /** The timeout of a call without a deadline. It can be added to a nano time without overflow. */
    static final long NEVER_NANOS = TimeUnit.DAYS.toNanos(365);

    /** Frames are requested several at a time, because each request costs a task on the event loop. */
    private static final int FRAMES_AHEAD = 8;

    /**
     * With this on-ready threshold, the stream is ready only when nothing is buffered, so calls made during a write are
     * batched.
     */
    private static final int READY_BYTES = 1;

    private static final long DEADLINE_CHECK_DELAY_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(10);

    private final SessionChannel channel;
    private final SessionOptions options;
    private final ClientCall<SessionFrame, SessionFrame> stream;

    private final Deque<MultiplexedCall<?, ?>> queuedCalls = new ArrayDeque<>();
    private final Map<Long, MultiplexedCall<?, ?>> sentCalls = new HashMap<>();
    private final List<Long> cancelledCallIds = new ArrayList<>();
    private @Nullable SessionSettings settings;
    private Metadata streamHeaders = new Metadata();
    private volatile boolean open;
    /** Whether the session has stopped accepting calls. */
    private boolean retired;

    private boolean ended;
    private boolean halfClosed;
    private boolean writing;
    private long lastId;
    private long framesSent;
    /** The number of frames that the server reports having read when it ends the session. */
    private long framesRead = Long.MAX_VALUE;

    private long deadlineCheckNanos;
    private @Nullable Future<?> deadlineCheck;
    /** Frames received since more were last requested. Used only by the stream's callbacks. */
    private int framesReceived;

    private long lastUsedNanos = System.nanoTime();

    ClientSession(SessionChannel channel) {
        this.channel = channel;
        this.options = channel.options();
        this.stream = channel.plain()
                .newCall(SessionServiceGrpc.getOpenMethod(), CallOptions.DEFAULT.withOnReadyThreshold(READY_BYTES));
    }

    void start(Metadata headers) {
        stream.start(this, headers);
        stream.request(FRAMES_AHEAD);
        stream.sendMessage(SessionFrame.newBuilder()
                .setSettings(SessionSettings.newBuilder().setFrameBytesMax(options.answerBytesMax()))
                .build());
        synchronized (this) {
            // The settings frame counts as the first.
            framesSent = 1;
            scheduleDeadlineCheck(System.nanoTime() + options.idle().toNanos());
        }
    }

    /** Returns true if the server has accepted the session and it still accepts calls. */
    boolean isOpen() {
        return open;
    }

    Attributes attributes() {
        return stream.getAttributes();
    }

    /** Queues the call. Returns false if the session is retired or the call is too large. */
    boolean submit(MultiplexedCall<?, ?> call) {
        synchronized (this) {
            if (retired || (settings != null && call.payloadBytes() > frameBytesMax(settings))) {
                return false;
            }
            queuedCalls.add(call);
            long now = System.nanoTime();
            lastUsedNanos = now;
            scheduleDeadlineCheck(call.deadlineNanos(now));
        }
        // On a thread that is delivering responses, the write is postponed so that it can batch more calls.
        if (!DeferredWrites.defer(this)) {
            write();
        }
        return true;
    }

    /** Removes a cancelled call, and notifies the server if it was already sent. */
    void cancel(MultiplexedCall<?, ?> call) {
        synchronized (this) {
            if (!queuedCalls.remove(call) && sentCalls.remove(call.id, call)) {
                cancelledCallIds.add(call.id);
            }
        }
        write();
    }

    // --- Writing ---

    /** Sends the queued calls and cancellations for as long as the stream is ready. */
    void write() {
        while (true) {
            SessionFrame frame;
            synchronized (this) {
                if (writing || settings == null || halfClosed || ended || !hasWork() || !stream.isReady()) {
                    return;
                }
                writing = true;
                frame = nextFrame();
            }
            try {
                stream.sendMessage(frame);
            } catch (IllegalStateException e) {
                // The stream was closed meanwhile; onClose fails the calls.
                stream.cancel("failed to write to the session's stream", e);
            } finally {
                synchronized (this) {
                    writing = false;
                }
            }
            endIfRetired();
        }
    }

    private boolean hasWork() {
        return !cancelledCallIds.isEmpty() || (!queuedCalls.isEmpty() && sentCalls.size() < callsMax());
    }

    private int callsMax() {
        return minLimit(options.callsInFlightMax(), settings == null ? 0 : settings.getCallsMax());
    }

    /** Uses at most half of the server's frame limit, to leave room for headers and other overhead. */
    private int frameBytesMax(SessionSettings serverSettings) {
        return minLimit(options.frameBytesMax(), serverSettings.getFrameBytesMax() / 2);
    }

    /** Returns the smaller limit; the server's is 0 if it has announced none. */
    private static int minLimit(int clientLimit, int serverLimit) {
        return serverLimit <= 0 ? clientLimit : Math.min(clientLimit, serverLimit);
    }

    private SessionFrame nextFrame() {
        SessionFrame.Builder frame = SessionFrame.newBuilder().addAllCancels(cancelledCallIds);
        cancelledCallIds.clear();
        framesSent++;
        int callLimit = minLimit(options.frameCallsMax(), settings == null ? 0 : settings.getFrameCallsMax());
        int byteLimit = settings == null ? options.frameBytesMax() : frameBytesMax(settings);
        int bytes = 0;
        while (!queuedCalls.isEmpty() && frame.getCallsCount() < callLimit && sentCalls.size() < callsMax()) {
            MultiplexedCall<?, ?> call = queuedCalls.getFirst();
            if (frame.getCallsCount() == 0) {
                // All calls in a frame share its headers, so a call with different ones must wait for the next frame.
                frame.addAllHeaders(call.headers());
            } else if (bytes + call.payloadBytes() > byteLimit
                    || !frame.getHeadersList().equals(call.headers())) {
                break;
            }
            queuedCalls.removeFirst();
            call.id = ++lastId;
            call.frameNumber = framesSent;
            SessionCall encodedCall = call.encode().build();
            bytes += encodedCall.getSerializedSize();
            frame.addCalls(encodedCall);
            sentCalls.put(call.id, call);
        }
        return frame.build();
    }

    // --- Stream callbacks ---

    @Override
    public void onHeaders(Metadata headers) {
        streamHeaders = headers;
    }

    @Override
    public void onReady() {
        write();
    }

    @Override
    public void onMessage(SessionFrame frame) {
        if (frame.hasSettings()) {
            onServerSettings(frame.getSettings());
        }
        if (frame.getDraining()) {
            retire();
        }
        if (frame.hasEnd()) {
            synchronized (this) {
                framesRead = frame.getEnd().getFramesRead();
            }
            retire();
        }
        if (frame.getAnswersCount() > 0) {
            DeferredWrites.runWithDeferredWrites(() -> deliverResponses(frame.getAnswersList()));
        }
        if (++framesReceived == FRAMES_AHEAD / 2) {
            framesReceived = 0;
            stream.request(FRAMES_AHEAD / 2);
        }
        write();
        endIfRetired();
    }

    private void onServerSettings(SessionSettings serverSettings) {
        List<MultiplexedCall<?, ?>> oversizedCalls = new ArrayList<>();
        synchronized (this) {
            settings = serverSettings;
            open = !retired;
            int byteLimit = frameBytesMax(serverSettings);
            // Moves the calls that exceed the server's limit to oversizedCalls.
            queuedCalls.removeIf(call -> call.payloadBytes() > byteLimit && oversizedCalls.add(call));
        }
        channel.onSessionOpened();
        oversizedCalls.forEach(MultiplexedCall::sendAsOrdinaryCall);
    }

    private void deliverResponses(List<SessionAnswer> answers) {
        for (SessionAnswer answer : answers) {
            MultiplexedCall<?, ?> call;
            synchronized (this) {
                call = sentCalls.remove(answer.getId());
                lastUsedNanos = System.nanoTime();
            }
            if (call != null) {
                call.onResponse(answer, streamHeaders);
            }
        }
    }

    /** Stops accepting calls. Queued ones fall back to ordinary calls; sent ones still get their responses. */
    void retire() {
        List<MultiplexedCall<?, ?>> remainingCalls;
        synchronized (this) {
            retired = true;
            open = false;
            remainingCalls = List.copyOf(queuedCalls);
            queuedCalls.clear();
        }
        channel.onSessionRetired(this);
        remainingCalls.forEach(MultiplexedCall::sendAsOrdinaryCall);
        endIfRetired();
    }

    private void endIfRetired() {
        synchronized (this) {
            if (!retired || halfClosed || writing || !sentCalls.isEmpty() || ended) {
                return;
            }
            halfClosed = true;
        }
        stream.halfClose();
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        boolean wasOpened;
        Collection<MultiplexedCall<?, ?>> remainingCalls;
        long framesReadByServer;
        synchronized (this) {
            wasOpened = settings != null;
            ended = true;
            cancelDeadlineCheck();
            remainingCalls = List.copyOf(sentCalls.values());
            sentCalls.clear();
            framesReadByServer = framesRead;
        }
        if (!wasOpened) {
            channel.onOpenFailed(this, status);
        }
        retire();
        for (MultiplexedCall<?, ?> call : remainingCalls) {
            // The server never read this call's frame, so the call can safely be retried.
            if (call.frameNumber > framesReadByServer) {
                StatusRuntimeException notProcessedError =
                        GrpcErrors.toGrpc(new RegistryException(RegistryException.detail(
                                        ErrorCode.NO_QUORUM,
                                        "the node stopped before it processed the call",
                                        "Retry on another node.")
                                .setApplied(Applied.APPLIED_NO)
                                .build()));
                call.end(
                        notProcessedError.getStatus(),
                        notProcessedError.getTrailers() == null ? new Metadata() : notProcessedError.getTrailers());
            } else {
                call.end(outcomeUnknown(status), new Metadata());
            }
        }
    }

    /** Maps the stream's final status to UNAVAILABLE, because the outcome of a sent call is unknown. */
    private static Status outcomeUnknown(Status status) {
        if (status.getCode() == Status.Code.UNAVAILABLE) {
            return status;
        }
        return Status.UNAVAILABLE
                .withDescription(
                        "the call's outcome is unknown, because the stream to the node ended before the response"
                                + " arrived: "
                                + status.getCode()
                                + (status.getDescription() == null ? "" : " " + status.getDescription())
                                + "; retry a mutation with the same request id")
                .withCause(status.getCause());
    }

    // --- Deadlines ---

    /** Schedules a deadline check for that time, unless one is due earlier. The caller must hold the lock. */
    private void scheduleDeadlineCheck(long atNanos) {
        if (!ended && (deadlineCheck == null || atNanos - deadlineCheckNanos < 0)) {
            cancelDeadlineCheck();
            deadlineCheckNanos = atNanos;
            long delay = Math.max(DEADLINE_CHECK_DELAY_NANOS_MIN, atNanos - System.nanoTime());
            deadlineCheck = SessionChannel.schedule(() -> checkDeadlines(atNanos), Duration.ofNanos(delay));
        }
    }

    /** A pending check would keep the timer's thread alive. The caller must hold the lock. */
    private void cancelDeadlineCheck() {
        if (deadlineCheck != null) {
            deadlineCheck.cancel(false);
            deadlineCheck = null;
        }
    }

    private void checkDeadlines(long atNanos) {
        List<MultiplexedCall<?, ?>> expiredCalls = new ArrayList<>();
        boolean idle;
        synchronized (this) {
            if (ended || atNanos != deadlineCheckNanos) {
                return;
            }
            deadlineCheck = null;
            long now = System.nanoTime();
            long nextCheckNanos = now + options.idle().toNanos();
            for (MultiplexedCall<?, ?> call : sentCalls.values()) {
                long deadline = call.deadlineNanos(now);
                if (deadline - now <= 0) {
                    expiredCalls.add(call);
                    cancelledCallIds.add(call.id);
                } else {
                    nextCheckNanos = deadline - nextCheckNanos < 0 ? deadline : nextCheckNanos;
                }
            }
            expiredCalls.forEach(call -> sentCalls.remove(call.id));
            for (MultiplexedCall<?, ?> call : List.copyOf(queuedCalls)) {
                long deadline = call.deadlineNanos(now);
                if (deadline - now <= 0) {
                    expiredCalls.add(call);
                    queuedCalls.remove(call);
                } else {
                    nextCheckNanos = deadline - nextCheckNanos < 0 ? deadline : nextCheckNanos;
                }
            }
            idle = sentCalls.isEmpty()
                    && queuedCalls.isEmpty()
                    && now - lastUsedNanos >= options.idle().toNanos();
            scheduleDeadlineCheck(nextCheckNanos);
        }
        expiredCalls.forEach(call -> call.end(
                Status.DEADLINE_EXCEEDED.withDescription("the call did not complete before its deadline"),
                new Metadata()));
        if (idle) {
            retire();
        } else {
            write();
        }
    }
}
