package io.omnirelay.transport.grpc;

import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ServerChannel;
import io.netty.handler.ssl.SslContext;
import io.omnirelay.transport.BindFailedException;
import io.omnirelay.transport.CallScheduler;
import io.omnirelay.transport.TransportEvents;
import io.omnirelay.transport.TransportLimits;
import io.omnirelay.transport.http.EventLoops;
import io.omnirelay.transport.http.Http2Floods;
import io.omnirelay.transport.internal.EstablishedConnections;
import io.omnirelay.transport.internal.ReflectionServices;
import io.omnirelay.transport.internal.ResponseCompression;
import io.omnirelay.transport.internal.call.ClientPools;
import io.omnirelay.transport.internal.connections.TcpAcceptor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import javax.net.ssl.SSLSession;

/**
 * The server's dedicated gRPC port. It runs grpc-java's Netty server over HTTP/2 and TLS, applies the
 * {@link TransportLimits}, adds the health and reflection services, and supports draining connections.
 */
public final class GrpcListener {
    private static final int KEEP_ALIVE_TIMEOUT_S = 20;

    private final Server server;
    private final Set<Channel> connections;

    private GrpcListener(Server server, Set<Channel> connections) {
        this.server = server;
        this.connections = connections;
    }

    /**
     * Starts the listener.
     *
     * @param port 0 picks a free port
     * @param pools the memory for requests and streams, which all listeners share
     * @param reflectionGuard interceptors for the reflection service; without any, every client may list the services
     * @throws BindFailedException if the address cannot be bound
     */
    public static GrpcListener start(
            EventLoops loops,
            String host,
            int port,
            SslContext tls,
            TransportLimits limits,
            ClientPools pools,
            TransportEvents events,
            Collection<ServerServiceDefinition> services,
            ServerServiceDefinition health,
            List<ServerInterceptor> reflectionGuard,
            Executor executor)
            throws BindFailedException {
        // Keep clients' protocol errors from flooding the log.
        ClientErrorLogFilter.install();
        Set<String> methods = services.stream()
                .flatMap(service -> service.getMethods().stream())
                .map(method -> method.getMethodDescriptor().getFullMethodName())
                .collect(Collectors.toUnmodifiableSet());
        TransportTagger transportTagger = new TransportTagger(events);
        TcpAcceptor connections = loops.connectionLimit(limits, events);
        HandshakeFailureReporter handshakeFailureReporter = new HandshakeFailureReporter(events);
        Set<Channel> openChannels = ConcurrentHashMap.newKeySet();
        CallScheduler scheduler = CallScheduler.of(executor);
        NettyServerBuilder builder = NettyServerBuilder.forAddress(new InetSocketAddress(host, port))
                .protocolNegotiator(new TlsNegotiator(tls, limits, pools, events, scheduler::forHandshake))
                // The GrpcPortCall interceptor below moves each call from the I/O thread to the executor.
                .directExecutor()
                .bossEventLoopGroup(loops.acceptors())
                .workerEventLoopGroup(loops.workers())
                .channelFactory(() -> {
                    ServerChannel channel = loops.newChannel();
                    channel.pipeline()
                            .addLast(connections, handshakeFailureReporter, new ConnectionTracker(openChannels));
                    return channel;
                })
                // A fixed window: auto-tuning would send a ping after nearly every message on a quiet connection.
                .flowControlWindow(NettyServerBuilder.DEFAULT_FLOW_CONTROL_WINDOW)
                .compressorRegistry(ResponseCompression.COMPRESSORS)
                .maxInboundMetadataSize(limits.headerBytesMax())
                .maxConcurrentCallsPerConnection(limits.streamsPerConnectionMax())
                .maxRstFramesPerWindow(Http2Floods.RESETS_MAX, Http2Floods.RESETS_WINDOW_S)
                // This timeout also covers the client's first HTTP/2 frames.
                .handshakeTimeout(
                        limits.handshakeTimeout().plus(limits.headerTimeout()).toMillis(), TimeUnit.MILLISECONDS)
                .maxConnectionIdle(limits.grpcIdleTimeout().toMillis(), TimeUnit.MILLISECONDS)
                .keepAliveTime(limits.grpcKeepAliveTime().toMillis(), TimeUnit.MILLISECONDS)
                .keepAliveTimeout(KEEP_ALIVE_TIMEOUT_S, TimeUnit.SECONDS)
                .permitKeepAliveTime(limits.grpcKeepAlivePermit().toMillis(), TimeUnit.MILLISECONDS)
                .permitKeepAliveWithoutCalls(true)
                .addTransportFilter(transportTagger)
                .addStreamTracerFactory(new CallMetricsTracerFactory(methods, events))
                .intercept(transportTagger)
                .intercept(GrpcPortCall.interceptor(executor))
                .addServices(services.stream().toList())
                .addService(health)
                .addServices(ReflectionServices.services(reflectionGuard));
        try {
            return new GrpcListener(builder.build().start(), openChannels);
        } catch (IOException e) {
            throw new BindFailedException("grpc", host, port, e);
        }
    }

    /** Returns the port that the listener is bound to. */
    public int port() {
        return server.getPort();
    }

    /** Stops accepting connections and calls, and sends GOAWAY to the clients. */
    public void drain() {
        server.shutdown();
    }

    /** Sends GOAWAY on the established connections whose TLS session matches. Their calls in flight continue. */
    public void drain(Predicate<SSLSession> filter) {
        // gRPC's handler turns a request to close into a graceful shutdown.
        EstablishedConnections.forEach(connections, filter, Channel::close);
    }

    /** Returns the number of open connections, including those in their handshake. */
    public int openConnections() {
        return connections.size();
    }

    /** Waits for the calls to end and then aborts the rest. Returns true if none had to be aborted. */
    public boolean close(Duration timeout) throws InterruptedException {
        boolean terminatedInTime = server.awaitTermination(Math.max(1, timeout.toNanos()), TimeUnit.NANOSECONDS);
        server.shutdownNow();
        if (!terminatedInTime) {
            server.awaitTermination(2, TimeUnit.SECONDS);
        }
        return terminatedInTime;
    }

    /** Keeps track of the connections that the listening channel accepts. */
    private static final class ConnectionTracker extends ChannelInboundHandlerAdapter {
        private final Set<Channel> openChannels;

        ConnectionTracker(Set<Channel> openChannels) {
            this.openChannels = openChannels;
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object msg) {
            Channel connection = (Channel) msg;
            // Add the connection only once it is registered, because it has no event loop before that.
            connection.pipeline().addLast(new ChannelInitializer<Channel>() {
                @Override
                protected void initChannel(Channel channel) {
                    openChannels.add(channel);
                    channel.closeFuture().addListener(closed -> openChannels.remove(channel));
                }
            });
            ctx.fireChannelRead(msg);
        }
    }
}
