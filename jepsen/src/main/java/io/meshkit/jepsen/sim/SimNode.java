package io.meshkit.jepsen.sim;

import io.meshkit.api.RegistryException;
import io.meshkit.jepsen.sim.SimMessage.AppendRequest;
import io.meshkit.jepsen.sim.SimMessage.AppendResponse;
import io.meshkit.jepsen.sim.SimMessage.InstallSnapshot;
import io.meshkit.raft.RaftLimits;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * One node of the cluster simulation: a minimal implementation of Raft's log replication, with the production code for
 * batching proposals, linearizable reads and the state machine on top of it. The lessor expires leases.
 *
 * <p>An election happens in a single step, and its result depends on which nodes are up, which can reach each other,
 * and whose log is newer. Everything else uses messages. Log entries are durable once they are synced, and the term
 * always is. Tests override the non-final methods with deliberate bugs, to prove that the simulation detects them. Not
 * thread-safe.
 */
class SimNode {
    /**
     * Small limits, so that short runs reach them: 64 KiB per command, 4 commands and 256 KiB per entry, 3 entries in
     * flight, a queue of 16 commands and 1 MiB, 4 MiB per log entry, and no minimum of free disk space.
     */
    static final RaftLimits LIMITS = new RaftLimits(64 << 10, 4, 256 << 10, 3, 16, 1 << 20, 4 << 20, 0);

    private static final int ENTRIES_PER_MESSAGE = 4;

    final int id;
    final SimCluster world;
    final SimLog log = new SimLog();
    final SimState state;
    private final int nodeCount;
    private long term;
    private boolean isLeader;
    private int leader = -1;
    private long commitIndex;
    /** The leader's commit index, as far as this log is known to match the leader's. */
    private long leaderCommit;

    private boolean up = true;
    /** The index up to which this follower's log is known to match the leader's. It is acknowledged once synced. */
    private long matchedIndex;

    private long acknowledgedIndex;
    private long[] nextIndex = {};
    private long[] matchIndex = {};
    private long firstIndexOfTerm;
    private SimReplica replica;
    private long lastCallId;
    final SimLessor lessor;
    private final SimFailover failover;
    private final TreeMap<Long, CompletableFuture<Long>> applyWaiters = new TreeMap<>();

    SimNode(int id, int nodeCount, SimCluster world, SimState state) {
        this.id = id;
        this.nodeCount = nodeCount;
        this.world = world;
        this.state = state;
        replica = new SimReplica(this, nodeCount);
        lessor = new SimLessor(this);
        failover = new SimFailover(this);
    }

    /** Returns a node without deliberate bugs. */
    static SimNode withoutBugs(int id, int nodeCount, SimCluster world) {
        return new SimNode(id, nodeCount, world, new SimState());
    }

    // --- Overridden by tests that plant bugs ---

    /** Returns the highest log index that this node may acknowledge. */
    long highestAcknowledgeableIndex() {
        return log.syncedIndex();
    }

    int majority() {
        return nodeCount / 2 + 1;
    }

    /** Returns true if this node would vote for a candidate with that term and log. */
    boolean votesFor(long candidateTerm, long lastTerm, long lastIndex) {
        return candidateTerm > term
                && (lastTerm > log.lastTerm() || (lastTerm == log.lastTerm() && lastIndex >= log.lastIndex()));
    }

    CompletableFuture<Long> readIndex(long deadlineMs) {
        return replica.readIndex(deadlineMs);
    }

    CompletableFuture<Long> readIndexAsFollower() {
        return replica.readIndexFrom(leader);
    }

    /** Called at a restart, because the store may be a fetched snapshot that the log does not match yet. */
    void alignLogWithStore() {
        log.alignWithSnapshot(state.position().index(), state.position().term());
    }

    /** Returns how long a lease with that TTL lasts without a keep-alive. */
    long leaseMs(long ttlMs) {
        return ttlMs;
    }

    /** Returns the revision after which a watch with that resume token continues. */
    long watchResumeRevision(long token) {
        return token;
    }

    // --- Called for clients ---

    /** Returns a call id that this node has never used, even before a restart. */
    final long nextCallId() {
        return ++lastCallId;
    }

    final boolean isUp() {
        return up;
    }

    final boolean isLeader() {
        return up && isLeader;
    }

    /** Returns true if the node leads and has committed an entry in its term, so that its commit index is current. */
    final boolean isReady() {
        return isLeader() && commitIndex >= firstIndexOfTerm;
    }

    final long term() {
        return term;
    }

    final int leader() {
        return leader;
    }

    final long commitIndex() {
        return commitIndex;
    }

    final CompletableFuture<CommandOutcome> propose(Command command, long deadlineMs) {
        return replica.propose(command, deadlineMs);
    }

    /** Returns the index that this node must apply before it serves a linearizable read. */
    final CompletableFuture<Long> leaderReadIndex(long deadlineMs) {
        return isLeader || leader < 0 ? readIndex(deadlineMs) : readIndexAsFollower();
    }

