package io.meshkit.server.node;

import io.meshkit.raft.NodeId;
import io.meshkit.raft.PeerRpc;
import io.meshkit.raft.RatisReplica;
import io.meshkit.server.quorum.internode.GrpcPeerRpc;
import io.meshkit.server.quorum.internode.MemberChannels;
import io.meshkit.server.quorum.internode.MemberRevocationCheck;
import io.meshkit.server.quorum.internode.MemberTls;
import io.meshkit.server.quorum.internode.RaftReconnect;
import io.meshkit.server.quorum.members.MemberDirectory;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.server.runtime.config.StorageSettings;
import java.io.IOException;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The components with which a member reaches the others: their addresses, TLS, the check for revoked certificates, and
 * the gRPC channels. They are created before the replica, which needs them to start. {@link #attach} then connects them
 * to the replica's state.
 */
public record MemberLinks(
        MemberRevocationCheck revocationCheck,
        MemberTls tls,
        MemberDirectory directory,
        MemberChannels channels,
        PeerRpc peerRpc) {
    private static final Logger LOG = LoggerFactory.getLogger(MemberLinks.class);

    public static MemberLinks open(NodeContext node) throws IOException {
        ServerConfig config = node.config();
        // A chaos experiment's fault can make the check drop messages.
        MemberRevocationCheck revocationCheck =
                new MemberRevocationCheck(config.memberSpiffeIdPrefix(), node.activeFault());
        MemberTls tls = MemberTls.open(config, revocationCheck);
        MemberDirectory directory = new MemberDirectory(config);
        MemberChannels channels =
                node.shutdownStack().add("channels to members", MemberChannels.open(directory, tls, node.executor()));
        // Reload the member certificates when their files change, and export metrics about them.
        node.registerTlsMetrics(node.certificates().watch("members", MemberTls.files(config), true, tls));
        tls.afterEachChange(channels::renewConnections);
        return new MemberLinks(
                revocationCheck,
                tls,
                directory,
                channels,
                new GrpcPeerRpc(channels, node.liveNumber(StorageSettings.FREE_BYTES_MIN)));
    }

    /** Makes the replica's state the source of the members' addresses and of certificate revocations. */
    public void attach(RatisReplica replica, Executor executor) {
        directory.attach(replica);
        revocationCheck.onChange(() -> executor.execute(() -> closeRevokedConnections(replica)));
        revocationCheck.attach(replica);
        RaftReconnect reconnect = new RaftReconnect(replica, replica::disconnect);
        // If a member stops responding on these channels, reset its Raft connection too.
        channels.onSilence(member -> executor.execute(() -> reconnect.accept(member)));
    }

    /**
     * Closes this node's outgoing connections to nodes whose certificates are no longer accepted. Incoming calls are
     * checked individually.
     */
    private void closeRevokedConnections(RatisReplica replica) {
        for (NodeId node : tls.closeRevokedConnections()) {
            LOG.warn(
                    "Closed the connections to {}, because its certificate is no longer valid. This is"
                            + " expected if that node was removed or its certificate was revoked; otherwise run:"
                            + " omnirelay quorum status",
                    node);
            channels.disconnect(node);
            replica.disconnect(node);
        }
    }
}
