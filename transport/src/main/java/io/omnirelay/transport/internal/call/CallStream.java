package io.omnirelay.transport.internal.call;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Codec;
import io.grpc.Context;
import io.grpc.Decompressor;
import io.grpc.DecompressorRegistry;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.internal.Quantities;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.omnirelay.transport.GrpcErrors;
import io.omnirelay.transport.TransportLimits;
import io.omnirelay.transport.grpc.wire.MessageReader;
import io.omnirelay.transport.internal.call.SharedPool.Claim;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The server's request side of one gRPC stream, on the gRPC port or the HTTPS port. It splits the incoming bytes into
 * messages for the {@link AbstractCall}, applies backpressure, and ends the stream if the client stops sending or
 * reading.
 *
 * <p>The stream reserves memory for itself and for its messages through two {@link Claim}s on server-wide pools. When a
 * pool is nearly full, the stream can be evicted, which fails its call. Streams that are marked as waiting for their
 * client are evicted first. Methods must be called on the event loop unless noted.
 */
public final class CallStream {
    /** Gives a bidirectional service, such as the one for multiplexed sessions, access to its own stream. */
    public static final Context.Key<CallStream> CURRENT = Context.key("stream");

    private static final String NO_STREAM_MEMORY =
            "the node has no memory for more streams, and this connection is among those that use the most";

    /** Reading pauses while this many bytes of messages wait for the service. */
    private static final int READ_AHEAD_BYTES = 64 << 10;

    private static final int MESSAGE_OVERHEAD_BYTES = 128;
    private static final int INFLATE_CHUNK_BYTES = 2 << 10;

    /** How long an evicted stream has to send its error status before it is reset. */
    private static final long EVICTION_GRACE_MS = 100;

    /** The stream operations that each port implements in its own way. They are called on the event loop. */
    public interface Transport {
        /** Continues reading after {@link #shouldReadMore} has returned false. */
        void resume();

        /** Returns how many bytes the lower layers may buffer while reading is paused. */
        int pausedBytes();

        /** Resets the stream, and drops what is unsent. */
        void reset();
    }

    private final Channel connection;
    private final ClientConnection client;
    private final StreamTimeouts timeouts;
    private final TransportLimits limits;
    private final Transport transport;
    private final Claim streamMemory;
    private final Claim requestMemory;
    private final AtomicLong backlogBytes = new AtomicLong();
    private final long openedNanos = System.nanoTime();

    private @Nullable MessageReader reader;
    private @Nullable AbstractCall<?, ?> call;
    private @Nullable Decompressor decompressor;
    private int partialBytes;
    private int exemptPartialBytes;
    private long receivedBytes;
    private boolean awaitingRequest;
    private boolean closed;
    private volatile boolean paused;
    private volatile boolean statusQueued;
    private volatile long statusQueuedNanos;

    /** Creates a stream on the given TCP or QUIC connection. */
    public CallStream(Channel connection, ClientPools pools, TransportLimits limits, Transport transport) {
        this.connection = connection;
        this.client = ClientConnection.of(connection, pools);
        this.timeouts = StreamTimeouts.forConnection(connection, limits);
        this.limits = limits;
        this.transport = transport;
        this.streamMemory = client.claimStream(() -> runOnEventLoop(this::onStreamEvicted));
        this.requestMemory = client.claimRequest(() -> runOnEventLoop(() -> onEvicted(AbstractCall.NO_REQUEST_MEMORY)));
    }

    /** Charges the stream's initial memory, from {@link ClientConnection#streamBytes}, and starts its timeouts. */
    public void open(long bytes) {
        timeouts.add(this);
        streamMemory.markWaitingForClient();
        requestMemory.markWaitingForClient();
        streamMemory.addOrEvict(bytes);
    }

    /** Returns the memory accounting of the stream's connection. Thread-safe. */
    public ClientConnection client() {
        return client;
    }

    public Claim requestMemory() {
        return requestMemory;
    }

    public long receivedBytes() {
        return receivedBytes;
    }

    /** Returns the parent context for the call, which includes {@link #CURRENT} for a bidirectional method. */
    public Context deriveContext(Context parent, MethodDescriptor<?, ?> method) {
        return method.getType() == MethodDescriptor.MethodType.BIDI_STREAMING
                ? parent.withValue(CURRENT, this)
                : parent;
    }