    /** Completes when the entry at the index is applied, or never if the node crashes first. */
    final CompletableFuture<Long> whenApplied(long index) {
        if (state.position().index() >= index) {
            return CompletableFuture.completedFuture(index);
        }
        return applyWaiters.computeIfAbsent(index, each -> new CompletableFuture<>());
    }

    // --- Events ---

    final void crash(boolean powerFailure) {
        if (!up) {
            return;
        }
        up = false;
        isLeader = false;
        leader = -1;
        if (powerFailure) {
            log.loseUnsynced();
        }
        state.crash();
        applyWaiters.clear();
        replica = new SimReplica(this, nodeCount);
        world.onCrashed(this);
    }

    final void restart() {
        if (up) {
            return;
        }
        up = true;
        log.sync(); // After a crash without a power failure, the operating system has written everything to disk.
        alignLogWithStore();
        commitIndex = state.position().index();
        leaderCommit = commitIndex;
        matchedIndex = commitIndex;
        acknowledgedIndex = 0;
    }

    final void sync() {
        if (!up) {
            return;
        }
        log.sync();
        if (!isLeader) {
            commitTo(leaderCommit);
        }
        acknowledgeOrCommit();
    }

    final void snapshot() {
        if (up && !state.hasFetchedSnapshot()) {
            state.flush();
            log.purge(Math.min(state.position().index(), log.syncedIndex()));
        }
    }

    final void tick() {
        if (!up) {
            return;
        }
        replica.expireTimedOut();
        if (isLeader) {
            // As when a link times out, send again everything that a follower has not acknowledged.
            for (int to = 0; to < nodeCount; to++) {
                nextIndex[to] = Math.min(nextIndex[to], Math.max(matchIndex[to] + 1, firstIndexOfTerm));
            }
            replicate();
            lessor.tick();
            failover.tick();
        }
    }

    final void adoptTerm(long newTerm) {
        if (newTerm > term) {
            term = newTerm;
            matchedIndex = 0;
            acknowledgedIndex = 0;
            stepDown();
        }
    }

    private void stepDown() {
        leader = -1;
        if (isLeader) {
            isLeader = false;
            replica.onLeadershipLost();
        }
    }

    final void becomeLeader() {
        installFetchedSnapshot();
        isLeader = true;
        leader = id;
        nextIndex = new long[nodeCount];
        matchIndex = new long[nodeCount];
        java.util.Arrays.fill(nextIndex, log.lastIndex() + 1);
        // A new leader begins its term with a no-op entry.
        log.append(new SimEntry(term, null));
        firstIndexOfTerm = log.lastIndex();
        replicate();
    }

    /** Appends an entry as the leader. */
    final long append(SimEntry entry) {
        log.append(entry);
        replicate();
        return log.lastIndex();
    }

    private void replicate() {
        for (int to = 0; to < nodeCount; to++) {
            if (to != id) {
                sendTo(to);
            }
        }
    }

    private void sendTo(int to) {
        long previousIndex = nextIndex[to] - 1;
        if (previousIndex < log.purgedIndex()) {
            world.send(new InstallSnapshot(id, to, term, state.position().index()));
            return;
        }
        List<SimEntry> entries = log.entriesAfter(previousIndex, ENTRIES_PER_MESSAGE);
        // Appends are pipelined. If one is lost or overtaken, the follower rejects the next, which resets this index.
        nextIndex[to] += entries.size();
        world.send(new AppendRequest(id, to, term, previousIndex, log.term(previousIndex), entries, commitIndex));
    }

    final void receive(SimMessage message) {
        if (!up) {
            return;
        }
        switch (message) {
            case AppendRequest raftMessage -> adoptTerm(raftMessage.term());
            case AppendResponse raftMessage -> adoptTerm(raftMessage.term());
            case InstallSnapshot raftMessage -> adoptTerm(raftMessage.term());
            default -> {} // The other messages do not update the Raft term.
        }
        switch (message) {
            case AppendRequest append -> handle(append);
            case AppendResponse response -> handle(response);
            case InstallSnapshot install -> handle(install);
            case SimMessage.FetchSnapshot fetch ->
                world.send(new SimMessage.SnapshotData(id, fetch.from(), term, state.position(), state.snapshot()));
            case SimMessage.SnapshotData snapshot -> handle(snapshot);
            case SimMessage.TermRequest request ->
                world.send(new SimMessage.TermResponse(id, request.from(), term, request.callId()));
            case SimMessage.TermResponse response -> replica.onResponse(response.callId(), response.term());
            case SimMessage.ReadIndexRequest request -> replica.onReadIndexRequest(request);
            case SimMessage.ReadIndexResponse response -> replica.onResponse(response.callId(), response.index());
        }
    }

