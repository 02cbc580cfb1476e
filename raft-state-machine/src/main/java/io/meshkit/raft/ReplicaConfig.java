package io.meshkit.raft;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * The configuration of the local Raft member.
 *
 * @param self the id of this member
 * @param clusterId identifies the quorum: the same on all its members, different for every quorum
 * @param members the members at the quorum's first start
 * @param directory an existing directory on a local disk, which holds {@code identity}, {@code raft/} (the log) and
 *     {@code db/} (the store)
 * @param formatWhenEmpty whether an empty directory is treated as a first start instead of being rejected. It should be
 *     false once the quorum exists, because a member whose directory was wiped has lost its vote and acknowledged
 *     entries and must not simply resume
 * @param joining whether this member joins an existing quorum. It then starts without a Raft configuration and waits
 *     for a leader to add it, and {@code members} only supplies addresses. Ignored once it has a log
 * @param earlyElection whether to start an election before the timeout when a majority confirms that the leader's
 *     process has died, and to give such confirmations to other members
 * @param tls empty means a plaintext Raft port, which is only for tests on loopback
 * @param directLinksEnabled whether to replicate over links, the direct TLS connections that bypass Ratis's gRPC
 *     (docs/adr/consistency.md)
 * @param listenHost the address to which the Raft port is bound; empty means this member's host
 */
public record ReplicaConfig(
        NodeId self,
        UUID clusterId,
        List<Member> members,
        Path directory,
        boolean formatWhenEmpty,
        boolean joining,
        boolean earlyElection,
        Optional<RaftTls> tls,
        RaftTimeouts timeouts,
        RaftLimits limits,
        SnapshotPolicy snapshots,
        boolean directLinksEnabled,
        Optional<String> listenHost) {

    public ReplicaConfig {
        members = List.copyOf(members);
        Set<NodeId> ids = new HashSet<>();
        Set<String> addresses = new HashSet<>();
        for (Member member : members) {
            if (!ids.add(member.id())) {
                throw new IllegalArgumentException("two members share the id " + member.id());
            }
            if (!addresses.add(member.address())) {
                throw new IllegalArgumentException("two members share the address " + member.address());
            }
        }
        if (!ids.contains(self)) {
            throw new IllegalArgumentException("this member, " + self + ", is not among the members " + ids);
        }
        if (members.stream().noneMatch(member -> member.role() == Member.Role.VOTER)) {
            throw new IllegalArgumentException("at least one member must be a voter: " + members);
        }
    }

    /** Returns the default configuration with mutual TLS; an empty directory means a first start. */
    public static ReplicaConfig withDefaults(
            NodeId self, UUID clusterId, List<Member> members, Path directory, RaftTls tls) {
        return new ReplicaConfig(
                self,
                clusterId,
                members,
                directory,
                true,
                false,
                true,
                Optional.of(tls),
                RaftTimeouts.defaults(),
                RaftLimits.defaults(),
                SnapshotPolicy.defaults(),
                true,
                Optional.empty());
    }

    public ReplicaConfig withJoining(boolean isJoining) {
        return new ReplicaConfig(
                self,
                clusterId,
                members,
                directory,
                formatWhenEmpty,
                isJoining,
                earlyElection,
                tls,
                timeouts,
                limits,
                snapshots,
                directLinksEnabled,
                listenHost);
    }

    public Member selfMember() {
        return members.stream()
                .filter(member -> member.id().equals(self))
                .findFirst()
                .orElseThrow();
    }

    /** The host to which the Raft port is bound. */
    public String bindHost() {
        return listenHost.orElseGet(() -> selfMember().host());
    }

    /** Returns the directory of Ratis's log, term and vote. */
    public Path raftDirectory() {
        return raftDirectory(directory);
    }

    public static Path raftDirectory(Path dataDirectory) {
        return dataDirectory.resolve("raft");
    }

    /** Returns the store's directory. It is outside Ratis's directory, which Ratis may clear. */
    public Path storeDirectory() {
        return directory.resolve("db");
    }
}
