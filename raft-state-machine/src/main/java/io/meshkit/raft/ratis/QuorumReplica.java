package io.meshkit.raft.ratis;

import io.meshkit.domain.Commands;
import io.meshkit.domain.LogPosition;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.raft.DiskReport;
import io.meshkit.raft.DiskStatus;
import io.meshkit.raft.FollowerProgress;
import io.meshkit.raft.GreetingReply;
import io.meshkit.raft.Incarnations;
import io.meshkit.raft.LeaderLossVote;
import io.meshkit.raft.Member;
import io.meshkit.raft.Membership;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.RaftLimits;
import io.meshkit.raft.RatisReplica;
import io.meshkit.raft.ReplicaConfig;
import io.meshkit.raft.ReplicaDependencies;
import io.meshkit.raft.ReplicaErrors;
import io.meshkit.raft.ReplicaStatus;
import io.meshkit.raft.StartupException;
import io.meshkit.raft.Sweeper;
import io.meshkit.raft.election.LeaderWatch;
import io.meshkit.raft.election.PortProbe;
import io.meshkit.raft.link.FollowerLink;
import io.meshkit.raft.log.LogFiles;
import io.meshkit.raft.pacing.AdaptivePacer;
import io.meshkit.raft.pacing.Pacer;
import io.meshkit.raft.reads.LeaderReadIndex;
import io.meshkit.raft.writes.Proposer;
import io.meshkit.storage.CorruptionException;
import io.meshkit.storage.DurableFiles;
import io.meshkit.storage.OrderedStore;
import io.meshkit.storage.StorageException;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.ErrorDetail;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * The production Raft member, built on Apache Ratis. {@link ReplicaCore} opens the data directory and starts the Ratis
 * server. This class adds the following components, and delegates most calls to them or to the core.
 *
 * <p>The proposer batches writes into log entries, and {@link LeaderReadIndex} confirms leadership for linearizable
 * reads. The leader watch starts an election before the election timeout if the leader's process has died. The sweeper
 * thread periodically calls each component's {@code sweep} method, which handles timeouts and other periodic work.
 *
 * <p>A <em>link</em> is a direct replication connection to a follower that bypasses gRPC. Thread-safe.
 */
public final class QuorumReplica implements RatisReplica {
    /**
     * The timeout for probing whether the leader's port refuses connections. It is far below the kernel's connect
     * timeout, so that an unreachable host is not mistaken for a refusal.
     */
    private static final int PROBE_TIMEOUT_MS = 300;

    private final ReplicaConfig config;
    private final ReplicaDependencies dependencies;
    private final ReplicaCore core;
    private final RaftServer.Division division;
    private final RatisLeadership leadership;
    private final RatisAdmin admin;
    private final Proposer proposer;
    private final LeaderReadIndex leaderReadIndex;
    private final @Nullable LeaderWatch leaderWatch;
    private final Sweeper sweeper;
    private final FilePurge filePurge;
    private final AtomicBoolean closed = new AtomicBoolean();

    /** True if this member is the leader and has no commit index left to send. Used only by the sweeper thread. */
    private boolean isCommitBroadcastDone;

