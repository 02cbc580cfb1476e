package io.omnirelay.transport.grpc;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.omnirelay.transport.TransportEvents;
import io.omnirelay.transport.http.PlainHttp;
import io.omnirelay.transport.tls.TlsFailures;

/**
 * Reports failed TLS handshakes on the gRPC port, which grpc-java does not expose. It is installed on the listening
 * channel, and adds two handlers to each accepted connection: one that explains the mistake to a client that sends
 * plain HTTP, and one that subscribes to the handshake's result when the first bytes arrive.
 */
@Sharable
final class HandshakeFailureReporter extends ChannelInboundHandlerAdapter {
    private static final String PLAIN_HTTP_MESSAGE =
            "A plain HTTP request was sent to the gRPC port. For REST, use https:// and the HTTPS port.";

    private final ChannelInboundHandlerAdapter handshakeObserver = new HandshakeObserver();
    private final TransportEvents events;

    HandshakeFailureReporter(TransportEvents events) {
        this.events = events;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object msg) {
        ((Channel) msg).pipeline().addLast(new PlainHttp(PLAIN_HTTP_MESSAGE), handshakeObserver);
        ctx.fireChannelRead(msg);
    }

    @Sharable
    private final class HandshakeObserver extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext ctx, Object msg) {
            SslHandler ssl = ctx.pipeline().get(SslHandler.class);
            if (ssl != null) {
                ssl.handshakeFuture().addListener(handshake -> {
                    if (!handshake.isSuccess()) {
                        events.connectionRefused(
                                ctx.channel().remoteAddress(),
                                TlsFailures.refusal(handshake.cause()),
                                TlsFailures.detail(handshake.cause()));
                    }
                });
                ctx.pipeline().remove(this);
            }
            ctx.fireChannelRead(msg);
        }
    }
}
