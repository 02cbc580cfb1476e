package io.meshkit.server.quorum.members;

import io.meshkit.raft.Member;
import io.meshkit.raft.MemberAddresses;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.Replica;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.v1.QuorumMember;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the ids of Raft members to network addresses. It consults, in this order: the Raft configuration, the
 * members that other nodes have reported, the configuration file, the rest of the {@link Roster},
 * and the members saved on disk in the {@link KnownMembersFile}. Thread-safe, except where noted.
 */
public final class MemberDirectory {
    private final ServerConfig config;
    private final Map<NodeId, Member> reportedMembers = new ConcurrentHashMap<>();
    private final KnownMembersFile file;
    private final List<Member> savedMembers;
    private volatile @Nullable Replica replica;

    public MemberDirectory(ServerConfig config) {
        this.config = config;
        this.file = new KnownMembersFile(config);
        this.savedMembers = file.read();
    }

    /** Makes the replica's Raft configuration the primary source. */
    public void attach(Replica newReplica) {
        replica = newReplica;
    }

    /** Saves the current members to the {@link KnownMembersFile} if they have changed. Not thread-safe. */
    void saveKnownMembers() {
        Replica attachedReplica = replica;
        // A member that is rejoining passes through old configurations while it catches up.
        if (attachedReplica != null && attachedReplica.removalIndex().isEmpty()) {
            file.save(attachedReplica.membership().members());
        }
    }

    /** Adds the members that another member has listed. */
    public void addReportedMembers(List<QuorumMember> members) {
        members.forEach(member -> {
            Member parsedMember = QuorumMembers.toMember(member);
            reportedMembers.put(parsedMember.id(), parsedMember);
        });
    }

    /** Returns the {@link Roster} or, before there is a Raft configuration, the members of the configuration file. */
    public List<Member> members() {
        Replica attachedReplica = replica;
        return attachedReplica == null || attachedReplica.membership().members().isEmpty()
                ? config.members().stream().map(QuorumMembers::toMember).toList()
                : Roster.of(attachedReplica).members();
    }

    /** Returns true if this node was the only member when it last ran. */
    public boolean wasOnlyMember() {
        return otherNodes().stream().noneMatch(this::wasMember);
    }

    /** Returns false for a node that the configuration file names, but that had been removed when this node last ran. */
    boolean wasMember(NodeId node) {
        return savedMembers.isEmpty()
                || savedMembers.stream().anyMatch(member -> member.id().equals(node));
    }

    public Optional<Member> find(NodeId id) {
        // Calls to a voter must not depend on the store, which may be on a disk that hangs.
        Optional<Replica> source = Optional.ofNullable(replica);
        return source.flatMap(attached -> attached.membership().find(id))
                .or(() -> Optional.ofNullable(reportedMembers.get(id)))
                .or(() -> findInConfigFile(id))
                .or(() -> source.flatMap(attached -> Roster.of(attached).find(id)))
                .or(() -> savedMembers.stream()
                        .filter(member -> member.id().equals(id))
                        .findFirst());
    }

    private Optional<Member> findInConfigFile(NodeId id) {
        return config.members().stream()
                .map(QuorumMembers::toMember)
                .filter(member -> member.id().equals(id))
                .findFirst();
    }

    /** Returns the {@code host:port} for member-to-member RPCs outside Raft, or empty if it is unknown. */
    public Optional<String> nodeAddress(NodeId id) {
        Optional<String> address =
                find(id).map(Member::addresses).map(MemberAddresses::node).filter(text -> !text.isEmpty());
        return address.isPresent()
                ? address
                : findInConfigFile(id).map(Member::addresses).map(MemberAddresses::node);
    }

    /** Returns all known nodes except this one. */
    public Set<NodeId> otherNodes() {
        Set<NodeId> ids = new LinkedHashSet<>();
        members().forEach(member -> ids.add(member.id()));
        config.members().forEach(member -> ids.add(new NodeId(member.node())));
        ids.addAll(reportedMembers.keySet());
        savedMembers.forEach(member -> ids.add(member.id()));
        ids.remove(new NodeId(config.node()));
        return ids;
    }
}