    private QuorumReplica(ReplicaConfig config, ReplicaDependencies dependencies, ReplicaCore core, PortProbe probe)
            throws IOException {
        this.config = config;
        this.dependencies = dependencies;
        this.core = core;
        this.division = core.server().getDivision(RatisSettings.groupId(config));
        this.leadership = new RatisLeadership(division, core.broadcaster(), core.logThread());
        // Warn if the configured addresses differ from those in the stored membership, which take precedence.
        ChangedAddresses.logDifferences(
                config.members(),
                RatisPeers.toMembership(division.getRaftConf()).members());
        this.admin = new RatisAdmin(core.server(), division, leadership, core.broadcaster());
        this.proposer = new Proposer(
                new RatisEntryLog(division, core.proposedEntries(), core.logThread(), this::wakeSweeper),
                config.limits(),
                entryPacer(),
                dependencies.wallClockMs(),
                System::nanoTime,
                core.executor());
        this.leaderReadIndex = new LeaderReadIndex(
                config.self(),
                leadership,
                this::queryTerm,
                AdaptivePacer.forReadRounds(),
                config.timeouts().readRound().toMillis(),
                System::nanoTime,
                core.executor());
        this.leaderWatch = config.earlyElection() ? watchLeader(probe) : null;
        // LogHold retains the entries that a slow follower still needs, and LogRetention deletes the others after a
        // snapshot.
        LogHold logHold =
                new LogHold(division, core.broadcaster(), config.snapshots().logEntriesHeldMax());
        LogRetention retention =
                new LogRetention(division.getRaftLog(), LogFiles.directory(config), config.snapshots());
        core.stateMachine().attach(division, logHold::snapshotPositionLimit, retention::trimUpTo, this::membership);
        core.staleDirectoryCheck().gate().setVotersSupplier(leadership::voters);
        // A periodic task that announces this start to the other members, to detect a data directory restored from an
        // old copy. Each reports the last entry that this member has acknowledged, which must be in the local log.
        LongConsumer announcer = core.staleDirectoryCheck()
                .announcer(
                        config.self(),
                        dependencies.peerRpc(),
                        this::membership,
                        (reporter, acknowledged) ->
                                core.acknowledgements().checkOwnLog(reporter, acknowledged, division.getRaftLog()));
        // Once this member is ready to lead, propose the commands that are waiting.
        core.stateMachine().onLeaderReady(() -> core.executor().execute(proposer::packWaiting));
        SnapshotTrigger snapshotTrigger =
                new SnapshotTrigger(core.progress(), config.snapshots(), this::flush, admin::createSnapshot);
        // Completes a snapshot install that a leader change has interrupted.
        InstallFinisher installFinisher =
                new InstallFinisher(core.server(), division, core.stateMachine(), core.executor());
        this.filePurge = new FilePurge(
                dependencies.state(),
                core.liveStore(),
                core.progress(),
                division.getRaftLog(),
                LogFiles.directory(config),
                admin::createSnapshot);
        this.sweeper = new Sweeper(
                "raft-sweeper-" + config.self(),
                System::nanoTime,
                this::isIdle,
                List.of(
                        proposer::sweep,
                        leaderReadIndex::sweep,
                        core.progress()::sweep,
                        snapshotTrigger::snapshotIfDue,
                        installFinisher::sweep,
                        filePurge::sweep,
                        announcer,
                        core.progressWatch()::checkProgress,
                        now -> core.staleDirectoryCheck().sweep(this::membership, config.self()),
                        this::sweepLeaderWatch,
                        now -> leadership.refresh(),
                        now -> isCommitBroadcastDone = core.broadcaster().broadcast(division),
                        now -> core.leaderSignal().observe(leadership.leader())));
        core.diskMonitor().start(admin);
    }

    private Pacer entryPacer() {
        int configuredMax = config.limits().entriesInFlightMax();
        return configuredMax == RaftLimits.ADAPTIVE
                ? AdaptivePacer.forLogEntries(() -> core.broadcaster().delays(leadership.recentVoters()))
                : Pacer.fixed(configuredMax);
    }

    /**
     * Returns true if the sweeper may run less often. That holds for a leader with no commit index to send and no
     * pending read, and for a follower with an open stream from its leader.
     */
    private boolean isIdle() {
        return isCommitBroadcastDone
                ? leaderReadIndex.isIdle()
                : leadership.leader().filter(core.leaderStreams()::isOpen).isPresent();
    }

    /** Flushes on a platform thread, because a virtual thread would pin its carrier while the disk hangs. */
    private CompletableFuture<Void> flush() {
        return CompletableFuture.runAsync(
                () -> {
                    // Let the disk monitor measure how long this thread is blocked.
                    core.diskMonitor().flusher().attach();
                    core.liveStore().withStore(OrderedStore::flush);
                },
                Thread.ofPlatform().name("store-flush-" + config.self()).daemon()::start);
    }

