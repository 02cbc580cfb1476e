package io.meshkit.raft.ratis;

import io.meshkit.api.RegistryException;
import io.meshkit.raft.Membership;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.ReplicaErrors;
import io.meshkit.raft.reads.Leadership;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the current leader, term and membership from the local Ratis server (its division for this Raft group). For
 * linearizable reads, it returns the leader's term, commit index and voters as one consistent view.
 */
final class RatisLeadership implements Leadership.Source {
    private final RaftServer.Division division;

    private final CommitBroadcaster broadcaster;
    private final LogThread logThread;
    private volatile CachedConfiguration cachedConfiguration;

    /** A converted Ratis configuration, cached because every read and every periodic check needs it. */
    private record CachedConfiguration(RaftConfiguration source, Membership membership, List<Set<NodeId>> voters) {
        CachedConfiguration(RaftConfiguration source) {
            this(source, RatisPeers.toMembership(source), votersOf(source));
        }
    }

    RatisLeadership(RaftServer.Division division, CommitBroadcaster broadcaster, LogThread logThread) {
        this.division = division;
        this.broadcaster = broadcaster;
        this.logThread = logThread;
        this.cachedConfiguration = new CachedConfiguration(division.getRaftConf());
    }

    Membership membership() {
        return configuration().membership();
    }

    /** The voters of the configuration and, during a change, also those of the previous one. */
    List<Set<NodeId>> voters() {
        return configuration().voters();
    }

    /** Returns the voters as of the last {@link #refresh} or later. Takes no lock of Ratis. */
    Set<NodeId> recentVoters() {
        return cachedConfiguration.voters().getFirst();
    }

    void refresh() {
        var unused = configuration();
    }

    @SuppressWarnings("ReferenceEquality") // Compares by identity, because Ratis's equals() ignores the addresses.
    private CachedConfiguration configuration() {
        RaftConfiguration currentConfiguration = division.getRaftConf();
        CachedConfiguration cachedValue = cachedConfiguration;
        if (cachedValue.source() != currentConfiguration) {
            cachedValue = new CachedConfiguration(currentConfiguration);
            cachedConfiguration = cachedValue;
        }
        return cachedValue;
    }

    /** The leader, if this member knows one. */
    Optional<NodeId> leader() {
        @Nullable RaftPeerId leader = division.getInfo().getLeaderId();
        return leader == null ? Optional.empty() : Optional.of(new NodeId(leader.toString()));
    }

    /** Returns the leader unless it is this member, for use as a redirect hint. */
    Optional<NodeId> otherLeader() {
        return leader().filter(id -> !id.value().equals(division.getId().toString()));
    }

    @Override
    public Leadership leadership() {
        DivisionInfo info = division.getInfo();
        long term = info.getCurrentTerm();
        if (!info.isLeader()) {
            throw notLeaderError();
        }
        if (!info.isLeaderReady()) {
            // Until its first commit in this term, a leader's commit index may miss earlier leaders' commits.
            throw ReplicaErrors.noLeader("this node was just elected leader and is not ready yet", leader());
        }
        long committedIndex = division.getRaftLog().getLastCommittedIndex();
        List<Set<NodeId>> voters = voters();
        if (!leadsIn(term)) {
            // Leadership may have been lost and regained since the term was read, which would mix two terms.
            throw notLeaderError();
        }
        // A follower cannot serve a read at this index until it learns of the commit, so send the commit index to the
        // followers now instead of with the next heartbeat.
        if (!broadcaster.isKnownToAll(committedIndex)) {
            try {
                logThread.execute(() -> broadcaster.broadcast(division));
            } catch (RejectedExecutionException e) {
                throw notLeaderError();
            }
        }
        return new Leadership(term, committedIndex, voters);
    }

    @Override
    public boolean leadsIn(long term) {
        DivisionInfo info = division.getInfo();
        return info.isLeader() && info.getCurrentTerm() == term;
    }

    @Override
    public RegistryException notLeaderError() {
        return ReplicaErrors.notLeader(otherLeader());
    }

    private static List<Set<NodeId>> votersOf(RaftConfiguration configuration) {
        List<Set<NodeId>> voters = new ArrayList<>(2);
        voters.add(ids(configuration.getCurrentPeers()));
        Set<NodeId> previousVoters = ids(configuration.getPreviousPeers());
        if (!previousVoters.isEmpty()) {
            voters.add(previousVoters);
        }
        return List.copyOf(voters);
    }

    private static Set<NodeId> ids(@Nullable Collection<RaftPeer> peers) {
        Set<NodeId> ids = new HashSet<>();
        if (peers != null) {
            peers.forEach(peer -> ids.add(new NodeId(peer.getId().toString())));
        }
        return Collections.unmodifiableSet(ids);
    }
}
