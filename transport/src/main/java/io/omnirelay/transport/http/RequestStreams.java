package io.omnirelay.transport.http;

import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.HttpRequest;
import io.omnirelay.transport.TransportLimits;
import io.omnirelay.transport.internal.call.ClientPools;
import java.util.function.Consumer;

/**
 * Creates the Netty handler for each HTTP request stream, for both HTTP/2 and HTTP/3. The handler inspects the request
 * headers: a gRPC call goes to the {@link StreamProtocol}, and any other request is buffered completely and passed to
 * the {@link ExchangeHandler}.
 *
 * <p>All listeners of a server share one instance, so that one memory budget covers all request bodies.
 */
public record RequestStreams(
        TransportLimits limits, ClientPools pools, ExchangeHandler exchangeHandler, StreamProtocol streamProtocol) {
    /**
     * Returns a handler for one stream.
     *
     * @param onEarlyResponse asks the client to stop sending, after a response that was sent before the request was
     *     complete
     */
    public ChannelHandler handler(ConnectionInfo connection, Consumer<ChannelHandlerContext> onEarlyResponse) {
        return new HandlerSelector(connection, onEarlyResponse);
    }

    /** Returns the memory pools in which the listeners reserve memory for their clients. For internal use only. */
    public ClientPools pools() {
        return pools;
    }

    /** Returns a handler for a whole HTTP/1.1 connection, which cannot carry gRPC. */
    ChannelHandler http1Handler(ConnectionInfo connection) {
        // No callback is needed, because Http1Gate closes the connection if a response precedes the end of its request.
        return new RequestAssembler(limits, pools, exchangeHandler, connection, ctx -> {});
    }

    /** Waits for the request headers, and then replaces itself with the handler for that kind of request. */
    private final class HandlerSelector extends ChannelInboundHandlerAdapter {
        private final ConnectionInfo connection;
        private final Consumer<ChannelHandlerContext> onEarlyResponse;

        HandlerSelector(ConnectionInfo connection, Consumer<ChannelHandlerContext> onEarlyResponse) {
            this.connection = connection;
            this.onEarlyResponse = onEarlyResponse;
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object msg) {
            ChannelHandler selectedHandler;
            if (msg instanceof HttpRequest request && streamProtocol.takes(request)) {
                selectedHandler = streamProtocol.handler(connection, onEarlyResponse);
                ctx.channel().config().setAutoRead(false);
            } else {
                selectedHandler = new RequestAssembler(limits, pools, exchangeHandler, connection, onEarlyResponse);
            }
            ChannelPipeline pipeline = ctx.pipeline();
            pipeline.addAfter(ctx.name(), null, selectedHandler);
            ctx.fireChannelRead(msg);
            pipeline.remove(this);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            // The stream failed before its headers arrived, so there is nothing to respond to.
            ctx.close();
        }
    }
}
