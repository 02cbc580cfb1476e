package io.omnirelay.transport.grpc.bridge;

import io.grpc.Attributes;
import io.grpc.Codec;
import io.grpc.Compressor;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.SecurityLevel;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.omnirelay.transport.NegotiatedTransport;
import io.omnirelay.transport.grpc.wire.GrpcHeaders;
import io.omnirelay.transport.grpc.wire.GrpcStatus;
import io.omnirelay.transport.grpc.wire.MessageWriter;
import io.omnirelay.transport.internal.ResponseCompression;
import io.omnirelay.transport.internal.call.AbstractCall;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The {@code ServerCall} that services see for a gRPC call on the HTTPS port, which is served without grpc-java's
 * transport. It encodes response headers, messages and trailers on the service's thread, queues them for the
 * {@link GrpcStream} to write on the event loop, and reports readiness for flow control.
 */
final class BridgeCall<Q, R> extends AbstractCall<Q, R> {
    /** The unwritten bytes at which {@link #isReady} turns false; the same default as in grpc-java. */
    private static final int READY_BYTES_DEFAULT = 32 << 10;

    private static final String GZIP = "gzip";

    private final GrpcStream stream;
    private final HttpHeaders requestHeaders;
    private final Attributes attributes;
    private final AtomicLong pendingBytes = new AtomicLong();
    private final AtomicBoolean onReadyNeeded = new AtomicBoolean();
    private volatile int readyThresholdBytes = READY_BYTES_DEFAULT;

    // These three fields are accessed only from the service's thread.
    private @Nullable Compressor compressor;
    private boolean compressMessages = true;
    private boolean headersSent;

    BridgeCall(
            GrpcStream stream,
            ServerMethodDefinition<Q, R> method,
            HttpHeaders requestHeaders,
            Context.CancellableContext context,
            Executor executor) {
        super(method, context, executor, stream.input().requestMemory());
        this.stream = stream;
        this.requestHeaders = requestHeaders;
        this.attributes = stream.connection().callAttributes(stream.input().client(), stream.negotiated());
    }

    @Override
    protected Metadata requestHeaders() {
        return GrpcHeaders.read(requestHeaders);
    }

    @Override
    protected void writeHeaders(Metadata metadata) {
        headersSent = true;
        HttpHeaders headers = DefaultHttpHeadersFactory.headersFactory().newHeaders();
        headers.set("content-type", GrpcHeaders.CONTENT_TYPE);
        if (compressor != null && !clientAcceptsEncoding(compressor.getMessageEncoding())) {
            compressor = null;
        }
        if (compressor != null) {
            headers.set(GrpcHeaders.ENCODING, compressor.getMessageEncoding());
        }
        headers.set(GrpcHeaders.ACCEPT_ENCODING, GZIP);
        GrpcHeaders.write(metadata, headers::add);
        headers.set(NegotiatedTransport.HEADER, stream.negotiated().toString());
        stream.runOnEventLoop(() -> stream.writeHeaders(headers));
    }

    private boolean clientAcceptsEncoding(String encoding) {
        return requestHeaders.getAll(GrpcHeaders.ACCEPT_ENCODING).stream()
                .flatMap(value -> List.of(value.split(",")).stream())
                .anyMatch(value -> value.strip().equals(encoding));
    }

    @Override
    protected void writeMessage(R message) {
        byte[] frame = MessageWriter.frame(
                getMethodDescriptor().streamResponse(message), compressMessages ? compressor : null);
        if (pendingBytes.addAndGet(frame.length) >= readyThresholdBytes) {
            onReadyNeeded.set(true);
        }
        stream.runOnEventLoop(() -> stream.writeMessage(frame, () -> {
            pendingBytes.addAndGet(-frame.length);
            notifyReady();
        }));
    }

    @Override
    protected void reset() {
        stream.input().reset();
    }

    @Override
    protected void writeStatus(Status status, Metadata metadata) {
        HttpHeaders trailers = DefaultHttpHeadersFactory.headersFactory().newHeaders();
        GrpcHeaders.write(metadata, trailers::add);
        putStatus(trailers, status);
        stream.runOnEventLoop(() -> stream.writeEnd(HttpResponseStatus.OK, trailers, status));
    }

    static void putStatus(HttpHeaders headers, Status status) {
        headers.set(GrpcHeaders.STATUS, status.getCode().value());
        if (status.getDescription() != null) {
            headers.set(GrpcHeaders.MESSAGE, GrpcStatus.encode(status.getDescription()));
        }
    }

    @Override
    public boolean isReady() {
        return !isClosed() && stream.isWritable() && pendingBytes.get() < readyThresholdBytes;
    }

    @Override
    public void setOnReadyThreshold(int numBytes) {
        if (numBytes <= 0) {
            throw new IllegalArgumentException("numBytes must be positive: " + numBytes);
        }
        readyThresholdBytes = numBytes;
    }

    /** Notifies the service if the call has become ready to send. Called on the event loop. */
    void writabilityChanged() {
        if (!stream.isWritable()) {
            onReadyNeeded.set(true);
        }
        notifyReady();
    }

    private void notifyReady() {
        // Checks again after clearing the flag: a concurrent write may have made the call unready, and its request for
        // a notification must not be lost.
        if (isReady() && onReadyNeeded.getAndSet(false)) {
            if (isReady()) {
                signalReady();
            } else {
                onReadyNeeded.set(true);
            }
        }
    }

    @Override
    public void setCompression(String name) {
        if (headersSent) {
            throw new IllegalStateException("compression cannot be set after sendHeaders has been called");
        }
        Compressor namedCompressor = ResponseCompression.COMPRESSORS.lookupCompressor(name);
        if (namedCompressor == null) {
            throw new IllegalArgumentException("no compressor is registered for the encoding " + name);
        }
        compressor = namedCompressor == Codec.Identity.NONE ? null : namedCompressor;
    }

    @Override
    public void setMessageCompression(boolean enabled) {
        compressMessages = enabled;
    }

    @Override
    public Attributes getAttributes() {
        return attributes;
    }

    @Override
    public @Nullable String getAuthority() {
        return requestHeaders.get("host");
    }

    @Override
    public SecurityLevel getSecurityLevel() {
        return stream.connection().session() == null ? SecurityLevel.NONE : SecurityLevel.PRIVACY_AND_INTEGRITY;
    }
}
