package io.meshkit.raft.ratis;

import io.meshkit.domain.Applied;
import io.meshkit.domain.LogPosition;
import io.meshkit.domain.RegistryStateMachine;
import io.meshkit.raft.AppliedParts;
import io.meshkit.raft.AppliedRow;
import io.meshkit.raft.ApplyPacer;
import io.meshkit.raft.ApplyProgress;
import io.meshkit.raft.Membership;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.RaftLimits;
import io.meshkit.raft.ReplicaConfig;
import io.meshkit.raft.ReplicaDependencies;
import io.meshkit.raft.health.DiskMonitor;
import io.meshkit.raft.identity.DataDirectory;
import io.meshkit.raft.identity.VoteGate;
import io.meshkit.raft.log.FailedEntries;
import io.meshkit.raft.log.HighWaterMark;
import io.meshkit.storage.CorruptionException;
import io.meshkit.storage.DurableFiles;
import io.meshkit.storage.OrderedStore;
import io.meshkit.storage.WriteBatch;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.LogEntry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state machine that Ratis calls. It applies committed entries to the store, takes and installs snapshots, and
 * reacts to leader changes and failures.
 *
 * <p>An entry's changes are written in the same batch as its term and index. The store has no write-ahead log: after a
 * crash, Ratis replays the Raft log from the store's position, and the log is purged only up to a flushed position.
 *
 * <p>Entries are applied synchronously on Ratis's single updater thread (the apply thread), so Ratis's applied index is
 * never ahead of what readers see. An invalid command gets a rejection as its outcome; any other failure halts the
 * node.
 */
