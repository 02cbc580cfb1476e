package io.meshkit.raft.ratis;

import io.meshkit.raft.Member;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.RaftTimeouts;
import io.meshkit.raft.RaftTls;
import io.meshkit.raft.ReplicaConfig;
import io.meshkit.raft.identity.DataDirectory;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.security.TlsConf.CertificatesConf;
import org.apache.ratis.security.TlsConf.PrivateKeyConf;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** Translates a {@link ReplicaConfig} into the properties, group and TLS settings of the Ratis server. */
final class RatisSettings {
    private static final int STAGING_ENTRIES_MAX = 100;

    private RatisSettings() {}

    static RaftGroupId groupId(ReplicaConfig config) {
        return RaftGroupId.valueOf(config.clusterId());
    }

    static RaftPeerId peerId(NodeId node) {
        return RaftPeerId.valueOf(node.value());
    }

    /** Returns the initial Raft group. It is empty for a joining member, which learns it from the leader. */
    static RaftGroup group(ReplicaConfig config) {
        return config.joining()
                ? RaftGroup.valueOf(groupId(config))
                : RaftGroup.valueOf(
                        groupId(config),
                        config.members().stream().map(RatisPeers::toPeer).toList());
    }

    static RaftProperties properties(ReplicaConfig config) {
        RaftProperties properties = DataDirectory.storageProperties(config);
        // Ratis shuts down after a JVM pause longer than this threshold. Keep it high: a long pause should only make a
        // leader step down.
        RaftServerConfigKeys.setCloseThreshold(properties, TimeDuration.valueOf(300, TimeUnit.SECONDS));
        configureTimeouts(properties, config.timeouts());
        configureLog(properties, config);
        configureSnapshots(properties);
        configureGrpc(properties, config);
        return properties;
    }

