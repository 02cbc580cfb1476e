package io.meshkit.dns;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.socket.DatagramPacket;
import io.omnirelay.transport.http.EventLoops;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The UDP sockets of the DNS server.
 *
 * <p>A client ignores a response from an address other than the one that it queried (RFC 2181, 4.1). A socket bound to
 * the wildcard address sends from whichever address the routing table picks, and Netty cannot override that. So each
 * local address gets its own socket: those of the interfaces at start-up, and on Linux any other IPv4 address on its
 * first query. Thread-safe.
 */
final class UdpSockets {
    private static final Logger LOG = LoggerFactory.getLogger(UdpSockets.class);

    /**
     * The maximum number of per-address sockets opened at start-up. Later queries may raise the total to twice this.
     */
    private static final int SOCKETS_MAX = 32;

    /** Holds a burst of queries, of which Linux's default holds about 250. The kernel may grant less. */
    private static final int RECEIVE_BUFFER_BYTES = 1 << 20;

    private final Bootstrap bootstrap;
    private final InetSocketAddress address;
    private final Map<InetAddress, ChannelFuture> byAddress = new HashMap<>();

    /**
     * Prepares the sockets without binding them.
     *
     * @param handler the handler that all sockets share
     */
    UdpSockets(EventLoops loops, InetSocketAddress address, ChannelHandler handler) {
        this.address = address;
        this.bootstrap = new Bootstrap()
                .group(loops.workers())
                .channel(loops.datagramType())
                .option(ChannelOption.SO_RCVBUF, RECEIVE_BUFFER_BYTES)
                .handler(handler);
        if (isWildcard() && loops.datagramType() == EpollDatagramChannel.class) {
            // The wildcard socket and the per-address sockets must share the port. Unlike SO_REUSEADDR, SO_REUSEPORT
            // does not let processes of other users bind it too.
            bootstrap.option(EpollChannelOption.SO_REUSEPORT, true).option(EpollChannelOption.IP_RECVORIGDSTADDR, true);
        } else if (isWildcard()) {
            bootstrap.option(ChannelOption.SO_REUSEADDR, true);
        }
    }

    private boolean isWildcard() {
        return !address.isUnresolved() && address.getAddress().isAnyLocalAddress();
    }

    ChannelFuture bind() {
        ChannelFuture bindResult = bootstrap.bind(address).awaitUninterruptibly();
        if (bindResult.isSuccess() && isWildcard()) {
            boolean ipv6 =
                    ((InetSocketAddress) bindResult.channel().localAddress()).getAddress() instanceof Inet6Address;
            try {
                NetworkInterface.networkInterfaces()
                        .flatMap(NetworkInterface::inetAddresses)
                        .filter(local -> !local.isLinkLocalAddress() && (ipv6 || local instanceof Inet4Address))
                        .limit(SOCKETS_MAX)
                        .map(this::getOrBindSocket)
                        .filter(Objects::nonNull)
                        .forEach(ChannelFuture::awaitUninterruptibly);
            } catch (SocketException e) {
                LOG.warn(
                        "Failed to list the addresses of this machine; DNS responses may come from an address other"
                                + " than the one that was queried, and clients ignore such responses. If DNS queries"
                                + " time out, restart this process",
                        e);
            }
        }
        return bindResult;
    }

    /**
     * Sends the response from the queried address if a socket can be bound to it, and otherwise from the receiving
     * socket.
     */
    void send(Channel receiver, InetAddress queriedAddress, DatagramPacket response) {
        ChannelFuture addressSocket =
                isWildcard() && !queriedAddress.isAnyLocalAddress() ? getOrBindSocket(queriedAddress) : null;
        if (addressSocket == null) {
            var unused = receiver.writeAndFlush(response);
        } else {
            var unused = addressSocket.addListener(bindResult ->
                    (bindResult.isSuccess() ? addressSocket.channel() : receiver).writeAndFlush(response));
        }
    }

    private synchronized @Nullable ChannelFuture getOrBindSocket(InetAddress local) {
        ChannelFuture socket = byAddress.get(local);
        if (socket == null && byAddress.size() < 2 * SOCKETS_MAX) {
            socket = bootstrap.bind(local, address.getPort());
            byAddress.put(local, socket);
        }
        return socket;
    }
}
