package io.omnirelay.transport.http;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.SslHandler;
import io.omnirelay.transport.BindFailedException;
import io.omnirelay.transport.TransportEvents;
import io.omnirelay.transport.TransportLimits;
import io.omnirelay.transport.internal.EstablishedConnections;
import io.omnirelay.transport.internal.tls.HandshakeQueue;
import io.omnirelay.transport.tls.ReloadableSslContext;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import javax.net.ssl.SSLSession;

/**
 * The TCP listener of the server's HTTPS port. It accepts connections, performs the TLS handshake, and serves HTTP/2 or
 * HTTP/1.1 as negotiated by ALPN. For a graceful shutdown, call {@link #drain()} and then {@link #close}.
 */
public final class HttpsListener {
    private static final int BACKLOG = 1024;
    private static final String PLAIN_HTTP_MESSAGE =
            "A plain HTTP request was sent to the HTTPS port. Use https:// instead of http://";
    private static final Duration FORCE_CLOSE_TIMEOUT = Duration.ofSeconds(1);

    private final Channel server;
    private final Set<Channel> connections;

    private HttpsListener(Channel server, Set<Channel> connections) {
        this.server = server;
        this.connections = connections;
    }

    /**
     * Starts the listener.
     *
     * @param port 0 picks a free port
     * @throws BindFailedException if the address cannot be bound
     */
    public static HttpsListener start(
            EventLoops loops,
            String host,
            int port,
            ReloadableSslContext tls,
            TransportLimits limits,
            TransportEvents events,
            RequestStreams streams,
            AltSvc altSvc)
            throws BindFailedException {
        Set<Channel> connections = ConcurrentHashMap.newKeySet();
        HandshakeQueue handshakes = new HandshakeQueue(limits.handshakesPerAddress(), events);
        ServerBootstrap bootstrap = new ServerBootstrap()
                .group(loops.acceptors(), loops.workers())
                .channel(loops.channelType())
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .handler(loops.connectionLimit(limits, events))
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        connections.add(channel);
                        channel.closeFuture().addListener(closed -> connections.remove(channel));
                        SslHandler ssl = tls.newHandler(channel.alloc());
                        ssl.setHandshakeTimeoutMillis(limits.handshakeTimeout().toMillis());
                        // A client that has stopped reading would otherwise delay the close.
                        ssl.setCloseNotifyFlushTimeoutMillis(FORCE_CLOSE_TIMEOUT.toMillis());
                        // PlainHttp responds with the message if a client sends plaintext HTTP. The handshake queue
                        // limits TLS handshakes per client address.
                        channel.pipeline()
                                .addLast(
                                        new PlainHttp(PLAIN_HTTP_MESSAGE),
                                        handshakes.newHandler(ssl.handshakeFuture()),
                                        ssl,
                                        new ProtocolSelector(limits, events, streams, altSvc));
                    }
                });
        ChannelFuture bindFuture = bootstrap.bind(host, port).awaitUninterruptibly();
        Throwable failure = bindFuture.cause();
        if (failure != null) {
            throw new BindFailedException("https", host, port, failure);
        }
        return new HttpsListener(bindFuture.channel(), connections);
    }

    /** Returns the port that the listener is bound to. */
    public int port() {
        return ((InetSocketAddress) server.localAddress()).getPort();
    }

    /** Returns the number of open connections, including those in their handshake. */
    public int openConnections() {
        return connections.size();
    }

    /** Stops accepting connections, and drains the open ones with GOAWAY or {@code Connection: close}. */
    public void drain() {
        server.close().awaitUninterruptibly();
        for (Channel connection : connections) {
            connection.eventLoop().execute(() -> drain(connection));
        }
    }

    /** Drains the established connections whose TLS session matches. */
    public void drain(Predicate<SSLSession> filter) {
        EstablishedConnections.forEach(connections, filter, HttpsListener::drain);
    }

    private static void drain(Channel connection) {
        // The attribute is set once the protocol is negotiated. Before that, the connection has no calls to finish.
        Runnable drainAction = connection.attr(ProtocolSelector.DRAIN).get();
        if (drainAction == null) {
            connection.close();
        } else {
            drainAction.run();
        }
    }

    /** Waits for the connections to close and then aborts the rest. Returns true if none had to be aborted. */
    public boolean close(Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        boolean allClosedInTime = true;
        for (Channel connection : connections) {
            long remainingNanos = Math.max(0, deadline - System.nanoTime());
            if (!connection.closeFuture().await(remainingNanos, TimeUnit.NANOSECONDS)) {
                allClosedInTime = false;
                // Bypasses the pipeline's close(), in which HTTP/2 would wait for its streams again.
                connection.eventLoop().execute(() -> connection.unsafe().close(connection.newPromise()));
                connection.closeFuture().await(FORCE_CLOSE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
            }
        }
        return allClosedInTime;
    }
}
