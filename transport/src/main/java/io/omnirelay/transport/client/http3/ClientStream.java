package io.omnirelay.transport.client.http3;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http3.DefaultHttp3DataFrame;
import io.netty.handler.codec.http3.DefaultHttp3HeadersFrame;
import io.netty.handler.codec.http3.Http3DataFrame;
import io.netty.handler.codec.http3.Http3ErrorCode;
import io.netty.handler.codec.http3.Http3Exception;
import io.netty.handler.codec.http3.Http3Headers;
import io.netty.handler.codec.http3.Http3HeadersFrame;
import io.netty.handler.codec.http3.Http3RequestStreamInboundHandler;
import io.netty.handler.codec.quic.QuicException;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamResetException;
import io.omnirelay.transport.grpc.wire.GrpcHeaders;
import io.omnirelay.transport.grpc.wire.GrpcStatus;
import io.omnirelay.transport.http3.WriteCoalescer;
import org.jspecify.annotations.Nullable;

/**
 * The Netty handler for the HTTP/3 request stream of one attempt of a gRPC call. It writes the call's headers and
 * messages as HTTP/3 frames, and passes the response's headers, data and trailers, or a failure status, to the
 * {@link Http3ClientCall}.
 *
 * <p>After the call has ended it reads and discards the rest of the stream, because unread data would hold QUIC
 * flow-control credit. Runs on the event loop, except for {@link #isWritable}.
 */
final class ClientStream extends Http3RequestStreamInboundHandler {
    private final Http3ClientCall<?, ?> call;
    private final Connection connection;
    private final WriteCoalescer writeCoalescer = new WriteCoalescer();
    private volatile @Nullable ChannelHandlerContext ctx;
    private boolean headersRead;
    /** True once the call has ended or is being retried on another stream; further events are then ignored. */
    private boolean finished;

    ClientStream(Http3ClientCall<?, ?> call, Connection connection) {
        this.call = call;
        this.connection = connection;
    }

    /** Returns the handler that must be added first to the stream's pipeline. */
    WriteCoalescer writeCoalescer() {
        return writeCoalescer;
    }

    Attributes attributes() {
        return connection.attributes();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        ctx = context;
    }

    /** Notifies the call that the stream is open for writing. */
    void onOpened() {
        if (!finished) {
            call.onStreamOpened(this);
        }
    }

    /** Fails the call with UNAVAILABLE, because the stream could not be opened or its connection was lost. */
    void onLost(@Nullable Throwable error) {
        Throwable closeCause = connection.closeCause();
        Throwable cause = closeCause == null ? error : closeCause;
        failCall(Status.UNAVAILABLE
                .withDescription("the HTTP/3 connection was lost"
                        + (cause == null || cause.getMessage() == null ? "" : ": " + cause.getMessage()))
                .withCause(cause));
    }

    /** Notifies the call that the server rejected the request without processing it. */
    void onRefused() {
        if (!finished) {
            finished = true;
            call.onRefused(this);
            reset(Http3ErrorCode.H3_REQUEST_CANCELLED);
        }
    }

    private void failCall(Status status) {
        if (!finished) {
            finished = true;
            call.fail(status);
        }
    }

    // --- Outbound ---

    void writeHeaders(Http3Headers headers) {
        if (ctx != null) {
            ctx.write(new DefaultHttp3HeadersFrame(headers));
        }
    }

    /** Writes a message. {@code onWritten} runs when the write has succeeded or failed. */
    void writeMessage(byte[] frame, Runnable onWritten) {
        if (ctx == null) {
            onWritten.run();
            return;
        }
        // A failed write needs no handling here: either the server has already responded, or onLost will fail the call.
        ctx.write(new DefaultHttp3DataFrame(Unpooled.wrappedBuffer(frame))).addListener(done -> onWritten.run());
    }

    void writeEnd() {
        writeCoalescer.end();
    }

    void flush() {
        if (ctx != null) {
            ctx.flush();
        }
    }

    void read() {
        if (ctx != null) {
            ctx.read();
        }
    }

    /** Returns true if the stream accepts writes without buffering. May be called on any thread. */
    boolean isWritable() {
        ChannelHandlerContext context = ctx;
        return context != null && context.channel().isWritable();
    }

    /** Resets the stream because the call was cancelled. */
    void cancel() {
        if (!finished) {
            finished = true;
            reset(Http3ErrorCode.H3_REQUEST_CANCELLED);
        }
    }

    private void reset(Http3ErrorCode code) {
        ChannelHandlerContext context = ctx;
        if (context == null || !context.channel().isActive()) {
            return;
        }
        QuicStreamChannel stream = (QuicStreamChannel) context.channel();
        if (!stream.isOutputShutdown()) {
            stream.shutdownOutput(code.code());
        }
        if (!stream.isInputShutdown()) {
            stream.shutdownInput(code.code());
        }
        context.close();
    }

    // --- Inbound ---