    private void handle(AppendRequest append) {
        if (append.term() < term) {
            world.send(new AppendResponse(id, append.from(), term, false, log.lastIndex() + 1));
            return;
        }
        leader = append.from();
        if (state.hasFetchedSnapshot()) {
            return; // A snapshot is being installed. The leader will resend the entries.
        }
        long index = append.previousIndex();
        List<SimEntry> entries = append.entries();
        if (index > log.lastIndex() || (index >= log.purgedIndex() && log.term(index) != append.previousTerm())) {
            world.send(new AppendResponse(id, append.from(), term, false, Math.min(index, log.lastIndex() + 1)));
            return;
        }
        for (SimEntry entry : entries) {
            index++;
            if (index <= log.purgedIndex()) {
                continue;
            }
            if (log.has(index) && log.term(index) != entry.term()) {
                world.beforeTruncate(this, index);
                log.truncate(index);
            }
            if (!log.has(index)) {
                log.append(entry);
            }
        }
        matchedIndex = Math.max(matchedIndex, index);
        acknowledgedIndex = Math.min(
                acknowledgedIndex, index - 1); // Lower the acknowledged index, so that every request gets a reply.
        leaderCommit = Math.max(leaderCommit, Math.min(append.commitIndex(), matchedIndex));
        commitTo(leaderCommit);
        acknowledgeOrCommit();
    }

    private void handle(AppendResponse response) {
        if (!isLeader || response.term() < term) {
            return;
        }
        int from = response.from();
        if (response.matches()) {
            matchIndex[from] = Math.max(matchIndex[from], response.index());
            nextIndex[from] = Math.max(nextIndex[from], matchIndex[from] + 1);
            acknowledgeOrCommit();
            if (nextIndex[from] <= log.lastIndex()) {
                sendTo(from);
            }
        } else {
            nextIndex[from] = Math.max(matchIndex[from] + 1, Math.min(nextIndex[from] - 1, response.index()));
            sendTo(from);
        }
    }

    private void handle(InstallSnapshot install) {
        if (install.term() < term) {
            world.send(new AppendResponse(id, install.from(), term, false, log.lastIndex() + 1));
            return;
        }
        leader = install.from();
        if (install.index() > state.position().index()) {
            world.send(new SimMessage.FetchSnapshot(id, install.from(), term));
        } else {
            world.send(new AppendResponse(
                    id, install.from(), term, true, Math.min(install.index(), highestAcknowledgeableIndex())));
        }
    }

    /** Saves a fetched snapshot as the store for the next start. The running node switches to it in a later step. */
    private void handle(SimMessage.SnapshotData snapshot) {
        if (!state.hasFetchedSnapshot()
                && snapshot.position().index() > state.position().index()) {
            state.saveFetchedSnapshot(snapshot.content());
        }
    }

    /** Switches to the fetched snapshot, if there is one. */
    final void installFetchedSnapshot() {
        if (!up || !state.hasFetchedSnapshot()) {
            return;
        }
        state.switchToFetchedSnapshot();
        log.alignWithSnapshot(state.position().index(), state.position().term());
        commitIndex = state.position().index();
        leaderCommit = Math.max(leaderCommit, commitIndex);
        matchedIndex = Math.max(Math.min(matchedIndex, log.lastIndex()), commitIndex);
        acknowledgedIndex = 0;
        world.onSnapshotInstalled(this);
        wakeReaders();
        acknowledgeOrCommit();
    }

    /** A follower reports to the leader what is synced; a leader updates the commit index. */
    private void acknowledgeOrCommit() {
        if (!isLeader) {
            long ackIndex = Math.min(matchedIndex, highestAcknowledgeableIndex());
            if (leader >= 0 && ackIndex > acknowledgedIndex) {
                acknowledgedIndex = ackIndex;
                world.send(new AppendResponse(id, leader, term, true, ackIndex));
            }
            return;
        }
        matchIndex[id] = highestAcknowledgeableIndex();
        for (long index = log.lastIndex(); index > commitIndex && log.has(index) && log.term(index) == term; index--) {
            int replicaCount = 0;
            for (long followerMatchIndex : matchIndex) {
                replicaCount += followerMatchIndex >= index ? 1 : 0;
            }
            if (replicaCount >= majority()) {
                commitTo(index);
                replicate();
                replica.proposeQueued();
                return;
            }
        }
    }

    private void commitTo(long index) {
        if (state.hasFetchedSnapshot()) {
            return;
        }
        commitIndex = Math.max(commitIndex, Math.min(index, log.syncedIndex()));
        while (state.position().index() < commitIndex) {
            long nextToApply = state.position().index() + 1;
            SimEntry entry = log.get(nextToApply);
            SimState.Change change = state.apply(entry, nextToApply);
            world.onApplied(this, nextToApply, entry, change);
            lessor.refreshDeadlines();
            replica.onApplied(nextToApply, entry, change.outcomes());
            wakeReaders();
        }
    }

    private void wakeReaders() {
        long index = state.position().index();
        while (!applyWaiters.isEmpty() && applyWaiters.firstKey() <= index) {
            applyWaiters.pollFirstEntry().getValue().complete(index);
        }
    }

    static RegistryException toRegistryException(Throwable failure) {
        Throwable cause =
                failure.getCause() != null && !(failure instanceof RegistryException) ? failure.getCause() : failure;
        if (cause instanceof RegistryException error) {
            return error;
        }
        throw new BrokenInvariant("a mutation failed with an error that the contract does not define: " + cause, cause);
    }
}