    private void wakeSweeper() {
        sweeper.wake();
    }

    /**
     * Queries a member's term over its direct replication connection (link), falling back to gRPC. The caller
     * enforces the timeout.
     */
    private CompletableFuture<Long> queryTerm(NodeId member, long timeoutMs) {
        Supplier<CompletableFuture<Long>> grpcQuery =
                () -> dependencies.peerRpc().currentTerm(member, timeoutMs);
        return core.broadcaster()
                .link(member)
                .flatMap(FollowerLink::currentTerm)
                // The empty stage moves the completion off the link's event loop, which must not wait for the lock
                // of LeaderReadIndex.
                .map(term -> term.whenCompleteAsync((answer, failure) -> {}, core.executor()))
                .map(term -> term.exceptionallyCompose(linkFailure -> grpcQuery.get()))
                .orElseGet(grpcQuery);
    }

    private LeaderWatch watchLeader(PortProbe probe) {
        LeaderWatch watch = new LeaderWatch(
                config.self(),
                new RatisFollower(core.server(), division, leadership, core.diskMonitor()),
                core.leaderStreams(),
                probe,
                dependencies.peerRpc(),
                config.timeouts().electionMax().toMillis(),
                System::nanoTime,
                core.executor());
        core.leaderStreams().onBroken(watch::onStreamsBroken);
        return watch;
    }

    private void sweepLeaderWatch(long nowNanos) {
        if (leaderWatch != null) {
            leaderWatch.sweep(nowNanos);
        }
    }

    /**
     * Starts the member: formats its directory on the first start, otherwise recovers from it.
     *
     * @return a running member, which may not know a leader yet
     * @throws StartupException if the directory, the port or the certificates are not usable; the data is unchanged
     */
    public static QuorumReplica start(ReplicaConfig config, ReplicaDependencies dependencies) throws StartupException {
        return start(config, dependencies, DurableFiles::sync, PortProbe.tcp(PROBE_TIMEOUT_MS));
    }

    /** For tests: replaces the way Ratis's directory is synced and ports are probed. */
    static QuorumReplica start(
            ReplicaConfig config,
            ReplicaDependencies dependencies,
            TermVoteGuard.DirectorySync directorySync,
            PortProbe probe)
            throws StartupException {
        ReplicaCore core = ReplicaCore.start(config, dependencies, directorySync);
        try {
            return new QuorumReplica(config, dependencies, core, probe);
        } catch (IOException | RuntimeException e) {
            core.close();
            throw ReplicaCore.startFailed(config, e);
        }
    }

    RaftServer.Division division() {
        return division;
    }

    @Override
    public NodeId self() {
        return config.self();
    }

    @Override
    public Optional<NodeId> leader() {
        return leadership.leader();
    }

    @Override
    public CompletableFuture<Void> leaderChange() {
        return core.leaderSignal().nextChange();
    }

    @Override
    public boolean isLeader() {
        return division.getInfo().isLeader();
    }

    @Override
    public long currentTerm() {
        return division.getInfo().getCurrentTerm();
    }

    @Override
    public CompletableFuture<LeaderLossVote> voteOnLeaderLoss(NodeId leader, long term) {
        LeaderWatch watch = leaderWatch;
        // Without early elections, vote that the leader is not dead, and report no log position.
        return watch == null
                ? CompletableFuture.completedFuture(LeaderLossVote.NOT_SUSPECTED)
                : CompletableFuture.supplyAsync(() -> watch.voteOnLeaderLoss(leader, term), core.executor());
    }

    /**
     * Handles the greeting that a starting member sends. It contains one random id for each start of that member, so
     * missing ids reveal a data directory that was restored from an old copy.
     */
    @Override
    public GreetingReply handleGreeting(NodeId member, Incarnations startHistory) {
        Optional<String> objection = core.staleDirectoryCheck().checkGreeting(member, startHistory, membership());
        return new GreetingReply(objection, core.acknowledgements().lastEntryStoredBy(member), lostMajority());
    }

