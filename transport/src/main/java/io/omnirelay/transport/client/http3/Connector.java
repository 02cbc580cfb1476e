package io.omnirelay.transport.client.http3;

import io.meshkit.api.internal.Quantities;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http3.DefaultHttp3SettingsFrame;
import io.netty.handler.codec.http3.Http3;
import io.netty.handler.codec.http3.Http3ClientConnectionHandler;
import io.netty.handler.codec.http3.Http3Settings;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.util.concurrent.Future;
import io.omnirelay.transport.client.http3.Http3ConnectException.Kind;
import io.omnirelay.transport.internal.DaemonThreads;
import io.omnirelay.transport.internal.SerialExecutor;
import io.omnirelay.transport.internal.connections.UdpSockets;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Establishes one QUIC connection for an HTTP/3 client channel. It resolves the host name, and tries each address in
 * turn with a new UDP socket and a handshake. The server must answer within the connect timeout. It calls connect() on the socket,
 * so that the kernel reports a closed port at once.
 */
final class Connector {
    /** A server that has answered may have queued the handshake, and starting again would only lose that place. */
    private static final Duration ANSWERED_TIMEOUT_MIN = Duration.ofSeconds(10);

    /** Creates one codec at a time, because many at once would take the CPU from the event loop. */
    private static final Executor CODEC_CREATION = new SerialExecutor(DaemonThreads.POOL);

    private final ChannelSettings settings;
    private final EventLoop loop;
    private final Runnable onPacket;
    private final Supplier<Connection> onConnected;
    private final Consumer<Http3ConnectException> onFailed;
    private @Nullable Attempt currentAttempt;
    private boolean aborted;
    private volatile boolean isPreparing;
    private volatile boolean packetReceived;
    private volatile long firstPacketSentNanos;

    private Connector(
            ChannelSettings settings,
            EventLoop loop,
            Runnable onPacket,
            Supplier<Connection> onConnected,
            Consumer<Http3ConnectException> onFailed) {
        this.settings = settings;
        this.loop = loop;
        this.onPacket = onPacket;
        this.onConnected = onConnected;
        this.onFailed = onFailed;
    }

    /**
     * Starts connecting. Exactly one of the two callbacks is called, on the event loop.
     *
     * @param onConnected called on success; returns the connection to which the QUIC channel is then attached
     */
    static Connector connect(
            ChannelSettings settings,
            EventLoop loop,
            Runnable onPacket,
            Supplier<Connection> onConnected,
            Consumer<Http3ConnectException> onFailed) {
        Connector connector = new Connector(settings, loop, onPacket, onConnected, onFailed);
        // Resolving a name blocks, and the event loop also serves other connections.
        DaemonThreads.POOL.execute(connector::resolve);
        return connector;
    }

    /** Returns true while the codec is being created, or waits for its turn. Thread-safe. */
    boolean isPreparing() {
        return isPreparing;
    }

    /** Returns true once a packet has been received from the server. Thread-safe. */
    boolean hasReceivedPacket() {
        return packetReceived;
    }

    /** Returns the time since the first packet was sent, or 0 before that. Thread-safe. */
    long nanosSinceFirstPacket() {
        long startNanos = firstPacketSentNanos;
        return startNanos == 0 ? 0 : System.nanoTime() - startNanos;
    }

    /** Makes the attempt fail promptly. Must be called on the event loop. */
    void abort() {
        aborted = true;
        if (currentAttempt != null) {
            currentAttempt.fail(new CancellationException("the channel was shut down"));
        }
    }

    private void reportFailure(Throwable cause) {
        loop.execute(() -> onFailed.accept(ConnectFailures.classify(cause)));
    }

    private void resolve() {
        try {
            prepare(InetAddress.getAllByName(settings.host()), 0);
        } catch (UnknownHostException e) {
            reportFailure(e);
        }
    }

    /**
     * Creates the QUIC codec for an address and schedules its attempt. The codec is created off the event loop, because
     * that is slow: quiche (the native QUIC library) parses all system CAs, although Netty does not use them.
     */
    private void prepare(InetAddress[] addresses, int index) {
        isPreparing = true;
        CODEC_CREATION.execute(() -> {
            try {
                ChannelHandler codec = createCodec();
                loop.execute(() -> startAttempt(addresses, index, codec));
            } catch (RuntimeException | Error e) {
                reportFailure(e);
            } finally {
                isPreparing = false;
            }
        });
    }

