package io.meshkit.bench.systems;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Opens gRPC connections from simulated application instances to the nodes of one system, for the fleet benchmark,
 * which runs thousands of such clients in one process. It spreads the instances over the nodes and limits the number of
 * concurrent handshakes. Thread-safe.
 */
final class GrpcConnector {
    /**
     * Limits concurrent handshakes, because all simulated instances share a few I/O threads. If thousands of handshakes
     * were queued there, keep-alives would time out before they had been sent.
     */
    private static final int HANDSHAKES_MAX = 512;

    private static final long CONNECT_TIMEOUT_SECONDS = 20;

    private final List<InetSocketAddress> addresses;
    private final @Nullable SslContext tls;
    private final Semaphore handshakePermits = new Semaphore(HANDSHAKES_MAX, true);

    /** Creates a connector that uses TLS, or plain text if {@code tls} is null. */
    GrpcConnector(List<InetSocketAddress> addresses, @Nullable SslContext tls) {
        this.addresses = List.copyOf(addresses);
        this.tls = tls;
    }

    /**
     * Connects to one of the nodes, and tries each at most once.
     *
     * @param instanceNumber determines the order, so that instances spread evenly over the nodes that are running
     */
    ManagedChannel connect(int instanceNumber) throws IOException, InterruptedException {
        handshakePermits.acquire();
        try {
            for (InetSocketAddress address : FleetInstance.connectionOrder(addresses, instanceNumber)) {
                ManagedChannel channel = open(address);
                try {
                    if (awaitReady(channel)) {
                        return channel;
                    }
                } catch (InterruptedException e) {
                    channel.shutdownNow();
                    throw e;
                }
                channel.shutdownNow();
            }
        } finally {
            handshakePermits.release();
        }
        throw new IOException("none of the nodes " + addresses + " accepts a connection");
    }

    private ManagedChannel open(InetSocketAddress address) {
        NettyChannelBuilder builder =
                NettyChannelBuilder.forAddress(address).directExecutor().disableRetry();
        return (tls == null ? builder.usePlaintext() : builder.sslContext(tls)).build();
    }

    private static boolean awaitReady(ManagedChannel channel) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(CONNECT_TIMEOUT_SECONDS);
        while (true) {
            ConnectivityState state = channel.getState(true);
            if (state != ConnectivityState.IDLE && state != ConnectivityState.CONNECTING) {
                return state == ConnectivityState.READY;
            }
            CountDownLatch stateChanged = new CountDownLatch(1);
            channel.notifyWhenStateChanged(state, stateChanged::countDown);
            if (!stateChanged.await(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                return false;
            }
        }
    }
}
