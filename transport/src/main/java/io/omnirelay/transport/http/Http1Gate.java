package io.omnirelay.transport.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.DateFormatter;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import io.omnirelay.transport.Problem;
import io.omnirelay.transport.TransportLimits;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Date;
import java.util.Deque;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Serializes the requests of one HTTP/1.1 connection: a pipelined request is held back until the previous response has
 * been written. It also decides whether to keep the connection alive, and enforces the idle and header timeouts.
 *
 * <p>Reading pauses while a request is held back, so at most one read buffer is queued.
 */
final class Http1Gate extends ChannelDuplexHandler {
    private final TransportLimits limits;
    private final Deque<Object> heldMessages = new ArrayDeque<>();

    private boolean responding;
    private boolean requestComplete = true;
    private boolean keepAlive;
    /** True for HTTP/1.0, which has no chunked encoding: a response without a length ends with the connection. */
    private boolean isHttp10;

    private boolean headerArriving;
    private boolean draining;
    private boolean delivering;
    private boolean closing;
    private @Nullable ScheduledFuture<?> timeoutTask;

    Http1Gate(TransportLimits limits) {
        this.limits = limits;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        startTimer(ctx, limits.idleTimeout(), ctx::close);
    }

    /** Starts the header timeout when the first undecoded bytes of a request arrive. */
    void bytesArrived(ChannelHandlerContext ctx) {
        if (!responding && !headerArriving && !closing) {
            headerArriving = true;
            startTimer(ctx, limits.headerTimeout(), () -> onHeaderTimeout(ctx));
        }
    }

    /** Closes the connection now, or after the current response. Must be called on the event loop. */
    void drain(ChannelHandlerContext ctx) {
        draining = true;
        if (!responding) {
            ctx.close();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object msg) {
        if (closing) {
            ReferenceCountUtil.release(msg);
        } else if (responding && requestComplete) {
            heldMessages.add(msg);
            ctx.channel().config().setAutoRead(false);
        } else {
            deliver(ctx, msg);
        }
    }

    private void deliver(ChannelHandlerContext ctx, Object msg) {
        if (msg instanceof HttpRequest request) {
            stopTimer();
            headerArriving = false;
            responding = true;
            requestComplete = false;
            isHttp10 = request.protocolVersion().equals(HttpVersion.HTTP_1_0);
            keepAlive = request.decoderResult().isSuccess()
                    && request.protocolVersion().equals(HttpVersion.HTTP_1_1)
                    && HttpUtil.isKeepAlive(request);
        }
        if (msg instanceof LastHttpContent last) {
            requestComplete = true;
            keepAlive &= last.decoderResult().isSuccess();
        }
        ctx.fireChannelRead(msg);
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object msg, ChannelPromise promise) {
        boolean informational =
                msg instanceof HttpResponse response && response.status().codeClass() == HttpStatusClass.INFORMATIONAL;
        if (msg instanceof HttpResponse response && !informational) {
            // If the response begins before the request is complete, the rest of the request is not read. The start of
            // the next request could then not be found, so the connection must close.
            keepAlive &= requestComplete && !draining;
            if (!keepAlive) {
                response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
            }
            if (isHttp10) {
                response.headers().remove(HttpHeaderNames.TRANSFER_ENCODING);
            }
        }
        if (msg instanceof LastHttpContent && !informational) {
            promise = promise.unvoid();
            promise.addListener(future -> onResponseWritten(ctx));
        }
        ctx.write(msg, promise);
    }

    private void onResponseWritten(ChannelHandlerContext ctx) {
        responding = false;
        if (!keepAlive) {
            closeAfterLinger(ctx);
            return;
        }
        if (delivering) {
            // The loop below is already running further up the stack; recursing for each request could overflow it.
            return;
        }
        delivering = true;
        while (!heldMessages.isEmpty() && !(responding && requestComplete) && !closing) {
            deliver(ctx, heldMessages.remove());
        }
        delivering = false;
        if (heldMessages.isEmpty() && !closing) {
            ctx.channel().config().setAutoRead(true);
            if (!responding) {
                startTimer(ctx, limits.idleTimeout(), ctx::close);
            }
        }
    }

    private void onHeaderTimeout(ChannelHandlerContext ctx) {
        Problem problem = HttpErrors.timedOut("header", limits.headerTimeout());
        DefaultFullHttpResponse response = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1, HttpResponseStatus.REQUEST_TIMEOUT, Unpooled.wrappedBuffer(problem.toJson()));
        response.headers()
                .set(HttpHeaderNames.DATE, DateFormatter.format(new Date()))
                .set(HttpHeaderNames.CONTENT_TYPE, Problem.CONTENT_TYPE)
                .set(HttpHeaderNames.CONTENT_LENGTH, response.content().readableBytes())
                .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        ctx.writeAndFlush(response);
        closeAfterLinger(ctx);
    }

    /**
     * Closes the TLS output, and discards input for a moment before closing. Closing while the client is still sending
     * would reset the connection, and could discard the response before the client has read it.
     */
    private void closeAfterLinger(ChannelHandlerContext ctx) {
        closing = true;
        releaseHeldMessages();
        ctx.channel().config().setAutoRead(true);
        SslHandler ssl = ctx.pipeline().get(SslHandler.class);
        if (ssl != null) {
            ssl.closeOutbound();
        }
        startTimer(ctx, LingeringClose.LINGER, ctx::close);
    }

    private void startTimer(ChannelHandlerContext ctx, Duration delay, Runnable action) {
        stopTimer();
        timeoutTask = ctx.executor().schedule(action, delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void stopTimer() {
        if (timeoutTask != null) {
            timeoutTask.cancel(false);
            timeoutTask = null;
        }
    }

    private void releaseHeldMessages() {
        heldMessages.forEach(ReferenceCountUtil::release);
        heldMessages.clear();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        closing = true;
        stopTimer();
        releaseHeldMessages();
        ctx.fireChannelInactive();
    }
}