    @Override
    public List<NodeId> membersWithoutData() {
        return core.staleDirectoryCheck().membersWithoutData().list();
    }

    /** Describes the members that have lost their data if the others are not a majority; otherwise returns empty. */
    private Optional<String> lostMajority() {
        return core.staleDirectoryCheck().membersWithoutData().describeLostMajority(membership());
    }

    @Override
    public Optional<Long> removalIndex() {
        return core.staleDirectoryCheck().removalIndex();
    }

    @Override
    public Optional<String> problemDescription() {
        return core.progressWatch()
                .problemDescription()
                .or(this::lostMajority)
                .or(core.staleDirectoryCheck()::problemDescription);
    }

    @Override
    public DiskStatus diskStatus() {
        return core.diskMonitor().status();
    }

    @Override
    public void recordDiskReport(NodeId member, DiskReport report) {
        if (membership().contains(member)) {
            core.diskMonitor().recordReport(member, report);
        }
    }

    @Override
    public void onDiskStatus(Consumer<DiskStatus> listener) {
        core.diskMonitor().onStatus(listener);
    }

    @Override
    public CompletableFuture<CommandOutcome> propose(Command command, long deadlineMs) {
        return propose(command, deadlineMs, 0);
    }

    @Override
    public CompletableFuture<CommandOutcome> propose(Command command, long deadlineMs, long lingerMs) {
        Optional<ErrorDetail> featureLevelError = checkFeatureLevel(command);
        if (featureLevelError.isPresent()) {
            return CompletableFuture.completedFuture(CommandOutcome.newBuilder()
                    .setRejection(featureLevelError.get())
                    .build());
        }
        return proposer.propose(command, deadlineMs, lingerMs);
    }

    @Override
    public Optional<ErrorDetail> checkFeatureLevel(Command command) {
        if (core.progress().featureLevel() == FeatureLevel.NEWEST) {
            return Optional.empty();
        }
        int requiredLevel = dependencies.state().neededLevel(command);
        // Most commands need only the first level, which avoids reading the store.
        return requiredLevel == FeatureLevel.FIRST
                ? Optional.empty()
                : Commands.checkFeatureLevel(command, requiredLevel, featureLevel());
    }

    @Override
    public int featureLevel() {
        try (StoreSnapshot view = snapshot()) {
            return dependencies.state().featureLevel(view);
        }
    }

    @Override
    public CompletableFuture<Long> readIndex(long deadlineMs) {
        CompletableFuture<Long> index = leaderReadIndex.readIndex(deadlineMs);
        wakeSweeper();
        return index;
    }

    @Override
    public CompletableFuture<Long> readIndexFor(NodeId follower, long followerTerm, long deadlineMs) {
        CompletableFuture<Long> index = leaderReadIndex.readIndexFor(follower, followerTerm, deadlineMs);
        wakeSweeper();
        return index;
    }

    @Override
    public int entriesInFlightLimit() {
        return proposer.entriesInFlightLimit();
    }

    @Override
    public CompletableFuture<Void> awaitApplied(long index, long deadlineMs) {
        return core.progress().awaitApplied(index, deadlineMs);
    }

    @Override
    public CompletableFuture<Void> awaitRevision(long revision, long deadlineMs) {
        return core.progress().awaitRevision(revision, deadlineMs);
    }

    @Override
    public StoreSnapshot snapshot() {
        return core.liveStore().snapshot();
    }

