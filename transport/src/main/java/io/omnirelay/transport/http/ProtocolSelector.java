package io.omnirelay.transport.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http2.DefaultHttp2ResetFrame;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2FrameCodec;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2StreamFrameToHttpObjectCodec;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ApplicationProtocolNegotiationHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.AttributeKey;
import io.omnirelay.transport.NegotiatedTransport.Protocol;
import io.omnirelay.transport.Refusal;
import io.omnirelay.transport.TransportEvents;
import io.omnirelay.transport.TransportLimits;
import io.omnirelay.transport.internal.call.UnreadOutputLimiter;
import io.omnirelay.transport.tls.TlsFailures;
import java.util.concurrent.TimeUnit;

/**
 * Sets up a connection on the HTTPS port after its TLS handshake: it installs the HTTP/2 or HTTP/1.1 handlers that ALPN
 * selected, and reports opened, closed and refused connections for metrics. Both protocols pass their requests to
 * {@link RequestStreams}.
 */
final class ProtocolSelector extends ApplicationProtocolNegotiationHandler {
    /** The channel attribute with the action that closes the connection gracefully; run it on the event loop. */
    static final AttributeKey<Runnable> DRAIN = AttributeKey.valueOf(ProtocolSelector.class, "drain");

    /** The initial flow-control window of a stream. */
    private static final int STREAM_WINDOW_BYTES = 256 << 10;

    private final TransportLimits limits;
    private final TransportEvents events;
    private final RequestStreams streams;
    /** Adds the Alt-Svc header, which advertises HTTP/3, to responses. */
    private final AltSvc altSvc;

    ProtocolSelector(TransportLimits limits, TransportEvents events, RequestStreams streams, AltSvc altSvc) {
        super(ApplicationProtocolNames.HTTP_1_1);
        this.limits = limits;
        this.events = events;
        this.streams = streams;
        this.altSvc = altSvc;
    }

    @Override
    protected void configurePipeline(ChannelHandlerContext ctx, String alpnProtocol) {
        Protocol protocol = alpnProtocol.equals(ApplicationProtocolNames.HTTP_2) ? Protocol.HTTP_2 : Protocol.HTTP_1_1;
        Channel channel = ctx.channel();
        ConnectionInfo info = new ConnectionInfo(
                protocol,
                channel.remoteAddress(),
                channel.localAddress(),
                ctx.pipeline().get(SslHandler.class).engine().getSession());
        events.connectionOpened(protocol, info.remote());
        channel.closeFuture().addListener(closed -> events.connectionClosed(protocol, info.remote()));
        if (protocol == Protocol.HTTP_2) {
            configureHttp2(channel, info);
        } else {
            configureHttp1(channel, info);
        }
    }

    /** Netty would log a stack trace, so anyone who can open connections could fill the log. */
    @Override
    protected void handshakeFailure(ChannelHandlerContext ctx, Throwable cause) {
        var unused = ctx.close();
    }

    private void configureHttp1(Channel channel, ConnectionInfo info) {
        // The gate holds back pipelined requests and enforces timeouts. The first handler starts its header timeout.
        Http1Gate gate = new Http1Gate(limits);
        ChannelPipeline pipeline = channel.pipeline();
        pipeline.addLast(
                new ChannelInboundHandlerAdapter() {
                    @Override
                    public void channelRead(ChannelHandlerContext ctx, Object msg) {
                        gate.bytesArrived(pipeline.context(gate));
                        ctx.fireChannelRead(msg);
                    }
                },
                new Http1Decoder(limits),
                new HttpResponseEncoder(),
                gate,
                altSvc,
                streams.http1Handler(info));
        channel.attr(DRAIN).set(() -> gate.drain(pipeline.context(gate)));
    }

    private void configureHttp2(Channel channel, ConnectionInfo info) {
        Http2FrameCodec codec = Http2Floods.applyLimits(Http2FrameCodecBuilder.forServer())
                .initialSettings(Http2Settings.defaultSettings()
                        .maxConcurrentStreams(limits.streamsPerConnectionMax())
                        // Twice the limit, as on HTTP/3, so that slightly oversized headers get a readable error
                        // response.
                        .maxHeaderListSize(2L * limits.headerBytesMax())
                        .initialWindowSize(STREAM_WINDOW_BYTES))
                // A graceful close waits long enough for any request. The server's overall shutdown deadline may end it
                // sooner.
                .gracefulShutdownTimeoutMillis(limits.requestTimeoutMax().toMillis())
                .build();
        channel.pipeline()
                .addLast(
                        new IdleStateHandler(0, 0, limits.idleTimeout().toMillis(), TimeUnit.MILLISECONDS),
                        new UnreadOutputLimiter(channel, streams.pools()),
                        codec,
                        new Http2MultiplexHandler(new ChannelInitializer<Channel>() {
                            @Override
                            protected void initChannel(Channel stream) {
                                stream.pipeline()
                                        .addLast(
                                                new Http2StreamFrameToHttpObjectCodec(true),
                                                altSvc,
                                                streams.handler(info, ProtocolSelector::stopUpload));
                            }
                        }),
                        new Http2IdleHandler(codec));
        channel.attr(DRAIN).set(() -> {
            // Half-closes first, because a TCP reset could make the client lose its last response.
            if (channel.pipeline().get(LingeringClose.class) == null) {
                channel.pipeline().addFirst(new LingeringClose(LingeringClose.LINGER));
            }
            channel.close();
        });
    }

    /** Resets a stream with NO_ERROR, so that the client stops sending a request that already has its response. */
    private static void stopUpload(ChannelHandlerContext stream) {
        stream.pipeline().firstContext().writeAndFlush(new DefaultHttp2ResetFrame(Http2Error.NO_ERROR));
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
        if (event instanceof SslHandshakeCompletionEvent handshake && !handshake.isSuccess()) {
            Refusal refusal = TlsFailures.refusal(handshake.cause());
            // Does not report a client that disconnects without sending anything. It has only checked whether the port
            // is open, as health checks and the SDK do.
            if (refusal == Refusal.TIMEOUT || !PlainHttp.isSilent(ctx.pipeline())) {
                events.connectionRefused(ctx.channel().remoteAddress(), refusal, TlsFailures.detail(handshake.cause()));
            }
        }
        super.userEventTriggered(ctx, event);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        // The handshake has failed, which userEventTriggered has already reported.
        ctx.close();
    }
}
