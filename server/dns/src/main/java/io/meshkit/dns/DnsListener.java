package io.meshkit.dns;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.DatagramPacket;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.codec.LengthFieldPrepender;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.omnirelay.transport.BindFailedException;
import io.omnirelay.transport.TransportEvents;
import io.omnirelay.transport.http.EventLoops;
import io.omnirelay.transport.internal.connections.ConnectionTable;
import io.omnirelay.transport.internal.connections.TcpAcceptor;
import io.omnirelay.transport.internal.connections.UdpSockets;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Netty server that accepts DNS queries for service discovery on UDP and TCP, and passes them to a
 * {@link Handler}. It has its own event loops, so that a flood of queries does not delay API calls.
 */
public final class DnsListener implements AutoCloseable {
    /** Holds a burst of queries, of which Linux's default holds about 250. The kernel may grant less. */
    private static final int RECEIVE_BUFFER_BYTES = 1 << 20;

    private static final int LENGTH_PREFIX_BYTES = 2;

    private static final Logger LOG = LoggerFactory.getLogger(DnsListener.class);
    private static final int QUERY_BYTES_MAX = 2_048;
    private static final int IDLE_SECONDS = 10;
    private static final int UNSENT_BYTES_MAX = 16 << 10;

    /** Turns a query into its response, or into empty if it is to be dropped. */
    public interface Handler {
        Optional<byte[]> respond(byte[] query, boolean isUdp, InetAddress client, InetAddress server);
    }

    private final EventLoops loops = new EventLoops();
    private final UdpSockets udp;
    private final Executor executor;
    private final Handler handler;

    private DnsListener(InetSocketAddress address, Executor executor, Handler handler) {
        this.udp = new UdpSockets(
                new Bootstrap()
                        .group(loops.workers())
                        .channel(loops.datagramType())
                        .option(ChannelOption.SO_RCVBUF, RECEIVE_BUFFER_BYTES)
                        .handler(new UdpHandler()),
                address);
        this.executor = executor;
        this.handler = handler;
    }

    /**
     * Starts the server.
     *
     * @param executor runs the handler; a query that it rejects is dropped
     * @throws IOException if the port cannot be bound
     */
    public static DnsListener start(String host, int port, int connectionsMax, Executor executor, Handler handler)
            throws IOException {
        InetSocketAddress address = new InetSocketAddress(host, port);
        DnsListener server = new DnsListener(address, executor, handler);
        // Bind TCP first, to detect a port that is in use. The UDP sockets allow port sharing, so they would not fail.
        ChannelFuture bindFuture =
                server.tcpBootstrap(connectionsMax).bind(address).awaitUninterruptibly();
        if (bindFuture.isSuccess()) {
            bindFuture = server.udp.bind();
        }
        if (!bindFuture.isSuccess()) {
            server.close();
            throw new BindFailedException("dns", host, port, bindFuture.cause());
        }
        return server;
    }

    private ServerBootstrap tcpBootstrap(int connectionsMax) {
        return new ServerBootstrap()
                .group(loops.acceptors(), loops.workers())
                .channel(loops.channelType())
                .handler(new TcpAcceptor(new ConnectionTable(0, connectionsMax, "DNS", TransportEvents.NONE)))
                .childOption(
                        ChannelOption.WRITE_BUFFER_WATER_MARK,
                        new WriteBufferWaterMark(UNSENT_BYTES_MAX / 2, UNSENT_BYTES_MAX))
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline()
                                .addLast(
                                        new LengthFieldBasedFrameDecoder(
                                                QUERY_BYTES_MAX, 0, LENGTH_PREFIX_BYTES, 0, LENGTH_PREFIX_BYTES),
                                        new ReadTimeoutHandler(IDLE_SECONDS),
                                        new LengthFieldPrepender(LENGTH_PREFIX_BYTES),
                                        new TcpHandler());
                    }
                });
    }

    /** Returns the response, or empty if the query is to be dropped, as when the channel's write buffer is full. */
    private Optional<ByteBuf> respond(
            ChannelHandlerContext context, byte[] query, boolean isUdp, SocketAddress client, SocketAddress server) {
        return context.channel().isWritable()
                ? handler.respond(query, isUdp, ip(client), ip(server)).map(Unpooled::wrappedBuffer)
                : Optional.empty();
    }

    private static InetAddress ip(SocketAddress address) {
        return ((InetSocketAddress) address).getAddress();
    }

    @ChannelHandler.Sharable
    private final class UdpHandler extends SimpleChannelInboundHandler<DatagramPacket> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, DatagramPacket query) {
            byte[] wire = ByteBufUtil.getBytes(query.content());
            executor.execute(() -> respond(context, wire, true, query.sender(), query.recipient())
                    .map(response -> new DatagramPacket(response, query.sender()))
                    .ifPresent(response -> udp.send(context.channel(), ip(query.recipient()), response)));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            LOG.debug("DNS over UDP", cause);
        }
    }

    /** Answers queries over TCP. Closes the connection if a message is not a query, or responses pile up unread. */
    private final class TcpHandler extends SimpleChannelInboundHandler<ByteBuf> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf query) {
            Channel channel = context.channel();
            byte[] wire = ByteBufUtil.getBytes(query);
            executor.execute(() -> respond(context, wire, false, channel.remoteAddress(), channel.localAddress())
                    .ifPresentOrElse(context::writeAndFlush, context::close));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            var unused = context.close();
        }
    }

    @Override
    public void close() {
        loops.close();
    }
}
