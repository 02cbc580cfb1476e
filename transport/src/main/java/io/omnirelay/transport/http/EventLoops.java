package io.omnirelay.transport.http;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.DatagramChannel;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.omnirelay.transport.TransportEvents;
import io.omnirelay.transport.TransportLimits;
import io.omnirelay.transport.internal.connections.ConnectionTable;
import io.omnirelay.transport.internal.connections.TcpAcceptor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The Netty I/O threads that all listeners of one server share. They use epoll where it is available, and otherwise the
 * JDK's NIO.
 */
public final class EventLoops implements AutoCloseable {
    private final EventLoopGroup acceptors;
    private final EventLoopGroup workers;
    private @Nullable ConnectionTable connections;
    private @Nullable ConnectionTable sockets;

    /** Creates the groups; Netty starts their threads on first use. */
    public EventLoops() {
        IoHandlerFactory factory = Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
        acceptors = new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("omnirelay-accept", true), factory);
        workers = new MultiThreadIoEventLoopGroup(
                Math.max(2, Runtime.getRuntime().availableProcessors()),
                new DefaultThreadFactory("omnirelay-io", true),
                factory);
    }

    public EventLoopGroup acceptors() {
        return acceptors;
    }

    public EventLoopGroup workers() {
        return workers;
    }

    /** Returns the connections of all listeners, with the limits of the first one. The result is not public API. */
    public synchronized ConnectionTable connections(TransportLimits limits, TransportEvents events) {
        if (connections == null) {
            connections = ConnectionTable.ofServer(limits, events);
        }
        return connections;
    }

    /** Returns the TCP connections among them. */
    private synchronized ConnectionTable sockets(TransportLimits limits, TransportEvents events) {
        if (sockets == null) {
            sockets = connections(limits, events).part(limits.socketsMax(), "the limit on open files");
        }
        return sockets;
    }

    /** Returns the TCP server channel class that matches these event loops. */
    public Class<? extends ServerChannel> channelType() {
        return Epoll.isAvailable() ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
    }

    /** Returns the UDP channel class that matches these event loops. */
    public Class<? extends DatagramChannel> datagramType() {
        return Epoll.isAvailable() ? EpollDatagramChannel.class : NioDatagramChannel.class;
    }

    /** Creates a TCP server channel of {@link #channelType}. */
    public ServerChannel newChannel() {
        return Epoll.isAvailable() ? new EpollServerSocketChannel() : new NioServerSocketChannel();
    }

    /** Stops the threads, waiting up to 5 s for each group. */
    @Override
    public void close() {
        acceptors.shutdownGracefully(0, 2, TimeUnit.SECONDS);
        workers.shutdownGracefully(0, 2, TimeUnit.SECONDS);
        acceptors.terminationFuture().awaitUninterruptibly(5, TimeUnit.SECONDS);
        workers.terminationFuture().awaitUninterruptibly(5, TimeUnit.SECONDS);
    }

    /**
     * Returns the handler of a listening channel that enforces the listener's limit on TCP connections, and
     * {@link TransportLimits#socketsMax} across all listeners.
     */
    public TcpAcceptor connectionLimit(TransportLimits limits, TransportEvents events) {
        return new TcpAcceptor(sockets(limits, events).part(limits.connectionsMax(), "limits.connections-max"));
    }
}