    /**
     * Starts the call, to which all further messages are passed.
     *
     * @param encoding the value of the {@code grpc-encoding} header
     */
    public void start(AbstractCall<?, ?> newCall, @Nullable String encoding) {
        call = newCall;
        reader = new MessageReader(limits.requestBodyBytesMax());
        awaitingRequest = newCall.getMethodDescriptor().getType().clientSendsOneMessage();
        if (!awaitingRequest) {
            streamMemory.clearWaitingForClient();
        }
        if (encoding != null && !encoding.equals(Codec.Identity.NONE.getMessageEncoding())) {
            decompressor = DecompressorRegistry.getDefaultInstance().lookupDecompressor(encoding);
            if (decompressor == null) {
                newCall.abort(Status.UNIMPLEMENTED
                        .withDescription("the request is compressed with " + encoding
                                + ", which the server does not support; use gzip or no compression")
                        .asRuntimeException());
            }
        }
        newCall.start();
    }

    public boolean isStarted() {
        return call != null;
    }

    /** Consumes request bytes without releasing the buffer. */
    public void read(ByteBuf bytes) {
        receivedBytes += bytes.readableBytes();
        AbstractCall<?, ?> currentCall = call;
        MessageReader messageReader = reader;
        if (currentCall == null || messageReader == null || currentCall.isClosed()) {
            reader = null;
            return;
        }
        if (!messageReader.isPartial() && backlogBytes.get() == 0) {
            requestMemory.markWaitingForClient();
        }
        try {
            messageReader.add(bytes);
        } catch (StatusRuntimeException e) {
            reader = null;
            Status status = e.getStatus();
            currentCall.abort(
                    status.getCode() == Status.Code.INTERNAL
                            ? currentCall.invalidRequestError(String.valueOf(status.getDescription()))
                            : e);
            return;
        }
        for (MessageReader.Frame frame = messageReader.next(); frame != null; frame = messageReader.next()) {
            if (!reserveMessageMemory(frame.bytes().length + MESSAGE_OVERHEAD_BYTES)) {
                return;
            }
            partialBytes = 0;
            receive(currentCall, frame);
        }
        reserveMessageMemory(messageReader.partialCapacity());
        // The first few KiB are exempt from the request pool. Count them against the stream's memory instead, because
        // many stalled requests add up.
        int exemptBytes = Math.min(partialBytes, ClientConnection.SMALL_REQUEST_BYTES);
        if (exemptBytes != exemptPartialBytes) {
            streamMemory.addOrEvict(exemptBytes - exemptPartialBytes);
            exemptPartialBytes = exemptBytes;
        }
    }

    /** Reserves memory for the arriving message up to this size. Returns false if the stream has been evicted. */
    private boolean reserveMessageMemory(int messageBytes) {
        if (messageBytes > partialBytes && !requestMemory.addOrEvict(messageBytes - partialBytes)) {
            reader = null;
            return false;
        }
        partialBytes = messageBytes;
        return true;
    }

    private <Q> void receive(AbstractCall<Q, ?> targetCall, MessageReader.Frame frame) {
        int bytes = frame.bytes().length + MESSAGE_OVERHEAD_BYTES;
        backlogBytes.addAndGet(bytes);
        targetCall.receive(new ReceivedMessage<Q>() {
            @Override
            public Q parse() {
                return targetCall.parse(
                        frame.compressed()
                                ? inflate(targetCall, frame)
                                : UnsafeByteOperations.unsafeWrap(frame.bytes()));
            }

            @Override
            public void onDelivered() {
                if (!targetCall.getMethodDescriptor().getType().clientSendsOneMessage()) {
                    requestMemory.subtract(bytes);
                    requestMemory.markWaitingForClient();
                }
                if (backlogBytes.addAndGet(-bytes) < READ_AHEAD_BYTES && paused) {
                    runOnEventLoop(CallStream.this::resume);
                }
            }
        });
    }

