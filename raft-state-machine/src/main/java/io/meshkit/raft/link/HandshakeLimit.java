package io.meshkit.raft.link;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.ServerChannel;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.Epoll;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.EpollEventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.EpollServerSocketChannel;
import org.apache.ratis.thirdparty.io.netty.channel.nio.NioEventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioServerSocketChannel;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandler;
import org.apache.ratis.thirdparty.io.netty.util.concurrent.DefaultThreadFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the connections on the Raft port that have not presented a member's certificate, so that they cannot use up
 * the process's file descriptors. A new one replaces the oldest of the largest group with the same address and progress.
 * The other ports apply the same rule in the transport module, which cannot be used with the copy of Netty inside Ratis.
 *
 * <p>Runs on the listener's event loop.
 */
public final class HandshakeLimit extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(HandshakeLimit.class);
    private static final int HANDSHAKES_MAX = 32;

    // gRPC accepts a channel factory only together with event loops. These are shared, like its default ones.
    private static final EventLoopGroup ACCEPTOR = newGroup("raft-accept", 1);
    private static final EventLoopGroup WORKERS =
            newGroup("raft-io", Math.max(2, Runtime.getRuntime().availableProcessors()));

    /** The oldest comes first. */
    private final List<Channel> pending = new ArrayList<>();

    private record Origin(@Nullable InetAddress address, boolean hasBegunTls) {
        static Origin of(Channel connection) {
            return new Origin(
                    connection.remoteAddress() instanceof InetSocketAddress remote ? remote.getAddress() : null,
                    connection.pipeline().get(SslHandler.class) != null);
        }
    }

    private HandshakeLimit() {}

    /** Installs the limit on a server that requires client certificates. */
    public static NettyServerBuilder installOn(NettyServerBuilder server) {
        return server.bossEventLoopGroup(ACCEPTOR).workerEventLoopGroup(WORKERS).channelFactory(() -> {
            ServerChannel listener =
                    Epoll.isAvailable() ? new EpollServerSocketChannel() : new NioServerSocketChannel();
            listener.pipeline().addLast(new HandshakeLimit());
            return listener;
        });
    }

    private static EventLoopGroup newGroup(String name, int threads) {
        DefaultThreadFactory factory = new DefaultThreadFactory(name, true);
        return Epoll.isAvailable()
                ? new EpollEventLoopGroup(threads, factory)
                : new NioEventLoopGroup(threads, factory);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
        pending.removeIf(connection -> !connection.isOpen() || isAuthenticated(connection));
        if (pending.size() >= HANDSHAKES_MAX) {
            evict(context);
        }
        pending.add((Channel) accepted);
        context.fireChannelRead(accepted);
    }

    private void evict(ChannelHandlerContext listener) {
        Map<Origin, List<Channel>> groups =
                pending.stream().collect(Collectors.groupingBy(Origin::of, LinkedHashMap::new, Collectors.toList()));
        Channel victim = Collections.max(groups.values(), Comparator.comparingInt(List::size))
                .getFirst();
        pending.remove(victim);
        LOG.warn(
                "Closed a connection from {} on the Raft port, because the limit of {} pending TLS"
                        + " handshakes was reached. Established connections are not affected. If this"
                        + " repeats, allow only members to reach the port",
                victim.remoteAddress(),
                HANDSHAKES_MAX);
        // Accepting faster than the workers close would use up the descriptors after all.
        listener.channel().config().setAutoRead(false);
        var unused = victim.close()
                .addListener(closed -> listener.executor()
                        .execute(() -> listener.channel().config().setAutoRead(true)));
    }

    private static boolean isAuthenticated(Channel connection) {
        SslHandler tls = connection.pipeline().get(SslHandler.class);
        return tls != null && tls.handshakeFuture().isSuccess();
    }
}
