package io.omnirelay.transport.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import io.omnirelay.transport.NegotiatedTransport.Protocol;
import io.omnirelay.transport.Problem;
import io.omnirelay.transport.TransportLimits;
import io.omnirelay.transport.internal.OverloadMessages;
import io.omnirelay.transport.internal.call.ClientConnection;
import io.omnirelay.transport.internal.call.ClientPools;
import io.omnirelay.transport.internal.call.StreamResets;
import java.util.Arrays;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A Netty handler that assembles an HTTP request from its headers and body chunks, and passes it to the
 * {@link ExchangeHandler} as an {@link Exchange} (one request and its response). It rejects a request that is
 * malformed, too large or too slow, or for which there is no memory.
 *
 * <p>There is one instance per HTTP/2 or HTTP/3 stream. On HTTP/1.1 one instance serves the whole connection, and
 * {@link Http1Gate} keeps its requests from overlapping.
 */
final class RequestAssembler extends ChannelInboundHandlerAdapter {
    private static final byte[] EMPTY = {};

    private final TransportLimits limits;
    private final ClientPools pools;
    private final ExchangeHandler handler;
    private final ConnectionInfo connection;
    /** Called if the response is complete before the request is, to stop the client from sending the rest. */
    private final Consumer<ChannelHandlerContext> onEarlyResponse;

    private @Nullable NettyExchange exchange;
    /** The buffer for the body, or null unless a body is being received. */
    private byte @Nullable [] body;

    private int bodyBytes;
    private int bodyBytesMax;
    private @Nullable ScheduledFuture<?> bodyTimer;

    RequestAssembler(
            TransportLimits limits,
            ClientPools pools,
            ExchangeHandler handler,
            ConnectionInfo connection,
            Consumer<ChannelHandlerContext> onEarlyResponse) {
        this.limits = limits;
        this.pools = pools;
        this.handler = handler;
        this.connection = connection;
        this.onEarlyResponse = onEarlyResponse;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object msg) {
        try {
            if (msg instanceof HttpRequest request) {
                begin(ctx, request);
            }
            if (msg instanceof HttpContent content) {
                onContent(content);
            }
        } finally {
            ReferenceCountUtil.release(msg);
        }
    }

    private void begin(ChannelHandlerContext ctx, HttpRequest request) {
        RequestHead head = new RequestHead(
                request.method().name(),
                RequestChecks.originForm(request.uri()),
                request.headers(),
                connection,
                request.protocolVersion().equals(HttpVersion.HTTP_1_0));
        Channel connectionChannel = connection.protocol() == Protocol.HTTP_1_1
                ? ctx.channel()
                : ctx.channel().parent();
        NettyExchange newExchange = new NettyExchange(
                ctx,
                head,
                limits,
                ClientConnection.of(connectionChannel, pools),
                () -> onEarlyResponse.accept(ctx),
                this::onEvicted);
        exchange = newExchange;
        // Drop the finished exchange, so that an idle HTTP/1.1 connection does not retain the last request's body.
        newExchange.ended().thenRun(() -> exchange = exchange == newExchange ? null : exchange);
        // Counts the headers against the server's memory budget for streams. If they do not fit, onEvicted() runs.
        newExchange.chargeStream(ClientConnection.estimateStreamBytes(request.headers())
                + request.uri().length());
        Problem problem = RequestChecks.check(request, head, limits);
        if (problem != null) {
            handler.reject(newExchange, problem);
            return;
        }
        body = EMPTY;
        bodyBytes = 0;
        bodyBytesMax = (int) HttpUtil.getContentLength(request, (long) limits.requestBodyBytesMax());
        bodyTimer = ctx.executor()
                .schedule(() -> onBodyTimeout(newExchange), limits.bodyTimeout().toNanos(), TimeUnit.NANOSECONDS);
        if (request.headers().contains(HttpHeaderNames.EXPECT)
                && !request.protocolVersion().equals(HttpVersion.HTTP_1_0)) {
            ctx.writeAndFlush(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
        }
    }

    private void onContent(HttpContent content) {
        byte[] buffer = body;
        NettyExchange currentExchange = exchange;
        if (buffer == null || currentExchange == null) {
            return;
        }
        if (content.decoderResult().isFailure()) {
            reject(
                    currentExchange,
                    HttpErrors.badRequest("the request body is malformed: "
                            + HttpErrors.messageOf(content.decoderResult().cause())));
            return;
        }
        ByteBuf bytes = content.content();
        int length = bytes.readableBytes();
        if ((long) bodyBytes + length > limits.requestBodyBytesMax()) {
            reject(currentExchange, HttpErrors.bodyTooLarge(limits));
            return;
        }
        if (currentExchange.ended().isDone()) {
            body = null;
            return;
        }
        if (bodyBytes + length > buffer.length) {
            int capacity = Math.max(bodyBytes + length, Math.min(bodyBytesMax, buffer.length * 2));
            if (!reserveBodyMemory(currentExchange, buffer.length, capacity)) {
                reject(currentExchange, noRequestMemory());
                return;
            }
            buffer = Arrays.copyOf(buffer, capacity);
            body = buffer;
        }
        currentExchange.addReceivedBytes(length);
        bytes.readBytes(buffer, bodyBytes, length);
        bodyBytes += length;
        if (content instanceof LastHttpContent) {
            body = null;
            cancelTimer();
            currentExchange.completeRequest(bodyBytes == buffer.length ? buffer : Arrays.copyOf(buffer, bodyBytes));
            handler.handle(currentExchange);
        }
    }

    /** Reserves the memory to grow the body buffer, and returns false if the server's budget has no room. */
    private static boolean reserveBodyMemory(NettyExchange currentExchange, int fromBytes, int toBytes) {
        // The server has separate memory pools for request bodies and for streams. The first few KiB of a body are
        // exempt from the body pool, so they are charged to the stream pool, because many stalled requests add up.
        int exemptBytes = Math.min(toBytes, ClientConnection.SMALL_REQUEST_BYTES) - fromBytes;
        return (exemptBytes <= 0 || currentExchange.chargeStream(exemptBytes))
                && currentExchange.requestMemory().tryAdd(toBytes - fromBytes);
    }

    /** Called when the server reclaims the exchange's memory for other connections. */
    private void onEvicted(NettyExchange evictedExchange) {
        if (evictedExchange == exchange && body != null) {
            reject(evictedExchange, noRequestMemory());
        }
        // This has no effect if the error response has already been written.
        evictedExchange.abort();
    }

    /** Rejects the request and ignores the rest of its body. */
    private void reject(NettyExchange currentExchange, Problem problem) {
        body = null;
        cancelTimer();
        handler.reject(currentExchange, problem);
    }

    private void onBodyTimeout(NettyExchange currentExchange) {
        if (body != null && currentExchange == exchange) {
            reject(currentExchange, HttpErrors.timedOut("body", limits.bodyTimeout()));
        }
    }

    private void cancelTimer() {
        if (bodyTimer != null) {
            bodyTimer.cancel(false);
            bodyTimer = null;
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (exchange != null && ctx.channel().isWritable()) {
            exchange.becameWritable();
        }
        ctx.fireChannelWritabilityChanged();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        cancelTimer();
        body = null;
        if (exchange != null) {
            exchange.onDisconnect();
        }
        ctx.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        // A reset by the client or malformed HTTP affects only this stream.
        StreamResets.reset(ctx);
    }

    private static Problem noRequestMemory() {
        return Problem.of(HttpErrors.overloaded(OverloadMessages.NO_REQUEST_MEMORY), "", "");
    }
}
