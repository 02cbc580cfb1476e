package io.omnirelay.transport.client.http3;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.http3.Http3;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicConnectionCloseEvent;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamLimitChangedEvent;
import io.netty.handler.codec.quic.QuicStreamType;
import io.netty.util.concurrent.Future;
import io.omnirelay.transport.NegotiatedTransport;
import io.omnirelay.transport.tls.ClientTlsFailures;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * One QUIC connection of an HTTP/3 client channel. It opens a request stream for each gRPC call, and fails its streams
 * when the {@link Watchdog} finds that the server is unresponsive. After the server's GOAWAY it drains: it accepts no
 * new calls, and closes when its streams have finished.
 *
 * <p>It also drains after {@value #RESETS_MAX} reset streams, because Netty leaks some memory for each until the
 * connection closes. Runs on the event loop.
 */
final class Connection extends ChannelInboundHandlerAdapter {
    private static final int RESETS_MAX = 10_000;

    private final ConnectionManager connectionManager;
    private final Map<Long, ClientStream> streams = new HashMap<>();
    private @Nullable QuicChannel channel;
    private Attributes attributes = Attributes.EMPTY;
    private final Duration silenceTimeout;
    private @Nullable Watchdog watchdog;
    private boolean draining;
    private boolean closed;
    private int resets;
    private @Nullable Throwable closeCause;

    /** Creates a connection that is considered dead if the server ignores a ping for {@code silenceTimeout}. */
    Connection(ConnectionManager connectionManager, Duration silenceTimeout) {
        this.connectionManager = connectionManager;
        this.silenceTimeout = silenceTimeout;
    }

    /** Starts using the QUIC channel after its handshake has completed. */
    void attach(Channel socket, QuicChannel quic, PacketActivityTracker packetActivity) {
        channel = quic;
        watchdog = new Watchdog(quic, packetActivity, silenceTimeout, () -> !streams.isEmpty(), this::onUnresponsive);
        watchdog.start();
        attributes = buildAttributes(quic);
        quic.pipeline().addLast(this);
        quic.closeFuture().addListener(future -> {
            socket.close();
            onClosed();
        });
    }

    private static Attributes buildAttributes(QuicChannel quic) {
        Attributes.Builder builder = Attributes.newBuilder()
                .set(
                        NegotiatedTransport.KEY,
                        new NegotiatedTransport(
                                NegotiatedTransport.Protocol.HTTP_3,
                                NegotiatedTransport.Style.GRPC,
                                NegotiatedTransport.Encoding.PROTOBUF));
        if (quic.remoteSocketAddress() != null) {
            builder.set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, quic.remoteSocketAddress());
        }
        if (quic.localSocketAddress() != null) {
            builder.set(Grpc.TRANSPORT_ATTR_LOCAL_ADDR, quic.localSocketAddress());
        }
        SSLEngine engine = quic.sslEngine();
        if (engine != null) {
            builder.set(Grpc.TRANSPORT_ATTR_SSL_SESSION, engine.getSession());
        }
        return builder.build();
    }

    /** Returns the TLS error with which the server closed the connection, or null. */
    @Nullable
    Throwable closeCause() {
        return closeCause;
    }

    Attributes attributes() {
        return attributes;
    }

    /** Returns true if the server's stream limit allows another request stream. */
    boolean canOpenStream() {
        return channel != null && channel.peerAllowedStreams(QuicStreamType.BIDIRECTIONAL) > 0;
    }

    /** Opens a stream for the call. The caller must have checked {@link #canOpenStream}. */
    void open(Http3ClientCall<?, ?> call) {
        QuicChannel quic = channel;
        if (quic == null) {
            connectionManager.resubmit(call);
            return;
        }
        ClientStream stream = call.newStream(this);
        Future<QuicStreamChannel> streamFuture = Http3.newRequestStreamBootstrap(
                        quic, new ChannelInitializer<QuicStreamChannel>() {
                            @Override
                            protected void initChannel(QuicStreamChannel streamChannel) {
                                streamChannel.pipeline().addFirst(stream.writeCoalescer());
                                streamChannel.pipeline().addLast(stream);
                            }
                        })
                .option(ChannelOption.AUTO_READ, false)
                .create();
        streamFuture.addListener(future -> {
            if (future.isSuccess()) {
                onStreamOpened(streamFuture.getNow(), stream);
            } else {
                stream.onLost(future.cause());
            }
        });
    }

    private void onStreamOpened(QuicStreamChannel streamChannel, ClientStream stream) {
        streams.put(streamChannel.streamId(), stream);
        streamChannel.closeFuture().addListener(future -> onStreamClosed(streamChannel));
        stream.onOpened();
    }

    private void onStreamClosed(QuicStreamChannel stream) {
        streams.remove(stream.streamId());
        // A stream that closes before its input has ended was reset.
        if (!stream.isInputShutdown() && ++resets == RESETS_MAX) {
            drain();
        }
        closeIfDrained();
    }

    /** Handles GOAWAY: the server will not process this stream id or any higher one. */
    void goAway(long firstRefusedStreamId) {
        List<ClientStream> refusedStreams = streams.entrySet().stream()
                .filter(entry -> entry.getKey() >= firstRefusedStreamId)
                .map(Map.Entry::getValue)
                .toList();
        drain();
        refusedStreams.forEach(ClientStream::onRefused);
    }

    void drain() {
        if (!draining) {
            draining = true;
            connectionManager.onDraining(this);
        }
        closeIfDrained();
    }

    private void closeIfDrained() {
        if (draining && streams.isEmpty()) {
            close();
        }
    }

    /**
     * Closes the connection immediately, which fails the calls in flight.
     *
     * <p>It sends QUIC's NO_ERROR. Closing with an HTTP/3 error code before the server has confirmed the handshake can
     * make quiche (the native QUIC library) send acknowledgements endlessly, and Netty offers no way to tell whether
     * the handshake is confirmed.
     */
    void close() {
        if (channel != null) {
            channel.close();
        }
    }

    /** Asks the watchdog to check whether the server is still reachable, after an error on the socket. */
    void onSocketError(Throwable cause) {
        if (watchdog != null) {
            watchdog.probeAfterSocketError(ConnectFailures.isRefusal(cause));
        }
    }

    private void onUnresponsive(String reason) {
        IOException cause = new IOException(reason);
        List.copyOf(streams.values()).forEach(stream -> stream.onLost(cause));
        close();
    }

    private void onClosed() {
        if (!closed) {
            closed = true;
            connectionManager.onClosed(this);
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof QuicConnectionCloseEvent close && close.isTlsError()) {
            // In TLS 1.3 the client's handshake completes before the server rejects its certificate.
            closeCause = ClientTlsFailures.received(QuicConnectionCloseEvent.extractTlsError(close.error()));
        }
        if (event instanceof QuicStreamLimitChangedEvent) {
            // Deferred, because the connection is in the middle of a read.
            ctx.executor().execute(connectionManager::dispatchWaiting);
        }
        ctx.fireUserEventTriggered(event);
    }
}