    @Override
    public ReplicaStatus status() {
        DivisionInfo info = division.getInfo();
        long lowWatermark;
        long revision;
        try (StoreSnapshot view = snapshot()) {
            lowWatermark = dependencies.state().lowWatermark(view);
            revision = dependencies.state().revision(view);
        }
        return new ReplicaStatus(
                info.getCurrentRole().name().toLowerCase(Locale.ROOT),
                info.getCurrentTerm(),
                // Report the flushed index: reading the last index in memory needs a Ratis lock, which virtual threads
                // must not wait for.
                division.getRaftLog().getFlushIndex(),
                division.getRaftLog().getLastCommittedIndex(),
                core.progress().applied().index(),
                core.progress().snapshot().index(),
                revision,
                lowWatermark,
                info.isLeader() && info.isLeaderReady());
    }

    @Override
    public CompletableFuture<Long> createSnapshot() {
        return admin.createSnapshot()
                .thenApplyAsync(done -> core.progress().snapshot().index(), core.executor());
    }

    @Override
    public CompletableFuture<NodeId> transferLeadership(NodeId target, long deadlineMs) {
        // The identity stage moves the caller's callbacks to the executor.
        return admin.transferLeadership(target, deadlineMs).thenApplyAsync(id -> id, core.executor());
    }

    @Override
    public void resign() {
        admin.resign(currentTerm());
    }

    @Override
    public Membership membership() {
        return leadership.membership();
    }

    @Override
    public List<FollowerProgress> followers() {
        return division.getInfo().isLeader() ? core.broadcaster().followers() : List.of();
    }

    @Override
    public CompletableFuture<Void> changeMembers(Membership from, List<Member> to) {
        return admin.changeMembers(from, to).thenRunAsync(() -> {}, core.executor());
    }

    @Override
    public void checkpoint(Path directory) throws IOException {
        try {
            core.liveStore().checkpoint(directory);
        } catch (StorageException e) {
            CorruptionException.findIn(e).ifPresent(dependencies.fatalHandler()::corrupted);
            throw new IOException("the checkpoint could not be written to " + directory, e);
        }
    }

    @Override
    public long purgesCompleted() {
        return filePurge.completed();
    }

    @Override
    public void setLogPadding(BooleanSupplier append) {
        filePurge.setPadding(append);
    }

    @Override
    public void verifyStore(LongConsumer bytesRead) throws IOException {
        new StoreDirectories(config.storeDirectory()).requireLive();
        core.liveStore().verify(bytesRead);
    }

    @Override
    public long compactionBytes() {
        AtomicLong bytes = new AtomicLong();
        core.liveStore().withStore(store -> bytes.set(store.compactionBytes()));
        return bytes.get();
    }

    /** Closes the link, and reports a failure to Ratis so that it drops its gRPC connections to the member. */
    @Override
    public void disconnect(NodeId member) {
        core.broadcaster().link(member).ifPresent(FollowerLink::disconnect);
        core.server()
                .getServerRpc()
                .handleException(
                        RatisSettings.peerId(member),
                        new IOException("the connections are being re-established"),
                        true);
    }

    @Override
    public LogPosition applied() {
        return core.progress().applied();
    }

    @Override
    public Map<String, Number> metrics() {
        Map<String, Number> metrics = RatisMetrics.collect(config.self(), RatisSettings.groupId(config));
        metrics.put("replica.proposals_queued", proposer.queuedCount());
        metrics.put("replica.entries_in_flight_limit", entriesInFlightLimit());
        metrics.put("replica.read_rounds", leaderReadIndex.rounds());
        metrics.put("replica.early_elections", leaderWatch == null ? 0 : leaderWatch.elections());
        metrics.put("replica.handovers", core.diskMonitor().handovers());
        metrics.put("replica.links", core.broadcaster().linksInUse());
        metrics.put("replica.troubled", problemDescription().isPresent() ? 1 : 0);
        return metrics;
    }

    @Override
    public void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        core.stateMachine().markClosing();
        sweeper.close();
        core.diskMonitor().close();
        core.leaderStreams().onBroken(member -> {});
        core.leaderSignal().close();
        proposer.close();
        leaderReadIndex.close();
        core.progress().close(ReplicaErrors.shuttingDown(leadership.otherLeader()));
        core.close();
    }
}
