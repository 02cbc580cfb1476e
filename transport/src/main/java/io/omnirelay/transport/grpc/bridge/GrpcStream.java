package io.omnirelay.transport.grpc.bridge;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthGrpc;
import io.meshkit.api.RegistryException;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http2.Http2ResetFrame;
import io.netty.util.ReferenceCountUtil;
import io.omnirelay.transport.GrpcErrors;
import io.omnirelay.transport.NegotiatedTransport;
import io.omnirelay.transport.TransportEvents.RequestSummary;
import io.omnirelay.transport.grpc.wire.GrpcHeaders;
import io.omnirelay.transport.grpc.wire.GrpcTimeout;
import io.omnirelay.transport.grpc.wire.LoopQueue;
import io.omnirelay.transport.http.ConnectionInfo;
import io.omnirelay.transport.http.HttpErrors;
import io.omnirelay.transport.http.RequestChecks;
import io.omnirelay.transport.internal.OverloadMessages;
import io.omnirelay.transport.internal.call.CallStream;
import io.omnirelay.transport.internal.call.ClientConnection;
import io.omnirelay.transport.internal.call.StreamResets;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The Netty handler for one gRPC call on the HTTPS port, over HTTP/2 or HTTP/3. It validates the request headers,
 * starts a {@link BridgeCall} for the service, passes the request body to a {@link CallStream} for decoding, and writes
 * the response. However the call ends, it is reported to the metrics exactly once.
 *
 * <p>It keeps reading while the {@link CallStream} has room, so that a cancellation is seen at once. Runs on the event
 * loop unless noted.
 */
final class GrpcStream extends ChannelInboundHandlerAdapter implements CallStream.Transport {
    private static final int NO_HTTP_STATUS = 0;

    /** The flow-control window with which a stream starts, in HTTP/2 and by default in HTTP/3. */
    private static final int STREAM_WINDOW_BYTES = 256 << 10;

    private final GrpcBridge bridge;
    private final ConnectionInfo connection;
    private final NegotiatedTransport negotiated;
    /** Called if the response is complete before the request is, to stop the client from sending the rest. */
    private final Consumer<ChannelHandlerContext> onEarlyResponse;

    private final long startNanos = System.nanoTime();

    private @Nullable ChannelHandlerContext ctx;
    private @Nullable LoopQueue writeQueue;
    private @Nullable CallStream input;
    private @Nullable BridgeCall<?, ?> call;
    private String methodName = "unknown";
    private boolean inputEnded;
    private boolean headersWritten;
    private boolean responseEnded;
    private boolean finished;
    /** True while the call holds one of the server's slots for requests in flight. */
    private boolean holdsInFlightSlot;

    private long sentBytes;

    GrpcStream(GrpcBridge bridge, ConnectionInfo connection, Consumer<ChannelHandlerContext> onEarlyResponse) {
        this.bridge = bridge;
        this.connection = connection;
        this.onEarlyResponse = onEarlyResponse;
        this.negotiated = new NegotiatedTransport(
                connection.protocol(), NegotiatedTransport.Style.GRPC, NegotiatedTransport.Encoding.PROTOBUF);
    }

    ConnectionInfo connection() {
        return connection;
    }

    NegotiatedTransport negotiated() {
        return negotiated;
    }

    CallStream input() {
        return Objects.requireNonNull(input);
    }

    private ChannelHandlerContext context() {
        if (ctx == null) {
            throw new IllegalStateException("the handler has not been added to a channel yet");
        }
        return ctx;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        ctx = context;
        writeQueue = new LoopQueue(context.channel().eventLoop(), context::flush);
        input = new CallStream(context.channel().parent(), bridge.pools(), bridge.limits(), this);
    }

