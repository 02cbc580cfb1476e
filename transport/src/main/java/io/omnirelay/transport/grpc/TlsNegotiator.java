package io.omnirelay.transport.grpc;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.SecurityLevel;
import io.grpc.internal.GrpcAttributes;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.AsciiString;
import io.omnirelay.transport.TransportEvents;
import io.omnirelay.transport.TransportLimits;
import io.omnirelay.transport.internal.call.ClientConnection;
import io.omnirelay.transport.internal.call.ClientPools;
import io.omnirelay.transport.internal.call.UnreadOutputLimiter;
import io.omnirelay.transport.internal.tls.HandshakeQueue;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import javax.net.ssl.SSLHandshakeException;

/**
 * Sets up TLS on the connections of the gRPC port. grpc-java's own negotiator aborts every handshake after Netty's
 * default of 10 s, ignoring the configured timeout. This one also limits concurrent handshakes per address, and
 * installs the handlers that bound a connection's memory.
 */
final class TlsNegotiator implements InternalProtocolNegotiator.ProtocolNegotiator {
    private static final AsciiString HTTPS = AsciiString.of("https");

    private final SslContext tls;
    private final TransportLimits limits;
    private final ClientPools memoryPools;
    private final Supplier<Executor> executors;
    private final HandshakeQueue handshakeQueue;

    /**
     * Creates the negotiator.
     *
     * @param executors supplies the executor that runs a handshake's cryptography off the I/O thread
     */
    TlsNegotiator(
            SslContext tls,
            TransportLimits limits,
            ClientPools memoryPools,
            TransportEvents events,
            Supplier<Executor> executors) {
        this.tls = tls;
        this.limits = limits;
        this.memoryPools = memoryPools;
        this.handshakeQueue = new HandshakeQueue(limits.handshakesPerAddress(), events);
        this.executors = executors;
    }

    @Override
    public AsciiString scheme() {
        return HTTPS;
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler http2) {
        return new Handshake(http2);
    }

    @Override
    public void close() {}

    private final class Handshake extends ChannelInboundHandlerAdapter {
        private final GrpcHttp2ConnectionHandler http2;

        Handshake(GrpcHttp2ConnectionHandler http2) {
            this.http2 = http2;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext ctx) {
            SslHandler ssl = new SslHandler(tls.newEngine(ctx.alloc()), executors.get());
            ssl.setHandshakeTimeoutMillis(limits.handshakeTimeout().toMillis());
            ctx.pipeline()
                    .addBefore(ctx.name(), null, handshakeQueue.newHandler(ssl.handshakeFuture()))
                    .addBefore(ctx.name(), null, ssl);
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            if (event instanceof SslHandshakeCompletionEvent handshake) {
                if (handshake.isSuccess()) {
                    onHandshakeSucceeded(ctx);
                } else {
                    ctx.fireExceptionCaught(handshake.cause());
                }
            } else if (!(event instanceof ProtocolNegotiationEvent)) {
                ctx.fireUserEventTriggered(event);
            }
        }

        private void onHandshakeSucceeded(ChannelHandlerContext ctx) {
            SslHandler ssl = ctx.pipeline().get(SslHandler.class);
            if (!ApplicationProtocolNames.HTTP_2.equals(ssl.applicationProtocol())) {
                ctx.fireExceptionCaught(new SSLHandshakeException("the client did not offer HTTP/2 by ALPN"));
                return;
            }
            // GrpcPortConnection.install takes over the reading of request messages, to apply timeouts and memory
            // limits.
            Attributes attributes = ClientConnection.of(ctx.channel(), memoryPools)
                    .newAttributes()
                    .set(Grpc.TRANSPORT_ATTR_LOCAL_ADDR, ctx.channel().localAddress())
                    .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, ctx.channel().remoteAddress())
                    .set(Grpc.TRANSPORT_ATTR_SSL_SESSION, ssl.engine().getSession())
                    .set(GrpcAttributes.ATTR_SECURITY_LEVEL, SecurityLevel.PRIVACY_AND_INTEGRITY)
                    .set(GrpcPortConnection.KEY, GrpcPortConnection.install(http2, memoryPools, limits))
                    .build();
            ctx.pipeline()
                    .addBefore(ctx.name(), null, new UnreadOutputLimiter(ctx.channel(), memoryPools))
                    .replace(ctx.name(), null, InternalProtocolNegotiators.grpcNegotiationHandler(http2));
            ctx.fireUserEventTriggered(InternalProtocolNegotiationEvent.withAttributes(
                    InternalProtocolNegotiationEvent.getDefault(), attributes));
        }
    }
}
