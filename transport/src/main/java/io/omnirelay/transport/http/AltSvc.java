package io.omnirelay.transport.http;

import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpStatusClass;
import org.jspecify.annotations.Nullable;

/**
 * Advertises HTTP/3 to clients that connect over TCP, by adding an {@code alt-svc} header to every final response (RFC
 * 7838). It does nothing before {@link #advertise} . Thread-safe.
 */
@Sharable
public final class AltSvc extends ChannelOutboundHandlerAdapter {
    private static final String HEADER = "alt-svc";

    /** Clients may cache the advertisement for a day; a stale one costs them only one failed attempt. */
    private static final int MAX_AGE_S = 86_400;

    private volatile @Nullable String value;

    /** Starts advertising HTTP/3 on this UDP port. */
    public void advertise(int port) {
        value = "h3=\":" + port + "\"; ma=" + MAX_AGE_S;
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object msg, ChannelPromise promise) {
        String current = value;
        if (current != null
                && msg instanceof HttpResponse response
                && response.status().codeClass() != HttpStatusClass.INFORMATIONAL) {
            response.headers().set(HEADER, current);
        }
        ctx.write(msg, promise);
    }
}
