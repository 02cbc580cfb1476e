package io.omnirelay.transport.internal.connections;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.omnirelay.transport.TransportEvents;

/** The handler of a listening TCP channel that adds each accepted connection to a {@link ConnectionTable}. */
@Sharable
public final class TcpAcceptor extends ChannelInboundHandlerAdapter {
    /** Data that the kernel has taken is sent in order, so it takes little: a small response can then pass a large one. */
    private static final long UNSENT_BYTES_MAX = 32 << 10;

    private final ConnectionTable table;
    private final boolean countsOnlyHandshakes;

    public TcpAcceptor(ConnectionTable table) {
        this(table, false);
    }

    private TcpAcceptor(ConnectionTable table, boolean countsOnlyHandshakes) {
        this.table = table;
        this.countsOnlyHandshakes = countsOnlyHandshakes;
    }

    /** For a port that requires a client certificate: limits only the connections that have not presented one yet. */
    public static TcpAcceptor limitingHandshakes(int max, String limitName, TransportEvents events) {
        return new TcpAcceptor(new ConnectionTable(0, max, limitName, events), true);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object msg) {
        Channel connection = (Channel) msg;
        ClosingSockets closing = table.closingSockets;
        ConnectionSlot slot = table.add(connection, connection::remoteAddress, () -> closing.close(connection));
        if (slot == null) {
            connection.unsafe().closeForcibly();
            return;
        }
        if (connection instanceof EpollSocketChannel socket) {
            socket.config().setTcpNotSentLowAt(UNSENT_BYTES_MAX);
        }
        connection.pipeline().addFirst(new StageReporter(slot));
        ctx.fireChannelRead(msg);
        closing.pauseIfBehind(ctx.channel());
    }

    private final class StageReporter extends ChannelInboundHandlerAdapter {
        private final ConnectionSlot slot;

        StageReporter(ConnectionSlot slot) {
            this.slot = slot;
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object msg) {
            table.advance(slot, ConnectionSlot.Stage.HANDSHAKING);
            SslHandler tls = ctx.pipeline().get(SslHandler.class);
            // Without TLS, this handler stays, so that each request makes its connection the newest.
            if (tls != null) {
                ctx.pipeline().remove(this);
                tls.handshakeFuture().addListener(handshake -> {
                    if (handshake.isSuccess() && countsOnlyHandshakes) {
                        table.remove(slot);
                    } else if (handshake.isSuccess()) {
                        slot.onEstablished(tls.engine().getSession());
                    }
                });
            }
            ctx.fireChannelRead(msg);
        }
    }
}