final class ReplicaStateMachine extends BaseStateMachine {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaStateMachine.class);

    /**
     * How long a new leader waits for a majority to confirm that its data directory is not a stale copy, which could
     * lack votes and acknowledged entries (see {@link VoteGate}). After that the others would elect another leader
     * anyway.
     */
    private static final long VOTE_GATE_WAIT_MS = 2_000;

    private final ReplicaConfig config;
    private final ReplicaDependencies dependencies;
    private final DataDirectory dataDirectory;
    /** Records which entry is being applied, to diagnose an entry that crashes the node every time. */
    private final FailedEntries failedEntries;

    private final HighWaterMark highWaterMark;
    private final LiveStore liveStore;
    private final ApplyProgress progress;
    private final SnapshotInstaller installer;
    private final ProposedEntries proposedEntries;
    /** Syncs the directory of Ratis's term and vote file, which Ratis itself does not do. */
    private final TermVoteGuard termVoteGuard;

    private final VoteGate voteGate;
    private final LeaderSignal leaderSignal;
    private final DiskMonitor diskMonitor;
    private final Executor executor;
    private final ConfigurationRow configurationRow = new ConfigurationRow();
    private final AtomicBoolean closing = new AtomicBoolean();
    private final ApplyPacer pacer;

    private volatile @Nullable SnapshotInfo latestSnapshot;
    private volatile @Nullable PendingInstall pendingInstall;
    private volatile Runnable onLeaderReady = () -> {};
    private volatile UnaryOperator<LogPosition> snapshotPositionLimit = applied -> applied;
    private volatile BooleanSupplier isFollower = () -> false;
    private volatile LongSupplier commitIndex = () -> RaftLog.INVALID_LOG_INDEX;
    private volatile LongConsumer logRetention = coveredIndex -> {};
    private volatile Supplier<Membership> membership = () -> new Membership(List.of(), false, -1);

    /** The last log index flushed to disk. Used only by the apply thread. */
    private long flushedIndex;

    /**
     * A downloaded snapshot that awaits installation.
     *
     * @param leaderFirstEntry the first entry of the leader's log
     */
    private record PendingInstall(SnapshotInstaller.FetchedStore fetched, TermIndex leaderFirstEntry) {}

    ReplicaStateMachine(
            ReplicaConfig config,
            ReplicaDependencies dependencies,
            DataDirectory dataDirectory,
            FailedEntries failedEntries,
            HighWaterMark highWaterMark,
            LiveStore liveStore,
            ApplyProgress progress,
            SnapshotInstaller installer,
            ProposedEntries proposedEntries,
            TermVoteGuard termVoteGuard,
            VoteGate voteGate,
            LeaderSignal leaderSignal,
            DiskMonitor diskMonitor,
            Executor executor) {
        this.config = config;
        this.dependencies = dependencies;
        this.dataDirectory = dataDirectory;
        this.failedEntries = failedEntries;
        this.highWaterMark = highWaterMark;
        this.liveStore = liveStore;
        this.progress = progress;
        this.installer = installer;
        this.proposedEntries = proposedEntries;
        this.termVoteGuard = termVoteGuard;
        this.voteGate = voteGate;
        this.leaderSignal = leaderSignal;
        this.diskMonitor = diskMonitor;
        this.executor = executor;
        this.pacer = new ApplyPacer(
                ApplyPacer.INTERVAL,
                progress,
                () -> !isFollower.getAsBoolean() || dependencies.listener().hasWatchers());
        setLastAppliedTermIndex(termIndex(progress.applied()));
        this.latestSnapshot = snapshotInfo(progress.snapshot());
        this.flushedIndex = progress.snapshot().index();
    }

    /** Sets an action to run when this member leads and may propose. It runs on a Ratis thread, so it must be quick. */
    void onLeaderReady(Runnable action) {
        onLeaderReady = action;
    }

    /**
     * Sets the dependencies that exist only once Ratis has started.
     *
     * @param snapshotLimit returns the highest position that may be reported as covered by a snapshot
     * @param purgeLog purges the log up to that position once the store is flushed
     */
    void attach(
            RaftServer.Division division,
            UnaryOperator<LogPosition> snapshotLimit,
            LongConsumer purgeLog,
            Supplier<Membership> members) {
        commitIndex = division.getRaftLog()::getLastCommittedIndex;
        isFollower = division.getInfo()::isFollower;
        snapshotPositionLimit = snapshotLimit;
        logRetention = purgeLog;
        membership = members;
    }

    /** Marks the coming shutdown as intended, so that it is not treated as a failure. */
    void markClosing() {
        closing.set(true);
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage storage) throws IOException {
        super.initialize(server, groupId, storage);
        termVoteGuard.attach(storage);
        getLifeCycle().startAndTransition(() -> {});
    }

    // --- Proposing ---

    @Override
    public TransactionContext startTransaction(RaftClientRequest request) {
        Message message = request.getMessage();
        TransactionContext context = TransactionContext.newBuilder()
                .setStateMachine(this)
                .setClientRequest(request)
                .setStateMachineContext(message)
                .build();
        if (!(message instanceof ProposedEntry)) {
            return context.setException(new IOException("writes from external Raft clients are not allowed"));
        }
        int bytesMax = config.limits().logEntryBytesMax() - RaftLimits.ENVELOPE_BYTES / 2;
        if (message.size() > bytesMax) {
            return context.setException(new EntryTooLargeException(message.size(), bytesMax));
        }
        return context;
    }

    @Override
    public TransactionContext preAppendTransaction(TransactionContext transaction) {
        if (transaction.getStateMachineContext() instanceof ProposedEntry entry) {
            entry.markAppendBegun();
        }
        return transaction;
    }

    /**
     * Ratis calls this on its log writer thread before each sync. It only registers that thread with the disk monitor,
     * which detects stalled disk operations.
     */
    @Override
    public CompletableFuture<Void> flush(long logIndex) {
        diskMonitor.logWriter().attach();
        return CompletableFuture.completedFuture(null);
    }

    // --- Applying ---

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        diskMonitor.applier().attach();
        if (isFollower.getAsBoolean()) {
            pacer.awaitTurn(transaction.getLogEntry().getIndex(), commitIndex);
        }
        if (isPaused()) {
            // The store is about to be replaced; the updater then continues from the new store's position.
            return CompletableFuture.completedFuture(Message.EMPTY);
        }
        LogEntryProto logEntry = transaction.getLogEntry();
        LogPosition position = new LogPosition(logEntry.getTerm(), logEntry.getIndex());
        try {
            apply(position, logEntry.getStateMachineLogEntry());
        } catch (Throwable t) {
            dependencies.fatalHandler().fatal("log entry " + position + " cannot be applied", t);
            throw new IllegalStateException("log entry " + position + " cannot be applied", t);
        }
        return CompletableFuture.completedFuture(Message.EMPTY);
    }

    /** Applies one of Ratis's own entries, which changes only the applied position and the configuration. */
    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        diskMonitor.applier().attach();
        if (isPaused()) {
            return;
        }
        LogPosition position = new LogPosition(term, index);
        try {
            WriteBatch batch = new WriteBatch();
            AppliedRow.put(batch, position);
            configurationRow.put(batch, position);
            liveStore.storeForWriting().write(batch);
            advanceAppliedPosition(position);
            progress.publish();
        } catch (RuntimeException e) {
            dependencies.fatalHandler().fatal("log entry " + position + " cannot be applied", e);
            throw e;
        }
    }

    private void apply(LogPosition position, StateMachineLogEntryProto logEntry) throws IOException {
        OrderedStore store = liveStore.storeForWriting();
        failedEntries.begin(position.index(), logEntry.getLogData().asReadOnlyByteBuffer());
        LogEntry entry = failedEntries.parse(
                store, position.index(), logEntry.getLogData().asReadOnlyByteBuffer());
        if (entry.getFormat() != RegistryStateMachine.LOG_FORMAT) {
            throw new IllegalStateException(
                    "the entry has format " + entry.getFormat() + ", but this version supports format "
                            + RegistryStateMachine.LOG_FORMAT + "; upgrade this node to a newer version");
        }
        List<CommandOutcome> outcomes;
        try {
            outcomes = AppliedParts.apply(
                    dependencies.state(), store, entry, position, part -> writePart(part, position, logEntry));
        } finally {
            liveStore.endMultiBatchEntry();
        }
        failedEntries.end(position.index());
        proposedEntries.onApplied(logEntry, outcomes);
    }

    /** Writes one batch. A large entry is applied in several parts, and only the last advances the applied position. */
    private void writePart(Applied part, LogPosition position, StateMachineLogEntryProto logEntry) throws IOException {
        if (part.isComplete()) {
            AppliedRow.put(part.batch(), position);
        } else {
            liveStore.beginMultiBatchEntry();
        }
        dataDirectory.recordFeatureLevel(part.featureLevel());
        liveStore.storeForWriting().write(part.batch());
        if (part.isComplete()) {
            advanceAppliedPosition(position);
            progress.addAppliedBytes(logEntry.getLogData().size());
        }
        dependencies.listener().onEntry(position.index(), part);
        progress.publish(part);
    }

    private void advanceAppliedPosition(LogPosition position) {
        highWaterMark.recordIndex(position.index());
        progress.applied(position);
        updateLastAppliedTermIndex(position.term(), position.index());
    }

    // --- Snapshots ---

    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        return latestSnapshot;
    }

    /**
     * Flushes the store, which serves as the snapshot, and purges the log. Always returns an invalid index, because
     * Ratis would otherwise purge up to the returned one, whereas {@link LogRetention} must decide how much to retain.
     */
    @Override
    public long takeSnapshot() throws IOException {
        if (isPaused() || pendingInstall != null) {
            return RaftLog.INVALID_LOG_INDEX;
        }
        long applied = progress.applied().index();
        LogPosition position = snapshotPositionLimit.apply(progress.applied());
        try {
            // Ratis's membership file must be durable before the log entry that it came from is purged.
            termVoteGuard.syncDirectory();
            if (applied > flushedIndex) {
                liveStore.storeForWriting().flush();
                flushedIndex = applied;
            }
        } catch (RuntimeException | IOException e) {
            dependencies.fatalHandler().fatal("the store cannot be flushed (check the disk and its free space)", e);
            throw e;
        }
        if (position.index() > progress.snapshot().index()) {
            progress.snapshot(position);
            latestSnapshot = snapshotInfo(position);
        }
        logRetention.accept(position.index());
        return RaftLog.INVALID_LOG_INDEX;
    }

    @Override
    public CompletableFuture<TermIndex> notifyInstallSnapshotFromLeader(
            RoleInfoProto role, TermIndex leaderFirstEntry) {
        NodeId leader = new NodeId(
                role.getFollowerInfo().getLeaderInfo().getId().getId().toStringUtf8());
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        SnapshotInstaller.FetchedStore fetched = installer.fetch(
                                SnapshotInstaller.sources(leader, membership.get(), config),
                                progress.applied(),
                                leaderFirstEntry.getIndex());
                        pendingInstall = new PendingInstall(fetched, leaderFirstEntry);
                        return termIndex(fetched.position());
                    } catch (IOException | RuntimeException e) {
                        CorruptionException.findIn(e).ifPresent(dependencies.fatalHandler()::corrupted);
                        LOG.warn(
                                "This node is too far behind and could not fetch a checkpoint (snapshot) from another"
                                        + " member; will retry. Its data stays out of date until then. If"
                                        + " this repeats, check its disk space and its connection to the"
                                        + " other members",
                                e);
                        throw new CompletionException(e);
                    }
                },
                executor);
    }

    /** If a snapshot is downloaded but not yet installed, returns the leader's first log entry; otherwise null. */
    @Nullable
    TermIndex pendingInstallTermIndex() {
        PendingInstall pending = pendingInstall;
        return pending == null ? null : pending.leaderFirstEntry();
    }

    /** Called under Ratis's server lock, while the updater may still be applying its current entry. */
    @Override
    public void pause() {
        LifeCycle lifeCycle = getLifeCycle();
        lifeCycle.transition(LifeCycle.State.PAUSING);
        lifeCycle.transition(LifeCycle.State.PAUSED);
    }

    /** Installs the downloaded snapshot, if any. Runs on the apply thread, so nothing else writes meanwhile. */
    @Override
    public void reinitialize() throws IOException {
        getLifeCycle().startAndTransition(() -> {
            PendingInstall pending = pendingInstall;
            if (pending != null) {
                try {
                    install(pending.fetched());
                    pendingInstall = null;
                } catch (IOException | RuntimeException e) {
                    dependencies
                            .fatalHandler()
                            .fatal("the fetched snapshot cannot be installed (check the disk and its free space)", e);
                    throw e;
                }
            }
        });
    }

    private void install(SnapshotInstaller.FetchedStore fetched) throws IOException {
        LogPosition position = fetched.position();
        if (position.index() < progress.applied().index()) {
            // Readers may already have seen the applied state, so it must not go back. Ratis stops appends during an
            // install, so this is not expected.
            throw new IllegalStateException(
                    "a snapshot at " + position + " is older than the applied position " + progress.applied());
        }
        OrderedStore newStore = installer.open(fetched.directory());
        dataDirectory.recordFeatureLevel(dependencies.state().featureLevel(newStore));
        Path replacedDirectory = fetched.replacedDirectory();
        liveStore.replace(newStore, () -> deleteQuietly(replacedDirectory));
        progress.applied(position);
        progress.snapshot(position);
        flushedIndex = position.index();
        setLastAppliedTermIndex(termIndex(position));
        latestSnapshot = snapshotInfo(position);
        dependencies.listener().onStateReplaced(position.index());
        progress.publish(dependencies.state().revision(newStore));
        LOG.info("Installed a snapshot at {} from {}", position, fetched.directory());
    }

    // --- Events ---

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
        if (leader.toString().equals(config.self().value())) {
            // This member has been elected, counting its own vote. Before it leads, a majority must confirm that its
            // data directory is not a stale copy, and its vote must be durable.
            if (!voteGate.awaitOpen(VOTE_GATE_WAIT_MS)) {
                // Ratis offers no way to give up the leadership here.
                dependencies
                        .fatalHandler()
                        .restart(
                                "it was elected leader before a majority had confirmed that its data directory is current");
                throw new IllegalStateException(
                        "cannot become the leader: no majority has confirmed that this member's data"
                                + " directory is current");
            }
            try {
                termVoteGuard.ensureDurable();
            } catch (IOException e) {
                throw new IllegalStateException(
                        "cannot become the leader: failed to sync this member's vote to disk", e);
            }
        }
        leaderSignal.observe(Optional.of(new NodeId(leader.toString())));
    }

    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto newConfiguration) {
        configurationRow.onConfiguration(index, newConfiguration);
    }

    @Override
    public void notifyLeaderReady() {
        leaderSignal.signalChange();
        onLeaderReady.run();
    }

    @Override
    public void notifyLogFailed(Throwable cause, LogEntryProto entry) {
        dependencies.fatalHandler().fatal("the Raft log cannot be written (check the disk and its free space)", cause);
    }

    @Override
    public void notifyServerShutdown(RoleInfoProto role, boolean allServer) {
        if (closing.get()) {
            return;
        }
        Membership members = membership.get();
        if (dataDirectory.isRejoining()) {
            // Ratis stops a member that stands for election from outside the configuration, as after an interrupted
            // repair.
            LOG.warn("Raft shut down before this member had rejoined the quorum; restarting the node, which"
                    + " then continues to rejoin automatically");
            dependencies.fatalHandler().restartOnPurpose();
        } else if (!members.members().isEmpty() && (!allServer || !members.contains(config.self()))) {
            // A member can miss the entry that removes it. Ratis then stops only its group, when the leader answers its
            // request for votes.
            dependencies.fatalHandler().removed(config.self());
        } else {
            dependencies
                    .fatalHandler()
                    .fatal(
                            "Raft shut down unexpectedly: this member failed, or was removed from the quorum"
                                    + " (see the earlier log lines, and omnirelay quorum members list)",
                            new IllegalStateException("last role: " + role.getRole()));
        }
    }

    private boolean isPaused() {
        return getLifeCycleState().isPausingOrPaused();
    }

    private static void deleteQuietly(Path directory) {
        try {
            DurableFiles.deleteTree(directory);
        } catch (IOException e) {
            LOG.warn(
                    "Could not delete the replaced store {}; will retry at the next start. It is no longer"
                            + " used, and only takes up disk space",
                    directory,
                    e);
        }
    }

    private static TermIndex termIndex(LogPosition position) {
        return position.index() < 0 ? TermIndex.INITIAL_VALUE : TermIndex.valueOf(position.term(), position.index());
    }

    private static @Nullable SnapshotInfo snapshotInfo(LogPosition position) {
        return position.index() < 0 ? null : new FileListSnapshotInfo(List.of(), position.term(), position.index());
    }
}
