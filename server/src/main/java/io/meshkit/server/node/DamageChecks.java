package io.meshkit.server.node;

import io.meshkit.raft.FatalHandler;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.RaftTls;
import io.meshkit.raft.RatisReplica;
import io.meshkit.raft.Replica;
import io.meshkit.raft.ReplicaConfig;
import io.meshkit.server.quorum.damage.ContentHashes;
import io.meshkit.server.quorum.damage.HashCheck;
import io.meshkit.server.quorum.damage.MemberData;
import io.meshkit.server.quorum.damage.ScrubRpcHandlers;
import io.meshkit.server.quorum.damage.ScrubSchedule;
import io.meshkit.server.quorum.damage.Scrubber;
import io.meshkit.server.quorum.members.QuorumMembers;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.server.runtime.config.StorageSettings;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * Wires and starts a node's two background checks for corruption: the scrub, which verifies the checksums of its files,
 * and the hash check, which compares its records with the other members'. Closing the node stops them.
 */
public final class DamageChecks {
    private DamageChecks() {}

    static ScrubRpcHandlers startScrubs(NodeContext node, Replica replica, FatalHandler fatalHandler) {
        if (!(replica instanceof RatisReplica member)) {
            // Only a Ratis replica has files to scrub.
            return new ScrubRpcHandlers(null);
        }
        LongSupplier intervalMs = node.liveNumber(StorageSettings.SCRUB_INTERVAL_MS);
        Scrubber scrubber = new Scrubber(
                member.self(),
                new MemberData(member, replicaConfigForPaths(node)),
                () -> ScrubSchedule.of(intervalMs.getAsLong(), member.self(), member.membership()),
                node.liveNumber(StorageSettings.SCRUB_BYTES_PER_SECOND),
                node.clock(),
                fatalHandler,
                node.metrics());
        return new ScrubRpcHandlers(node.shutdownStack().add("scrub", scrubber.start()));
    }

    /** Starts the hash check, and returns the source of this member's hashes. */
    public static ContentHashes startHashChecks(
            NodeContext node,
            RatisReplica replica,
            MemberLinks members,
            AppliedEntries entries,
            FatalHandler fatalHandler) {
        ContentHashes hashes = new ContentHashes(replica::snapshot, node.version());
        entries.addListener(hashes, replica);

        HashCheck check = new HashCheck(
                new HashCheck.LocalMember(
                        replica.self(),
                        replicaConfigForPaths(node).storeDirectory(),
                        () -> replica.applied().index(),
                        replica::membership,
                        index -> CompletableFuture.supplyAsync(() -> hashes.hashAt(index), node.executor())),
                members.channels(),
                fatalHandler,
                node.metrics());
        LongSupplier intervalMs = node.liveNumber(StorageSettings.HASH_CHECK_INTERVAL_MS);
        node.shutdownStack().add("hash check", check.start(intervalMs));
        return hashes;
    }

    /** Returns a minimal replica configuration, of which the checks use only the ids and the paths. */
    private static ReplicaConfig replicaConfigForPaths(NodeContext node) {
        ServerConfig config = node.config();
        return ReplicaConfig.withDefaults(
                new NodeId(config.node()),
                config.clusterId(),
                config.members().stream().map(QuorumMembers::toMember).toList(),
                config.dataDirectory(),
                new RaftTls(
                        config.raftTls().certificate(),
                        config.raftTls().key(),
                        config.raftTls().ca(),
                        Optional.empty()));
    }
}