    /** Runs a task on the event loop, in submission order. Thread-safe. */
    void runOnEventLoop(Runnable task) {
        if (writeQueue != null) {
            writeQueue.add(task);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object msg) {
        try {
            if (msg instanceof HttpRequest request) {
                begin(request);
            }
            if (msg instanceof HttpContent content) {
                onContent(content);
            }
        } finally {
            ReferenceCountUtil.release(msg);
        }
    }

    private void begin(HttpRequest request) {
        // Reserve the stream's memory in the server's budget, and start its timeouts.
        input().open(ClientConnection.estimateStreamBytes(request.headers()));
        if (!request.method().equals(HttpMethod.POST)) {
            reject(
                    HttpResponseStatus.METHOD_NOT_ALLOWED,
                    Status.INTERNAL.withDescription("gRPC requires the method POST, but got " + request.method()));
            return;
        }
        if (RequestChecks.headerBytes(request.headers()) > bridge.limits().headerBytesMax()) {
            // Released clients recognize an oversized message by "exceeds N bytes" (see Errors.codeOf).
            reject(
                    HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE,
                    Status.RESOURCE_EXHAUSTED.withDescription(
                            "the request header exceeds " + bridge.limits().headerBytesMax() + " bytes"));
            return;
        }
        ServerMethodDefinition<?, ?> method = bridge.findMethod(request.uri());
        if (method == null) {
            reject(
                    HttpResponseStatus.OK,
                    Status.UNIMPLEMENTED.withDescription("Method not found: "
                            + request.uri().substring(request.uri().startsWith("/") ? 1 : 0)));
            return;
        }
        methodName = method.getMethodDescriptor().getFullMethodName();
        Context parent = input().deriveContext(Context.ROOT, method.getMethodDescriptor());
        String timeout = request.headers().get(GrpcHeaders.TIMEOUT);
        Context.CancellableContext context;
        try {
            context = timeout == null
                    ? parent.withCancellation()
                    : parent.withDeadlineAfter(
                            GrpcTimeout.parse(timeout),
                            TimeUnit.NANOSECONDS,
                            context().executor());
        } catch (IllegalArgumentException e) {
            reject(GrpcErrors.toGrpc(
                    RegistryException.invalid(String.valueOf(e.getMessage()), "Correct or omit the header.")));
            return;
        }
        BridgeCall<?, ?> bridgeCall = new BridgeCall<>(this, method, request.headers(), context, bridge.executor());
        call = bridgeCall;
        bridgeCall.enforceDeadline();
        // Queue the first onReady event, because a new stream is writable.
        bridgeCall.signalReady();
        input().start(bridgeCall, request.headers().get(GrpcHeaders.ENCODING));
    }

    private void onContent(HttpContent content) {
        input().read(content.content());
        if (content instanceof LastHttpContent) {
            inputEnded = true;
            acquireInFlightSlot();
            input().endOfRequest();
            // Netty returns a frame's bytes to the connection's flow-control window only at the next read. Without
            // this one, calls that stay open, such as watches, would use up the window and block all other calls.
            context().read();
        }
    }

    /**
     * Counts the call as in flight from the end of its request to the end of the service's work, so that a client
     * cannot hold slots by not sending or not reading. Response streams are limited by their service instead.
     */
    private void acquireInFlightSlot() {
        if (call == null
                || call.isClosed()
                || !call.getMethodDescriptor().getType().serverSendsOneMessage()
                // A busy server must not look dead.
                || HealthGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName())) {
            return;
        }
        holdsInFlightSlot = bridge.inFlight().tryBegin(input().client().callsInFlight());
        if (!holdsInFlightSlot) {
            // Rejecting is safe for a single-message request: the service handles it only after the half-close, so it
            // has had no effect yet. A client stream may already have had one, so it gets a different error.
            String message = OverloadMessages.TOO_MANY_REQUESTS;
            call.abort(
                    call.getMethodDescriptor().getType().clientSendsOneMessage()
                            ? GrpcErrors.toGrpc(HttpErrors.overloaded(message))
                            : call.overloadedError(message));
        }
    }

    private void releaseInFlightSlot() {
        if (holdsInFlightSlot) {
            holdsInFlightSlot = false;
            bridge.inFlight().end(input().client().callsInFlight());
        }
    }

    @Override
    public void resume() {
        readIfNeeded();
    }

    @Override
    public int pausedBytes() {
        return STREAM_WINDOW_BYTES;
    }

    @Override
    public void reset() {
        StreamResets.reset(context());
        finish(Status.CANCELLED, false);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        readIfNeeded();
    }

    private void readIfNeeded() {
        if (!inputEnded && (responseEnded || input().shouldReadMore())) {
            context().read();
        }
    }

