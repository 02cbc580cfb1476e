package io.meshkit.server.quorum.internode;

import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.meshkit.raft.Replica;
import io.meshkit.server.quorum.proposals.LeaderLog;
import io.meshkit.server.quorum.status.LeadershipTransfer;
import io.meshkit.server.quorum.status.QuorumStatus;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.server.runtime.telemetry.Tracing;
import io.meshkit.storage.DurableFiles;
import io.netty.channel.ServerChannel;
import io.omnirelay.transport.BindFailedException;
import io.omnirelay.transport.Refusal;
import io.omnirelay.transport.TransportEvents;
import io.omnirelay.transport.http.EventLoops;
import io.omnirelay.transport.internal.connections.TcpAcceptor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gRPC server on the node port, which serves the member-to-member RPCs outside Raft, such as forwarded commands and
 * checkpoint transfers. It uses mutual TLS, and {@link NodeGate} authorizes each call.
 */
public final class NodeServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeServer.class);

    /** Limits the file descriptors that connections without a member's certificate can take. */
    private static final int HANDSHAKES_MAX = 32;

    private static final TransportEvents EVICTION_LOG = new TransportEvents() {
        @Override
        public void connectionRefused(SocketAddress remote, Refusal reason, String detail) {
            LOG.warn(
                    "Refused a connection from {} on the node port: {}. Only members should use this port;"
                            + " if this repeats, block other hosts with a firewall",
                    remote,
                    detail);
        }
    };

    private final Server server;
    private final EventLoops loops;

    private NodeServer(Server server, EventLoops loops) {
        this.loops = loops;
        this.server = server;
    }

    /**
     * Starts the server.
     *
     * @param additionalServices services to serve in addition to {@link NodeService}
     * @throws IOException if the port cannot be bound
     */
    public static NodeServer start(
            ServerConfig config,
            MemberTls tls,
            MemberRevocationCheck revocationCheck,
            Replica replica,
            LeadershipTransfer leadershipTransfer,
            QuorumStatus status,
            LeaderLog log,
            LongSupplier checkpointBytesPerSecond,
            List<BindableService> additionalServices,
            Tracing tracing,
            InstantSource clock,
            Executor executor)
            throws IOException {
        Path workDirectory = config.dataDirectory().resolve("sending");
        // Remove what an interrupted transfer may have left behind.
        DurableFiles.deleteTree(workDirectory);
        CheckpointSender checkpoints = new CheckpointSender(replica, workDirectory, checkpointBytesPerSecond);
        EventLoops loops = new EventLoops();
        NettyServerBuilder builder = NettyServerBuilder.forAddress(new InetSocketAddress(
                        config.listen().host(), config.listen().nodePort()))
                .bossEventLoopGroup(loops.acceptors())
                .workerEventLoopGroup(loops.workers())
                .channelFactory(() -> {
                    ServerChannel channel = loops.newChannel();
                    channel.pipeline()
                            .addLast(TcpAcceptor.limitingHandshakes(
                                    HANDSHAKES_MAX, "unfinished TLS handshakes", EVICTION_LOG));
                    return channel;
                })
                .sslContext(tls.serverContext())
                .executor(executor)
                .permitKeepAliveTime(500, TimeUnit.MILLISECONDS)
                .permitKeepAliveWithoutCalls(true)
                .flowControlWindow(NodeService.WINDOW_BYTES)
                .maxInboundMessageSize(NodeService.MESSAGE_BYTES_MAX)
                .addService(new NodeService(replica, leadershipTransfer, status, checkpoints, log));
        additionalServices.forEach(builder::addService);
        tracing.memberPortInterceptors().forEach(builder::intercept);
        // Injects the faults of chaos experiments into calls between members.
        builder.intercept(revocationCheck.activeFault());
        // Added last, so it runs first.
        builder.intercept(new NodeGate(replica, revocationCheck, clock));
        Server server = builder.build();
        try {
            return new NodeServer(server.start(), loops);
        } catch (IOException e) {
            loops.close();
            throw new BindFailedException(
                    "node-to-node calls",
                    config.listen().host(),
                    config.listen().nodePort(),
                    e);
        }
    }

    @Override
    public void close() {
        server.shutdownNow();
        try {
            // gRPC needs the event loops to end its calls.
            server.awaitTermination(1, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            loops.close();
        }
    }
}
