package io.omnirelay.transport.grpc;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.SecurityLevel;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.omnirelay.transport.grpc.wire.GrpcHeaders;
import io.omnirelay.transport.internal.call.AbstractCall;
import io.omnirelay.transport.internal.call.CallStream;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The {@code ServerCall} that services see on the server's dedicated gRPC port (as opposed to its HTTPS port). It wraps
 * grpc-java's call, which writes the response and enforces the deadline. Request messages bypass grpc-java and come
 * from {@link GrpcPortConnection}, so that this server's memory limits and timeouts apply to them.
 *
 * <p>Writes are synchronized because grpc-java's call is not thread-safe, and another thread can abort this one.
 */
final class GrpcPortCall<Q, R> extends AbstractCall<Q, R> {
    private static final boolean RESPONSE_SENT = true;
    private static final boolean RESPONSE_DROPPED = false;

    private static final Metadata.Key<String> ENCODING =
            Metadata.Key.of(GrpcHeaders.ENCODING, Metadata.ASCII_STRING_MARSHALLER);

    private final ServerCall<Q, R> delegate;
    private final Metadata requestHeaders;
    private final CallStream stream;
    private boolean messageWritten;
    private boolean statusWritten;

    private GrpcPortCall(
            ServerCall<Q, R> delegate,
            Metadata requestHeaders,
            ServerCallHandler<Q, R> handler,
            CallStream stream,
            Executor executor) {
        super(
                ServerMethodDefinition.create(delegate.getMethodDescriptor(), handler),
                stream.deriveContext(Context.current(), delegate.getMethodDescriptor())
                        .withCancellation(),
                executor,
                stream.requestMemory());
        this.delegate = delegate;
        this.requestHeaders = requestHeaders;
        this.stream = stream;
    }

    /**
     * Returns the outermost interceptor, which wraps each call in this class. It runs on the event loop, and the other
     * interceptors and the service then run on the executor.
     */
    static ServerInterceptor interceptor(Executor executor) {
        return new ServerInterceptor() {
            @Override
            public <Q, R> Listener<Q> interceptCall(
                    ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
                CallStream stream = GrpcPortConnection.startingStream(call.getAttributes());
                GrpcPortCall<Q, R> portCall = new GrpcPortCall<>(call, headers, next, stream, executor);
                stream.start(portCall, headers.get(ENCODING));
                return portCall.new DelegateListener();
            }
        };
    }

    private final class DelegateListener extends Listener<Q> {
        @Override
        public void onReady() {
            signalReady();
        }

        @Override
        public void onComplete() {
            stream.onResponseEnded(RESPONSE_SENT);
        }

        @Override
        public void onCancel() {
            stream.onResponseEnded(RESPONSE_DROPPED);
            // When a deadline passes, grpc-java only queues a reset, and keeps the unsent data until the reset is
            // written. Reset the stream directly to free that memory.
            stream.reset();
            releaseResponse();
        }
    }

    /** Closes a cancelled unary call, because grpc-java holds the response's last buffer until the call is closed. */
    private synchronized void releaseResponse() {
        if (messageWritten && getMethodDescriptor().getType().serverSendsOneMessage()) {
            writeStatus(Status.CANCELLED, new Metadata());
        }
        statusWritten = true;
    }

    @Override
    protected Metadata requestHeaders() {
        return requestHeaders;
    }

    @Override
    protected synchronized void writeHeaders(Metadata headers) {
        if (!statusWritten) {
            delegate.sendHeaders(headers);
        }
    }

    @Override
    protected synchronized void writeMessage(R message) {
        if (!statusWritten) {
            messageWritten = true;
            delegate.sendMessage(message);
        }
    }

    @Override
    protected synchronized void writeStatus(Status status, Metadata trailers) {
        if (!statusWritten) {
            statusWritten = true;
            stream.onStatusQueued();
            delegate.close(status, trailers);
        }
    }

    @Override
    protected void reset() {
        stream.reset();
    }

    @Override
    public boolean isReady() {
        return !isClosed() && delegate.isReady();
    }

    @Override
    public void setOnReadyThreshold(int numBytes) {
        delegate.setOnReadyThreshold(numBytes);
    }

    @Override
    public void setCompression(String compressor) {
        delegate.setCompression(compressor);
    }

    @Override
    public void setMessageCompression(boolean enabled) {
        delegate.setMessageCompression(enabled);
    }

    @Override
    public Attributes getAttributes() {
        return delegate.getAttributes();
    }

    @Override
    public @Nullable String getAuthority() {
        return delegate.getAuthority();
    }

    @Override
    public SecurityLevel getSecurityLevel() {
        return delegate.getSecurityLevel();
    }
}
