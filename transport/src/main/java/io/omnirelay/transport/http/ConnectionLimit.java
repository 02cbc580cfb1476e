package io.omnirelay.transport.http;

import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.omnirelay.transport.TransportEvents;
import io.omnirelay.transport.TransportLimits;
import io.omnirelay.transport.internal.connections.TcpAcceptor;

/**
 * Enforces the limit on open TCP connections. It is installed on a listening channel. See
 * {@link TransportLimits#spareConnections} for which connection is closed at the limit.
 */
@Sharable
public final class ConnectionLimit extends ChannelInboundHandlerAdapter {
    private final TcpAcceptor acceptor;

    /** Creates a limit that also enforces {@link TransportLimits#socketsMax} across all listeners on these loops. */
    public ConnectionLimit(TransportLimits limits, EventLoops loops, TransportEvents events) {
        acceptor =
                new TcpAcceptor(loops.sockets(limits, events).part(limits.connectionsMax(), "limits.connections-max"));
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object msg) {
        acceptor.channelRead(ctx, msg);
    }
}
