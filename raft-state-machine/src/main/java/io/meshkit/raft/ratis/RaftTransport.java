package io.meshkit.raft.ratis;

import io.meshkit.raft.ReplicaConfig;
import io.meshkit.raft.health.LogReadFailures;
import io.meshkit.raft.link.HandshakeLimit;
import io.meshkit.raft.link.Links;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.OpenSslSessionContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.jspecify.annotations.Nullable;

/**
 * The factory from which Ratis gets its gRPC server and log appenders, customized in three ways. The port enforces the
 * checks of {@link RaftPort}. Each appender is a {@link LinkAwareAppender}, which can replicate over a link (a direct
 * connection that bypasses gRPC). TLS sessions are never resumed, because resumption would skip the certificate check.
 */
final class RaftTransport extends GrpcFactory {
    private final GrpcServicesImpl.Builder services = GrpcServicesImpl.newBuilder();
    private final RaftPort port;
    private final CommitBroadcaster broadcaster;
    private final LogReadFailures readFailures;
    private final Function<RaftServer, FollowerAppends> followerAppendsFactory;
    private final boolean hasTls;
    private @Nullable Links links;

    RaftTransport(
            ReplicaConfig config,
            RaftPort port,
            TermVoteGuard termVoteGuard,
            CommitBroadcaster broadcaster,
            AcknowledgementTracker acknowledgements,
            LogReadFailures readFailures,
            LogThread logThread,
            Executor executor) {
        super(new Parameters());
        this.port = port;
        this.broadcaster = broadcaster;
        this.readFailures = readFailures;
        this.followerAppendsFactory = server ->
                new FollowerAppends(server, RatisSettings.groupId(config), termVoteGuard, acknowledgements, logThread);
        this.hasTls = config.tls().isPresent();
        if (config.tls().isPresent()) {
            GrpcTlsConfig tls = RatisSettings.mutualTls(config.tls().get());
            SslContext server = withoutResumption(GrpcUtil.buildSslContextForServer(tls));
            SslContext client = withoutResumption(GrpcUtil.buildSslContextForClient(tls));
            services.setServerSslContextForServer(server).setServerSslContextForClient(client);
            links = config.directLinksEnabled()
                    ? new Links(config, logThread.eventLoop(), server, client, executor)
                    : null;
        }
    }

    private static SslContext withoutResumption(SslContext context) {
        ((OpenSslSessionContext) context.sessionContext()).setSessionCacheEnabled(false);
        return context;
    }

    @Override
    public GrpcServices newRaftServerRpc(RaftServer server) {
        FollowerAppends follower = followerAppendsFactory.apply(server);
        return services.setServer(server)
                .setCustomizer((builder, types) ->
                        port.installChecks(hasTls ? HandshakeLimit.installOn(builder) : builder, follower, links))
                .build();
    }

    @Override
    public LogAppender newLogAppender(RaftServer.Division server, LeaderState state, FollowerInfo follower) {
        LinkAwareAppender appender = new LinkAwareAppender(server, state, follower, links, readFailures);
        broadcaster.add(appender);
        return appender;
    }
}