    private void startAttempt(InetAddress[] addresses, int index, ChannelHandler codec) {
        InetSocketAddress remote = new InetSocketAddress(addresses[index], settings.port());
        Attempt attempt = new Attempt(cause -> {
            if (index + 1 < addresses.length && !aborted) {
                prepare(addresses, index + 1);
            } else {
                onFailed.accept(ConnectFailures.classify(cause));
            }
        });
        currentAttempt = attempt;
        ChannelFuture socket = new Bootstrap()
                .group(loop)
                // The address is resolved already, and Netty's resolver would start a thread when the loop ends.
                .disableResolver()
                .channel(ClientLoops.datagramType())
                .option(ChannelOption.SO_RCVBUF, UdpSockets.HTTP3_BUFFER_BYTES)
                .option(ChannelOption.SO_SNDBUF, UdpSockets.HTTP3_BUFFER_BYTES)
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        ClientLoops.prepare(channel);
                        channel.pipeline().addLast(attempt.liveness, codec, attempt);
                    }
                })
                .connect(remote);
        socket.addListener(future -> {
            if (aborted) {
                socket.channel().close();
                attempt.fail(new CancellationException("the channel was shut down"));
            } else if (future.isSuccess()) {
                attempt.handshake(socket.channel(), remote);
            } else {
                attempt.fail(future.cause());
            }
        });
    }

    private ChannelHandler createCodec() {
        // Allows the server a few unidirectional streams beyond those that HTTP/3 requires.
        return Http3.newQuicClientCodecBuilder()
                .sslEngineProvider(channel ->
                        settings.tls().get().newEngine(channel.alloc(), settings.serverName(), settings.port()))
                .maxIdleTimeout(settings.idleTimeout().toMillis(), TimeUnit.MILLISECONDS)
                .initialMaxData(settings.connectionWindowBytes())
                .initialMaxStreamDataBidirectionalLocal(settings.streamWindowBytes())
                .initialMaxStreamDataUnidirectional(settings.streamWindowBytes())
                .initialMaxStreamsUnidirectional(Http3.MIN_INITIAL_MAX_STREAMS_UNIDIRECTIONAL + 5L)
                .build();
    }

    /** The attempt for one address. It is also the socket's last handler, which receives the kernel's errors. */
    private final class Attempt extends ChannelInboundHandlerAdapter {
        private final Consumer<Throwable> onFailure;
        private final PacketActivityTracker liveness = new PacketActivityTracker(() -> {
            packetReceived = true;
            this.isAnswered = true;
            onPacket.run();
        });
        private @Nullable Channel socket;
        private @Nullable Connection connection;
        private boolean finished;
        private boolean isAnswered;

        Attempt(Consumer<Throwable> onFailure) {
            this.onFailure = onFailure;
        }

        void handshake(Channel udp, InetSocketAddress remote) {
            socket = udp;
            Future<QuicChannel> handshake = QuicChannel.newBootstrap(udp)
                    .handler(new ChannelInitializer<QuicChannel>() {
                        @Override
                        protected void initChannel(QuicChannel channel) {
                            channel.pipeline().addLast(newHttp3Handler(), new ConnectionErrorHandler());
                        }
                    })
                    .remoteAddress(remote)
                    .connect();
            firstPacketSentNanos = System.nanoTime();
            loop.schedule(this::onTimeout, settings.connectTimeout().toMillis(), TimeUnit.MILLISECONDS);
            handshake.addListener(future -> {
                if (!future.isSuccess()) {
                    fail(future.cause());
                } else if (finished) {
                    handshake.getNow().close();
                } else {
                    finished = true;
                    Connection newConnection = onConnected.get();
                    connection = newConnection;
                    newConnection.attach(udp, handshake.getNow(), liveness);
                }
            });
        }

        private ChannelHandler newHttp3Handler() {
            LongFunction<ChannelHandler> noPushStreamHandlers = null;
            LongFunction<ChannelHandler> noUnknownStreamHandlers = null;
            boolean disableQpackDynamicTable = true;
            return new Http3ClientConnectionHandler(
                    new ControlFrames(() -> connection),
                    noPushStreamHandlers,
                    noUnknownStreamHandlers,
                    new DefaultHttp3SettingsFrame(http3Settings()),
                    disableQpackDynamicTable);
        }

        private Http3Settings http3Settings() {
            // Disables QPACK's dynamic table, and accepts header sections of up to twice the configured limit.
            return Http3Settings.defaultSettings()
                    .qpackMaxTableCapacity(0)
                    .qpackBlockedStreams(0)
                    .maxFieldSectionSize(2L * Connector.this.settings.headerBytesMax());
        }

        private void onTimeout() {
            if (!isAnswered) {
                fail(new Http3ConnectException(
                        Kind.NO_ANSWER, "no answer within " + Quantities.format(settings.connectTimeout()), null));
            } else if (!finished) {
                Duration limit = Collections.max(List.of(settings.connectTimeout(), ANSWERED_TIMEOUT_MIN));
                loop.schedule(
                        () -> fail(new Http3ConnectException(
                                Kind.TIMEOUT,
                                "the handshake did not complete within " + Quantities.format(limit),
                                null)),
                        limit.minus(settings.connectTimeout()).toMillis(),
                        TimeUnit.MILLISECONDS);
            }
        }

        private void fail(Throwable cause) {
            if (finished) {
                return;
            }
            finished = true;
            if (socket != null) {
                socket.close();
            }
            onFailure.accept(cause);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            // During the handshake, a socket error fails the attempt. Afterwards fail() does nothing: the error may be
            // transient, so the connection probes the server instead.
            fail(cause);
            if (connection != null) {
                connection.onSocketError(cause);
            }
        }

        /**
         * Closes the QUIC connection after an error, which fails its calls. It is installed before the handshake,
         * because a handshake can still complete after the attempt has failed. Netty then reports that it cannot open
         * the control stream of the closed connection.
         */
        private final class ConnectionErrorHandler extends ChannelInboundHandlerAdapter {
            @Override
            public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
                fail(cause);
                ctx.close();
            }
        }
    }
}