    /** Writes the response headers, unless the call has already ended. */
    void writeHeaders(HttpHeaders headers) {
        if (responseEnded || finished) {
            return;
        }
        headersWritten = true;
        write(new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK, headers));
    }

    /** Writes a framed message. {@code onWritten} runs when the write has succeeded or failed. */
    void writeMessage(byte[] frame, Runnable onWritten) {
        if (responseEnded || finished) {
            onWritten.run();
            return;
        }
        sentBytes += frame.length;
        write(new DefaultHttpContent(Unpooled.wrappedBuffer(frame))).addListener(future -> onWritten.run());
    }

    /** Ends the response with trailers, or as a trailers-only response if no headers were sent. */
    void writeEnd(HttpResponseStatus httpStatus, HttpHeaders trailers, Status status) {
        if (headersWritten) {
            DefaultLastHttpContent lastPart =
                    new DefaultLastHttpContent(Unpooled.EMPTY_BUFFER, DefaultHttpHeadersFactory.trailersFactory());
            lastPart.trailingHeaders().set(trailers);
            writeLast(lastPart, status);
            return;
        }
        trailers.set("content-type", GrpcHeaders.CONTENT_TYPE);
        trailers.set(NegotiatedTransport.HEADER, negotiated.toString());
        writeLast(
                new DefaultFullHttpResponse(
                        HttpVersion.HTTP_1_1,
                        httpStatus,
                        Unpooled.EMPTY_BUFFER,
                        trailers,
                        DefaultHttpHeadersFactory.trailersFactory().newEmptyHeaders()),
                status);
    }

    private void reject(HttpResponseStatus httpStatus, Status status) {
        HttpHeaders headers = DefaultHttpHeadersFactory.headersFactory().newHeaders();
        BridgeCall.putStatus(headers, status);
        writeEnd(httpStatus, headers, status);
        context().flush();
    }

    private void reject(StatusRuntimeException refusal) {
        HttpHeaders headers = DefaultHttpHeadersFactory.headersFactory().newHeaders();
        Metadata trailers = refusal.getTrailers();
        if (trailers != null) {
            GrpcHeaders.write(trailers, headers::add);
        }
        BridgeCall.putStatus(headers, refusal.getStatus());
        writeEnd(HttpResponseStatus.OK, headers, refusal.getStatus());
        context().flush();
    }

    private void writeLast(HttpObject lastPart, Status status) {
        if (responseEnded || finished) {
            ReferenceCountUtil.release(lastPart);
            return;
        }
        responseEnded = true;
        releaseInFlightSlot();
        input().onStatusQueued();
        write(lastPart).addListener(future -> {
            if (future.isSuccess()) {
                finish(status, true);
                if (!inputEnded) {
                    onEarlyResponse.accept(context());
                }
            }
        });
        readIfNeeded();
    }

    private ChannelFuture write(HttpObject object) {
        ChannelFuture writeFuture = context().write(object);
        return writeFuture.addListener(future -> {
            if (!future.isSuccess()) {
                // The client has reset the stream or the connection is lost, so nobody will read the response.
                finish(Status.CANCELLED, false);
                context().close();
            }
        });
    }

    /** Releases the call's resources and reports it to the metrics, once. */
    private void finish(Status status, boolean delivered) {
        if (finished) {
            return;
        }
        finished = true;
        releaseInFlightSlot();
        input().close();
        input().onResponseEnded(delivered);
        bridge.events()
                .requestFinished(new RequestSummary(
                        methodName,
                        negotiated,
                        status.getCode().value(),
                        NO_HTTP_STATUS,
                        System.nanoTime() - startNanos,
                        input().receivedBytes(),
                        sentBytes));
    }

    /** Returns true if the channel can take more data. Thread-safe. */
    boolean isWritable() {
        return ctx != null && ctx.channel().isWritable();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (call != null) {
            call.writabilityChanged();
        }
        context.fireChannelWritabilityChanged();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        // Close explicitly, because a stream that is not being read would stay open after the client's reset.
        if (event instanceof Http2ResetFrame) {
            context.close();
        }
        context.fireUserEventTriggered(event);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        finish(Status.CANCELLED, false);
        context.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        // A reset by the client or malformed HTTP affects only this stream.
        reset();
    }
}
