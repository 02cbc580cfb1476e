package io.omnirelay.transport.client.http3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.MaxMessagesRecvByteBufAllocator;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDatagramChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ClientLoopsTest {
    private final SharedLoop loop = ClientLoops.acquire();

    @AfterEach
    void release() {
        ClientLoops.release(loop);
    }

    @Test
    void receiveInBundles_readsAsManyInARoundAsWithout() throws Exception {
        assumeTrue(Epoll.isAvailable(), "only Linux hands over packets in bundles");
        EpollDatagramChannel socket = new EpollDatagramChannel();
        loop.eventLoop().register(socket).sync();
        try {
            int without = readsInARound(socket);

            ClientLoops.prepare(socket);

            assertThat(readsInARound(socket)).isEqualTo(without).isGreaterThan(1);
        } finally {
            socket.close().sync();
        }
    }

    @Test
    void socketThatIsClosedWhileItReads_takesNoDataFromOtherSockets() throws Exception {
        assumeTrue(Epoll.isAvailable(), "only Netty's epoll transport reads from a socket after closing it");
        InetSocketAddress loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        List<SocketChannel> others = new CopyOnWriteArrayList<>();
        EpollDatagramChannel socket = new EpollDatagramChannel();
        try (ServerSocketChannel listener = ServerSocketChannel.open().bind(loopback);
                DatagramChannel sender = DatagramChannel.open()) {
            ClientLoops.prepare(socket);
            socket.pipeline().addLast(new SimpleChannelInboundHandler<Object>() {
                @Override
                protected void channelRead0(ChannelHandlerContext ctx, Object packet) throws IOException {
                    ctx.close();
                    // A new socket gets the lowest free file descriptor.
                    connectAndSendOneByte(listener, others);
                }
            });
            loop.eventLoop().register(socket).sync();
            socket.bind(loopback).sync();

            sender.send(ByteBuffer.allocate(1), socket.localAddress());
            socket.closeFuture().sync();
            socket.eventLoop().submit(() -> {}).sync();

            assertThat(others).isNotEmpty();
            for (SocketChannel other : others) {
                assertThat(other.read(ByteBuffer.allocate(1))).isOne();
            }
        } finally {
            for (SocketChannel other : others) {
                other.close();
            }
        }
    }

    /** Adds both ends of some connections to the list. Each end has received one byte, followed by the end of input. */
    private static void connectAndSendOneByte(ServerSocketChannel listener, List<SocketChannel> sockets)
            throws IOException {
        for (int i = 0; i < 16; i++) {
            sockets.add(SocketChannel.open(listener.getLocalAddress()));
            sockets.add(listener.accept());
        }
        for (SocketChannel socket : sockets) {
            socket.write(ByteBuffer.allocate(1));
            socket.shutdownOutput();
        }
    }

    private static int readsInARound(EpollDatagramChannel socket) {
        MaxMessagesRecvByteBufAllocator buffers = socket.config().getRecvByteBufAllocator();
        return buffers.maxMessagesPerRead();
    }
}
