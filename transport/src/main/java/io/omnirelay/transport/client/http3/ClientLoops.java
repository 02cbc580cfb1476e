package io.omnirelay.transport.client.http3;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.DatagramChannel;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.handler.codec.quic.Quic;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.omnirelay.transport.client.LastConnection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The event loops that all HTTP/3 client channels of a process share, with helpers for their UDP sockets. A loop exists
 * only while a channel uses it. Thread-safe.
 */
final class ClientLoops {
    /** One loop is enough for a client of a quorum. A process with many clients gets up to one for each processor. */
    private static final int CHANNELS_PER_LOOP = 16;

    private static final IoHandlerFactory IO_HANDLERS =
            Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
    private static final ThreadFactory THREADS = new DefaultThreadFactory("omnirelay-http3", true);
    private static final Map<SharedLoop, Integer> CHANNEL_COUNTS = new HashMap<>();

    /** How long to wait for the event loops to run their pending tasks. */
    private static final long STOP_TIMEOUT_MS = 100;

    /** The largest batch that generic receive offload (GRO) delivers; a smaller buffer would truncate it. */
    private static final int GRO_BYTES_MAX = 64 << 10;

    static {
        // A short-lived program runs this action just before it halts the JVM.
        LastConnection.onEnd(ClientLoops::stop);
    }

    private ClientLoops() {}

    /** Returns the loop for a new channel, which must release it when it has terminated. */
    static synchronized SharedLoop acquire() {
        boolean mayGrow = CHANNEL_COUNTS.size() < Runtime.getRuntime().availableProcessors();
        SharedLoop loop = CHANNEL_COUNTS.entrySet().stream()
                .filter(entry -> !mayGrow || entry.getValue() < CHANNELS_PER_LOOP)
                .min(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .orElseGet(() -> new SharedLoop(new SingleThreadIoEventLoop(null, THREADS, IO_HANDLERS)));
        CHANNEL_COUNTS.merge(loop, 1, Integer::sum);
        return loop;
    }

    static synchronized void release(SharedLoop loop) {
        if (CHANNEL_COUNTS.merge(loop, -1, Integer::sum) == 0) {
            CHANNEL_COUNTS.remove(loop);
            var unused = loop.eventLoop().shutdownGracefully(0, STOP_TIMEOUT_MS, TimeUnit.MILLISECONDS);
        }
    }

    private static synchronized List<SharedLoop> loops() {
        return List.copyOf(CHANNEL_COUNTS.keySet());
    }

    /**
     * Lets each event loop run its pending tasks, and then parks it forever. A halting JVM would otherwise wait 0.3 s
     * for these threads, because they wait for the network in native code.
     */
    private static void stop() {
        List<SharedLoop> loops = loops();
        CountDownLatch stopped = new CountDownLatch(loops.size());
        for (SharedLoop loop : loops) {
            loop.execute(() -> {
                stopped.countDown();
                while (true) {
                    LockSupport.park(ClientLoops.class);
                }
            });
        }
        try {
            var unused = stopped.await(STOP_TIMEOUT_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    static Class<? extends DatagramChannel> datagramType() {
        return Epoll.isAvailable() ? EpollDatagramChannel.class : NioDatagramChannel.class;
    }

    /** Prepares a new UDP socket, before any handler is added to it. */
    static void prepare(Channel socket) {
        enableGro(socket);
        socket.pipeline().addLast(new DeferredClose());
    }

    /** Enables UDP GRO where it is supported, so that the kernel delivers several packets per read. */
    private static void enableGro(Channel socket) {
        if (socket instanceof EpollDatagramChannel epoll) {
            try {
                // By default a new allocator would end each read loop after one packet.
                var buffers = new FixedRecvByteBufAllocator(GRO_BYTES_MAX)
                        .maxMessagesPerRead(epoll.metadata().defaultMaxMessagesPerRead());
                epoll.config().setUdpGro(true).setRecvByteBufAllocator(buffers);
            } catch (ChannelException e) {
                // GRO is unsupported before Linux 5.0 and in some sandboxes; packets then arrive one by one.
            }
        }
    }

    /** Throws UnsupportedOperationException if the native QUIC library does not load. */
    static void requireQuic() {
        if (!Quic.isAvailable()) {
            throw new UnsupportedOperationException(
                    "HTTP/3 is not available: the native QUIC library failed to load", Quic.unavailabilityCause());
        }
    }
}
