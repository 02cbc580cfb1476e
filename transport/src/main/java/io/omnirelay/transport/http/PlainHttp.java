package io.omnirelay.transport.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.DateFormatter;
import io.netty.util.ReferenceCountUtil;
import java.nio.charset.StandardCharsets;
import java.util.Date;

/**
 * Tells a client that sends plain HTTP to a TLS port what is wrong, before TLS refuses the connection. Stands first on
 * an accepted connection, and steps aside when its first bytes are anything else.
 *
 * <p>One for each connection.
 */
public final class PlainHttp extends ChannelDuplexHandler {
    private final LingeringClose lingering = new LingeringClose(LingeringClose.LINGER);
    private final String advice;
    private boolean answered;

    /** @param advice a line: how this port is to be spoken to */
    public PlainHttp(String advice) {
        this.advice = advice;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object msg) {
        if (answered) {
            ReferenceCountUtil.release(msg);
            return;
        }
        if (msg instanceof ByteBuf bytes && bytes.isReadable() && isLetter(bytes.getByte(bytes.readerIndex()))) {
            answered = true;
            ctx.writeAndFlush(answer());
        } else {
            ctx.pipeline().remove(this);
        }
        // TLS sees for itself, and reports it to the counter of refusals.
        ctx.fireChannelRead(msg);
    }

    /** Whether the caller of this pipeline has not sent a byte. */
    static boolean isSilent(ChannelPipeline pipeline) {
        PlainHttp first = pipeline.get(PlainHttp.class);
        return first != null && !first.answered;
    }

    /** A request begins with its method, a record of TLS with a number below 32. */
    private static boolean isLetter(byte first) {
        return first >= 'A' && first <= 'Z' || first >= 'a' && first <= 'z';
    }

    private ByteBuf answer() {
        byte[] body = (advice + "\n").getBytes(StandardCharsets.UTF_8);
        String head = "HTTP/1.1 400 Bad Request\r\ndate: " + DateFormatter.format(new Date())
                + "\r\ncontent-type: text/plain; charset=utf-8\r\ncontent-length: " + body.length
                + "\r\nconnection: close\r\n\r\n";
        return Unpooled.wrappedBuffer(head.getBytes(StandardCharsets.US_ASCII), body);
    }

    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
        if (answered) {
            lingering.close(ctx, promise);
        } else {
            ctx.close(promise);
        }
    }
}
