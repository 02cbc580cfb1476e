package io.omnirelay.transport.client.http3;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Codec;
import io.grpc.Compressor;
import io.grpc.CompressorRegistry;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Deadline;
import io.grpc.Decompressor;
import io.grpc.DecompressorRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.meshkit.api.internal.Quantities;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http3.DefaultHttp3Headers;
import io.netty.handler.codec.http3.Http3Headers;
import io.omnirelay.transport.grpc.wire.GrpcHeaders;
import io.omnirelay.transport.grpc.wire.GrpcTimeout;
import io.omnirelay.transport.grpc.wire.LoopQueue;
import io.omnirelay.transport.grpc.wire.MessageReader;
import io.omnirelay.transport.grpc.wire.MessageWriter;
import io.omnirelay.transport.internal.ResponseProgress;
import io.omnirelay.transport.internal.SerialExecutor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC {@link ClientCall} over HTTP/3. It frames the messages, enforces the deadline and flow control, and retries on
 * a new stream if the server rejects the request without processing it.
 *
 * <p>For that retry, up to {@value #REPLAY_BYTES_MAX} bytes of requests are buffered until the response begins.
 * Responses are read ahead by at most {@value #READ_AHEAD_BYTES} bytes and one message. The listener's methods run one
 * at a time on the call's executor, in the caller's context. Mutable fields that are not volatile or atomic are
 * confined to the event loop.
 */
final class Http3ClientCall<Q, R> extends ClientCall<Q, R> {
    private static final int REPLAY_BYTES_MAX = 64 << 10;
    private static final int READ_AHEAD_BYTES = 64 << 10;
    private static final int READY_BYTES_DEFAULT = 32 << 10;
    private static final int REFUSALS_MAX = 5;

    private final ConnectionManager connectionManager;
    private final ChannelSettings settings;
    private final MethodDescriptor<Q, R> method;
    private final CallOptions options;
    private final LongConsumer progress;
    private final Context context = Context.current();
    private final Context.CancellationListener contextCancelled = this::contextCancelled;
    private final SerialExecutor callbackExecutor;
    private final LoopQueue loopQueue;
    private final MessageReader reader;
    private final AtomicBoolean cancelled = new AtomicBoolean();
    private final AtomicLong pendingBytes = new AtomicLong();
    private final AtomicBoolean onReadyNeeded = new AtomicBoolean(true);
    private final int readyThresholdBytes;
    private final @Nullable Compressor compressor;
    private final @Nullable Deadline deadline;

    /** Set once by {@link #start}, before any callback. */
    private @Nullable Listener<R> listener;

    private volatile @Nullable ClientStream stream;
    private volatile boolean done;
    private volatile Attributes attributes = Attributes.EMPTY;
    private volatile boolean compressMessages = true;

    private Metadata headers = new Metadata();
    /** The request frames to resend on a retry, or null once a retry is impossible. */
    private @Nullable List<byte[]> replayBuffer = new ArrayList<>();

    private long replayBytes;
    /** The number of frames in {@code replayBuffer} that have already been written to a stream. */
    private int framesWritten;

    private boolean halfClosed;
    private int refusals;
    private long requestedMessages;
    private @Nullable Decompressor decompressor;
    private @Nullable Status finalStatus;
    private Metadata finalTrailers = new Metadata();
    private @Nullable ScheduledFuture<?> deadlineTimer;

    Http3ClientCall(
            ConnectionManager connectionManager,
            ChannelSettings settings,
            MethodDescriptor<Q, R> method,
            CallOptions options) {
        this.connectionManager = connectionManager;
        this.settings = settings;
        this.method = method;
        this.options = options;
        Executor executor = options.getExecutor();
        this.callbackExecutor = new SerialExecutor(executor == null ? settings.executor() : executor);
        this.loopQueue = new LoopQueue(connectionManager.loop(), this::flush);
        Integer thresholdOption = options.getOnReadyThreshold();
        this.readyThresholdBytes = thresholdOption == null ? READY_BYTES_DEFAULT : thresholdOption;
        Integer maxSizeOption = options.getMaxInboundMessageSize();
        this.reader = new MessageReader(maxSizeOption == null ? settings.messageBytesMax() : maxSizeOption);
        this.compressor = compressor(options.getCompressor());
        this.progress = ResponseProgress.listener(options);
        Deadline contextDeadline = context.getDeadline();
        // The call's own deadline and the context's both apply, so use the earlier one.
        Deadline callDeadline = options.getDeadline();
        this.deadline = callDeadline == null
                ? contextDeadline
                : contextDeadline == null ? callDeadline : callDeadline.minimum(contextDeadline);
    }

    private static @Nullable Compressor compressor(@Nullable String name) {
        if (name == null) {
            return null;
        }
        Compressor codec = CompressorRegistry.getDefaultInstance().lookupCompressor(name);
        if (codec == null) {
            throw new IllegalArgumentException("no compressor is registered for the encoding " + name);
        }
        return codec == Codec.Identity.NONE ? null : codec;
    }

    // --- Called by the application, on any thread ---

    @Override
    public void start(Listener<R> responseListener, Metadata metadata) {
        if (listener != null) {
            throw new IllegalStateException("the call has already been started");
        }
        listener = responseListener;
        Metadata requestHeaders = new Metadata();
        requestHeaders.merge(metadata);
        headers = requestHeaders;
        context.addListener(contextCancelled, Runnable::run);
        if (options.getCredentials() == null) {
            loopQueue.add(this::submit);
        } else {
            CallCredentialsFetcher.fetchMetadata(
                    options.getCredentials(),
                    method,
                    settings,
                    callbackExecutor,
                    credentialHeaders -> {
                        requestHeaders.merge(credentialHeaders);
                        loopQueue.add(this::submit);
                    },
                    status -> loopQueue.add(() -> fail(status)));
        }
    }

    private void contextCancelled(Context cancelledContext) {
        Status status = Contexts.statusFromCancelled(cancelledContext);
        cancelled.set(true);
        loopQueue.add(() -> fail(status == null ? Status.CANCELLED : status));
    }

    @Override
    public void request(int numMessages) {
        if (numMessages < 0) {
            throw new IllegalArgumentException("numMessages must not be negative, but is " + numMessages);
        }
        loopQueue.add(() -> {
            requestedMessages += numMessages;
            deliver();
            resumeReading();
        });
    }

    @Override
    public void cancel(@Nullable String message, @Nullable Throwable cause) {
        Status status = Status.CANCELLED.withCause(cause);
        cancelled.set(true);
        loopQueue.add(() -> fail(
                message == null && cause == null
                        ? status.withDescription("the client cancelled the call")
                        : message == null ? status : status.withDescription(message)));
    }

    @Override
    public void halfClose() {
        loopQueue.add(() -> {
            halfClosed = true;
            ClientStream currentStream = stream;
            if (currentStream != null && !done) {
                currentStream.writeEnd();
            }
        });
    }

    @Override
    public void sendMessage(Q message) {
        if (cancelled.get() || done) {
            return;
        }
        byte[] frame;
        try {
            frame = MessageWriter.frame(method.streamRequest(message), compressMessages ? compressor : null);
        } catch (StatusRuntimeException e) {
            cancel("failed to encode the request message", e);
            return;
        }
        if (pendingBytes.addAndGet(frame.length) >= readyThresholdBytes) {
            onReadyNeeded.set(true);
        }
        loopQueue.add(() -> send(frame));
    }

    @Override
    public boolean isReady() {
        ClientStream currentStream = stream;
        return !done && currentStream != null && currentStream.isWritable() && pendingBytes.get() < readyThresholdBytes;
    }

    @Override
    public void setMessageCompression(boolean enabled) {
        compressMessages = enabled;
    }

    /** Returns the connection's attributes, including {@code NegotiatedTransport.KEY}; empty until connected. */
    @Override
    public Attributes getAttributes() {
        return attributes;
    }

    // --- Called on the event loop ---

    boolean waitsForReady() {
        return options.isWaitForReady();
    }

    private void submit() {
        if (done) {
            return;
        }
        // After a shutdown the call fails at once, and the event loop may have ended.
        if (deadline != null && !connectionManager.isShutdown()) {
            long remainingNanos = deadline.timeRemaining(TimeUnit.NANOSECONDS);
            if (remainingNanos <= 0) {
                fail(Status.DEADLINE_EXCEEDED.withDescription(
                        "the call was not sent, because its deadline had passed"));
                return;
            }
            deadlineTimer = connectionManager
                    .loop()
                    .eventLoop()
                    .schedule(
                            () -> fail(Status.DEADLINE_EXCEEDED.withDescription(
                                    "the call did not complete within its deadline of "
                                            + Quantities.format(
                                                    Duration.ofMillis(TimeUnit.NANOSECONDS.toMillis(remainingNanos))))),
                            remainingNanos,
                            TimeUnit.NANOSECONDS);
        }
        connectionManager.submit(this);
    }

    ClientStream newStream(Connection connection) {
        return new ClientStream(this, connection);
    }

    /** Writes the headers and all buffered messages to the newly opened stream. */
    void onStreamOpened(ClientStream openedStream) {
        if (done) {
            openedStream.cancel();
            return;
        }
        attributes = openedStream.attributes();
        openedStream.writeHeaders(requestHeaders());
        if (replayBuffer != null) {
            for (int i = 0; i < replayBuffer.size(); i++) {
                write(openedStream, replayBuffer.get(i), i >= framesWritten);
            }
            framesWritten = replayBuffer.size();
        }
        stream = openedStream;
        dropReplayIfTooLarge();
        if (halfClosed) {
            openedStream.writeEnd();
        }
        openedStream.flush();
        openedStream.read();
        notifyReady();
    }

    private void write(ClientStream targetStream, byte[] frame, boolean firstTime) {
        targetStream.writeMessage(frame, () -> {
            if (firstTime) {
                pendingBytes.addAndGet(-frame.length);
                notifyReady();
            }
        });
    }

    private Http3Headers requestHeaders() {
        Http3Headers requestHeaders = new DefaultHttp3Headers()
                .method("POST")
                .scheme("https")
                .authority(options.getAuthority() == null ? settings.authority() : options.getAuthority())
                .path("/" + method.getFullMethodName());
        requestHeaders.add("te", "trailers");
        requestHeaders.add("content-type", GrpcHeaders.CONTENT_TYPE);
        requestHeaders.add("user-agent", settings.userAgent());
        requestHeaders.add(GrpcHeaders.ACCEPT_ENCODING, "gzip");
        if (compressor != null) {
            requestHeaders.add(GrpcHeaders.ENCODING, compressor.getMessageEncoding());
        }
        if (deadline != null) {
            requestHeaders.add(GrpcHeaders.TIMEOUT, GrpcTimeout.format(deadline.timeRemaining(TimeUnit.NANOSECONDS)));
        }
        GrpcHeaders.write(headers, requestHeaders::add);
        return requestHeaders;
    }

    private void send(byte[] frame) {
        if (done) {
            pendingBytes.addAndGet(-frame.length);
            return;
        }
        if (replayBuffer != null) {
            replayBuffer.add(frame);
            replayBytes += frame.length;
        }
        ClientStream currentStream = stream;
        if (currentStream != null) {
            framesWritten++;
            dropReplayIfTooLarge();
            write(currentStream, frame, true);
        }
    }

    private void dropReplayIfTooLarge() {
        if (replayBytes > REPLAY_BYTES_MAX) {
            replayBuffer = null;
        }
    }

    private void flush() {
        ClientStream currentStream = stream;
        if (currentStream != null && !done) {
            currentStream.flush();
        }
    }

    /** Retries the call if possible, after the server has rejected it without processing it. */
    void onRefused(ClientStream refusedStream) {
        if (done) {
            return;
        }
        stream = null;
        onReadyNeeded.set(true);
        if (replayBuffer == null || ++refusals > REFUSALS_MAX) {
            fail(Status.UNAVAILABLE.withDescription(
                    "the server rejected the request without processing it, and may be shutting down; retry on"
                            + " another node"));
        } else {
            connectionManager.resubmit(this);
        }
    }

    void onHeaders(Metadata metadata, @Nullable String encoding) {
        progress.accept(ResponseProgress.HEADER_BYTES);
        if (encoding != null) {
            Decompressor codec = DecompressorRegistry.getDefaultInstance().lookupDecompressor(encoding);
            if (codec == null) {
                throw Status.INTERNAL
                        .withDescription("the response is compressed with " + encoding
                                + ", which this client does not support; check any proxy in between")
                        .asRuntimeException();
            }
            decompressor = codec == Codec.Identity.NONE ? null : codec;
        }
        // The response has begun, so the request will not be retried.
        replayBuffer = null;
        runCallback(() -> listener().onHeaders(metadata));
    }

    void onData(ByteBuf bytes) {
        progress.accept(bytes.readableBytes());
        if (!done) {
            reader.add(bytes);
            deliver();
        }
    }

    /** Records the server's final status, which is delivered after the buffered messages. */
    void onTrailers(Status status, Metadata trailers) {
        progress.accept(ResponseProgress.HEADER_BYTES);
        replayBuffer = null;
        finalStatus = reader.isPartial() && status.isOk()
                ? Status.INTERNAL.withDescription("the response ended in the middle of a message")
                : status;
        finalTrailers = trailers;
        deliver();
    }

    boolean shouldReadMore() {
        return reader.wantsMore(READ_AHEAD_BYTES);
    }

    private void resumeReading() {
        ClientStream currentStream = stream;
        if (currentStream != null && !done && shouldReadMore()) {
            currentStream.read();
        }
    }

    private void deliver() {
        while (!done && requestedMessages > 0 && reader.hasNext()) {
            requestedMessages--;
            MessageReader.Frame frame = reader.next();
            if (frame != null) {
                runCallback(() -> deliverMessage(frame));
            }
        }
        Status status = finalStatus;
        if (status != null && !reader.hasNext()) {
            finish(status, finalTrailers);
        }
    }

    private void deliverMessage(MessageReader.Frame frame) {
        if (cancelled.get()) {
            return;
        }
        listener().onMessage(method.parseResponse(reader.open(frame, decompressor)));
    }

    void writabilityChanged(ClientStream changedStream) {
        if (!changedStream.isWritable()) {
            onReadyNeeded.set(true);
        }
        notifyReady();
    }

    private void notifyReady() {
        if (isReady() && onReadyNeeded.getAndSet(false)) {
            if (isReady()) {
                runCallback(() -> listener().onReady());
            } else {
                onReadyNeeded.set(true);
            }
        }
    }

    /** Closes the call immediately with the status, and resets its stream. */
    void fail(Status status) {
        ClientStream currentStream = stream;
        boolean wasOpen = !done;
        finish(status, new Metadata());
        if (wasOpen && currentStream != null) {
            currentStream.cancel();
        }
    }

    private void finish(Status status, Metadata trailers) {
        if (done) {
            return;
        }
        done = true;
        replayBuffer = null;
        if (deadlineTimer != null) {
            deadlineTimer.cancel(false);
        }
        context.removeListener(contextCancelled);
        connectionManager.remove(this);
        Listener<R> responseListener = listener;
        if (responseListener != null) {
            callbackExecutor.execute(() -> context.run(() -> responseListener.onClose(status, trailers)));
        }
    }

    private Listener<R> listener() {
        return listener == null ? new Listener<R>() {} : listener;
    }

    /** Runs a listener callback on the executor, and fails the call if it throws. */
    private void runCallback(Runnable task) {
        callbackExecutor.execute(() -> {
            try {
                context.run(task);
            } catch (StatusRuntimeException e) {
                loopQueue.add(() -> fail(e.getStatus()));
            } catch (RuntimeException e) {
                loopQueue.add(() -> fail(Status.CANCELLED
                        .withDescription(
                                "the call was cancelled because the client's response callback threw an exception; see"
                                        + " the cause, and fix the callback")
                        .withCause(e)));
            }
        });
    }
}