    private static void configureTimeouts(RaftProperties properties, RaftTimeouts timeouts) {
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, duration(timeouts.electionMin()));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, duration(timeouts.electionMax()));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, duration(timeouts.firstElectionMin()));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, duration(timeouts.firstElectionMax()));
        RaftServerConfigKeys.Rpc.setRequestTimeout(properties, duration(timeouts.request()));
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(
                properties, duration(timeouts.electionMax().multipliedBy(2)));
        RaftServerConfigKeys.LeaderElection.setPreVote(properties, true);
        // Forbid adding a majority of new members at once, because they could form a quorum that lacks acknowledged
        // entries.
        RaftServerConfigKeys.LeaderElection.setMemberMajorityAdd(properties, false);
        // A new member gets its vote once it lags by no more than this many entries.
        RaftServerConfigKeys.setStagingCatchupGap(properties, STAGING_ENTRIES_MAX);
        // Ratis's retry cache can be short-lived: each entry is submitted only once, and the replicated state
        // deduplicates client retries.
        RaftServerConfigKeys.RetryCache.setExpiryTime(properties, TimeDuration.valueOf(5, TimeUnit.SECONDS));
        // This project's LeaderReadIndex implements linearizable reads, so Ratis's read path is not used.
        RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
        RaftServerConfigKeys.Read.setLeaderLeaseEnabled(properties, false);
    }

    private static void configureLog(RaftProperties properties, ReplicaConfig config) {
        SizeInBytes entrySizeMax = SizeInBytes.valueOf(config.limits().logEntryBytesMax());
        SizeInBytes segmentSizeMax = SizeInBytes.valueOf(config.snapshots().logSegmentBytesMax());
        RaftServerConfigKeys.Log.setSegmentSizeMax(properties, segmentSizeMax);
        RaftServerConfigKeys.Log.setPreallocatedSize(
                properties, SizeInBytes.valueOf(Math.min(4L << 20, segmentSizeMax.getSize())));
        RaftServerConfigKeys.Log.setSegmentCacheNumMax(properties, 2);
        RaftServerConfigKeys.Log.setSegmentCacheSizeMax(properties, segmentSizeMax);
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, entrySizeMax);
        RaftServerConfigKeys.Log.setWriteBufferSize(properties, SizeInBytes.valueOf(entrySizeMax.getSize() + 1024));
        // Metadata entries would double the log's writes: one more per commit.
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
        // Both options would acknowledge entries that are not on disk.
        RaftServerConfigKeys.Log.setUnsafeFlushEnabled(properties, false);
        RaftServerConfigKeys.Log.setAsyncFlushEnabled(properties, false);
        // Sync after every entry, so that a power loss tears at most the last one. Otherwise a complete entry could
        // follow a torn one, which LogFiles would mistake for damage to acknowledged entries. The leader batches
        // commands, so it need not write entries faster than the disks can sync them.
        RaftServerConfigKeys.Log.setForceSyncNum(properties, 1);
        // Disable Ratis's own ordering of a follower's appends, because this project's FollowerAppends class orders
        // them.
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
        // Fail on a corrupt log. The alternative, to warn and continue, may silently drop acknowledged entries.
        RaftServerConfigKeys.Log.setCorruptionPolicy(properties, RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION);
        // By default Ratis waits up to 5 s before it retries an unreachable member, and would notice its return late. A
        // delay below the heartbeat interval would make Ratis's appender busy-loop.
        long retryMs = Math.max(1, config.timeouts().electionMin().toMillis() / 2);
        // Pairs of delay and count: three retries after 1 ms, then practically unlimited ones after retryMs.
        RaftServerConfigKeys.Log.Appender.setRetryPolicy(properties, "1ms,3, " + retryMs + "ms,1000000000");
        // By default Ratis waits 1 ms between appends to batch entries, but the proposer has already batched them.
        RaftServerConfigKeys.Log.Appender.setWaitTimeMin(properties, TimeDuration.ZERO);
        // Members download snapshots outside Ratis, as checkpoints of the store.
        RaftServerConfigKeys.Log.Appender.setInstallSnapshotEnabled(properties, false);
    }

    private static void configureSnapshots(RaftProperties properties) {
        // SnapshotTrigger takes the snapshots.
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, false);
        RaftServerConfigKeys.Snapshot.setTriggerWhenStopEnabled(properties, false);
        RaftServerConfigKeys.Snapshot.setTriggerWhenRemoveEnabled(properties, false);
        // LogRetention decides what is purged, so Ratis must not wait for more entries to accumulate.
        RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
    }

    private static void configureGrpc(RaftProperties properties, ReplicaConfig config) {
        Member self = config.selfMember();
        RaftConfigKeys.Rpc.setType(properties, new ReplicaRpcType());
        GrpcConfigKeys.Server.setHost(properties, config.bindHost());
        GrpcConfigKeys.Server.setPort(properties, self.port());
        GrpcConfigKeys.setMessageSizeMax(
                properties, SizeInBytes.valueOf(config.limits().logEntryBytesMax() + (4L << 20)));
        GrpcConfigKeys.setFlowControlWindow(properties, SizeInBytes.valueOf(4L << 20));
        GrpcConfigKeys.Server.setLeaderOutstandingAppendsMax(properties, 64);
    }

    static GrpcTlsConfig mutualTls(RaftTls tls) {
        GrpcTlsConfig.Builder builder = GrpcTlsConfig.newBuilder().setName("raft");
        if (tls.reloadable().isPresent()) {
            builder.setKeyManager(tls.reloadable().get().keys());
            builder.setTrustManager(tls.reloadable().get().trust());
        } else {
            builder.setPrivateKey(new PrivateKeyConf(file(tls.privateKey())));
            builder.setKeyCertificates(new CertificatesConf(file(tls.certificateChain())));
            builder.setTrustCertificates(new CertificatesConf(file(tls.certificateAuthority())));
        }
        builder.setMutualTls(true);
        builder.setProtocols("TLSv1.3");
        return builder.build();
    }

    private static File file(Path path) {
        return path.toFile();
    }

    private static TimeDuration duration(Duration duration) {
        return TimeDuration.valueOf(duration.toMillis(), TimeUnit.MILLISECONDS);
    }
}