    @Override
    protected void channelRead(ChannelHandlerContext context, Http3HeadersFrame frame) {
        Http3Headers headers = frame.headers();
        if (finished) {
            return;
        }
        if (headersRead) {
            handleTrailers(headers);
            return;
        }
        int status = parseHttpStatus(headers);
        if (status >= 100 && status < 200) {
            return;
        }
        headersRead = true;
        CharSequence contentType = headers.get("content-type");
        if (contentType == null || !GrpcHeaders.isGrpc(contentType)) {
            failCall(GrpcStatus.ofHttp(status)
                    .augmentDescription("expected a gRPC response, but got "
                            + (contentType == null ? "no content type" : "content type " + contentType)
                            + "; check the endpoint's port, and any proxy in between"));
            reset(Http3ErrorCode.H3_REQUEST_CANCELLED);
        } else if (headers.contains(GrpcHeaders.STATUS)) {
            handleTrailers(headers);
        } else if (status != 200) {
            failCall(GrpcStatus.ofHttp(status));
            reset(Http3ErrorCode.H3_REQUEST_CANCELLED);
        } else {
            CharSequence encoding = headers.get(GrpcHeaders.ENCODING);
            try {
                call.onHeaders(GrpcHeaders.read(headers), encoding == null ? null : encoding.toString());
            } catch (StatusRuntimeException e) {
                failCall(e.getStatus());
                reset(Http3ErrorCode.H3_REQUEST_CANCELLED);
            }
        }
    }

    private static int parseHttpStatus(Http3Headers headers) {
        try {
            return headers.status() == null
                    ? 0
                    : Integer.parseInt(headers.status().toString());
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    private void handleTrailers(Http3Headers trailers) {
        Status status = GrpcStatus.read(trailers.get(GrpcHeaders.STATUS), trailers.get(GrpcHeaders.MESSAGE));
        Metadata metadata = GrpcHeaders.read(trailers);
        finished = true;
        call.onTrailers(status, metadata);
    }

    @Override
    protected void channelRead(ChannelHandlerContext context, Http3DataFrame frame) {
        try {
            if (!finished) {
                call.onData(frame.content());
            }
        } catch (StatusRuntimeException e) {
            failCall(e.getStatus());
            reset(Http3ErrorCode.H3_REQUEST_CANCELLED);
        } finally {
            frame.release();
        }
    }

    @Override
    protected void channelInputClosed(ChannelHandlerContext context) {
        if (!finished) {
            finished = true;
            call.fail(
                    headersRead
                            ? Status.UNKNOWN.withDescription(
                                    "the response ended without a gRPC status, so the call's outcome is unknown; retry"
                                            + " a mutation with the same request id")
                            : Status.UNAVAILABLE.withDescription("the server closed the stream without a response"));
        }
        // Once the response has ended, the rest of the request is irrelevant.
        context.close();
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        if (finished || call.shouldReadMore()) {
            context.read();
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        call.writabilityChanged(this);
        context.fireChannelWritabilityChanged();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        onLost(null);
        context.fireChannelInactive();
    }

    @Override
    protected void handleQuicException(ChannelHandlerContext context, QuicException exception) {
        if (!(exception instanceof QuicStreamResetException reset)) {
            onLost(exception);
            context.close();
            return;
        }
        if (reset.applicationProtocolCode() == Http3ErrorCode.H3_REQUEST_REJECTED.code() && !headersRead) {
            onRefused();
            return;
        }
        failCall(statusForResetCode(reset.applicationProtocolCode()));
        reset(Http3ErrorCode.H3_REQUEST_CANCELLED);
    }

    /** Maps an HTTP/3 error code to a status, as in gRPC proposal G2. */
    private static Status statusForResetCode(long code) {
        Status status;
        if (code == Http3ErrorCode.H3_REQUEST_REJECTED.code()) {
            status = Status.UNAVAILABLE;
        } else if (code == Http3ErrorCode.H3_REQUEST_CANCELLED.code()) {
            status = Status.CANCELLED;
        } else if (code == Http3ErrorCode.H3_EXCESSIVE_LOAD.code()) {
            status = Status.RESOURCE_EXHAUSTED;
        } else {
            status = Status.INTERNAL;
        }
        return status.withDescription("the server reset the stream with HTTP/3 error code 0x" + Long.toHexString(code));
    }

    @Override
    protected void handleHttp3Exception(ChannelHandlerContext context, Http3Exception exception) {
        failCall(Status.INTERNAL
                .withDescription("the response is not valid HTTP/3: " + exception.getMessage())
                .withCause(exception));
        reset(Http3ErrorCode.H3_MESSAGE_ERROR);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof QuicException || cause instanceof Http3Exception) {
            super.exceptionCaught(context, cause);
        } else {
            failCall(Status.INTERNAL
                    .withDescription("the HTTP/3 stream failed unexpectedly")
                    .withCause(cause));
            reset(Http3ErrorCode.H3_INTERNAL_ERROR);
        }
    }
}