    /** Decompresses a message on the call's executor, reserving memory as the output grows. */
    private ByteString inflate(AbstractCall<?, ?> targetCall, MessageReader.Frame frame) {
        if (decompressor == null) {
            throw targetCall.invalidRequestError(
                    "the message is compressed, but the grpc-encoding header specifies no compression");
        }
        try (InputStream in = decompressor.decompress(new ByteArrayInputStream(frame.bytes()))) {
            ByteString.Output out = ByteString.newOutput();
            byte[] chunk = new byte[INFLATE_CHUNK_BYTES];
            for (int count = in.read(chunk); count >= 0; count = in.read(chunk)) {
                if (out.size() + count > limits.requestBodyBytesMax()) {
                    throw Status.RESOURCE_EXHAUSTED
                            .withDescription(
                                    "Decompressed gRPC message exceeds maximum size " + limits.requestBodyBytesMax())
                            .asRuntimeException();
                }
                targetCall.reserveMemory(count);
                out.write(chunk, 0, count);
            }
            return out.toByteString();
        } catch (IOException e) {
            throw targetCall.invalidRequestError("the request message cannot be decompressed: " + e.getMessage());
        }
    }

    /** Reports that the client has sent everything. */
    public void endOfRequest() {
        MessageReader messageReader = reader;
        reader = null;
        awaitingRequest = false;
        if (call == null || messageReader == null || call.isClosed()) {
            return;
        }
        streamMemory.clearWaitingForClient();
        if (messageReader.isPartial()) {
            call.abort(call.invalidRequestError("the request ends in the middle of a message"));
        } else {
            call.halfClose();
        }
    }

    /** Returns false if the transport should stop reading until {@link Transport#resume} is called. */
    public boolean shouldReadMore() {
        if (reader == null || awaitingRequest) {
            return true;
        }
        if (!paused && backlogBytes.get() >= READ_AHEAD_BYTES) {
            paused = true;
            // Check again: if the service consumed the backlog just before the flag was set, nothing would resume
            // reading.
            if (backlogBytes.get() < READ_AHEAD_BYTES) {
                paused = false;
            } else {
                requestMemory.addOrEvict(transport.pausedBytes());
            }
        }
        return !paused;
    }

    private void resume() {
        if (paused && !closed) {
            paused = false;
            requestMemory.subtract(transport.pausedBytes());
            transport.resume();
        }
    }

    /** Reports that the status is queued, which starts the write timeout. Any thread may call this. */
    public void onStatusQueued() {
        statusQueuedNanos = System.nanoTime();
        statusQueued = true;
        streamMemory.markWaitingForClient();
    }

    /** Resets the stream soon. Any thread may call this. */
    public void reset() {
        runOnEventLoop(this::resetNow);
    }

    private void resetNow() {
        if (!closed) {
            transport.reset();
        }
    }

    /** Reports that the response has been sent or dropped, and frees the partial message, if there is one. */
    public void onResponseEnded(boolean responseSent) {
        reader = null;
        AbstractCall<?, ?> endedCall = call;
        call = null;
        if (endedCall != null) {
            endedCall.onTransportEnded(responseSent);
        }
    }

    /** Reports that the stream no longer exists. */
    public void close() {
        closed = true;
        timeouts.remove(this);
        streamMemory.close();
    }

    /** Resets a paused stream when its connection closes, because Netty does not close one with unread frames. */
    void connectionClosed() {
        if (paused) {
            reset();
        }
    }

    void checkTimeouts(long nowNanos) {
        if (statusQueued) {
            if (nowNanos - statusQueuedNanos >= limits.writeTimeout().toNanos()) {
                resetNow();
            }
        } else if (call != null
                && awaitingRequest
                && nowNanos - openedNanos >= limits.bodyTimeout().toNanos()) {
            reader = null;
            call.abort(GrpcErrors.toGrpc(call.error(
                            ErrorCode.INVALID_REQUEST,
                            "the request body did not arrive within " + Quantities.format(limits.bodyTimeout()),
                            "Check for a slow network or a stalled client. A client must send the request message and"
                                    + " half-close the stream right after the headers.")
                    .build()));
        }
    }

    private void onEvicted(String message) {
        reader = null;
        if (call == null || call.isClosed()) {
            resetNow();
        } else {
            call.abort(call.overloadedError(message));
        }
        // Release the memory at once, instead of when the client has read the status.
        requestMemory.close();
    }

    private void onStreamEvicted() {
        onEvicted(NO_STREAM_MEMORY);
        connection.eventLoop().schedule(this::resetNow, EVICTION_GRACE_MS, TimeUnit.MILLISECONDS);
    }

    private void runOnEventLoop(Runnable task) {
        try {
            connection.eventLoop().execute(task);
        } catch (RejectedExecutionException e) {
            // The server has stopped, which has closed the stream.
        }
    }
}
