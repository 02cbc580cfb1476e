package io.meshkit.raft.memory;

import io.meshkit.api.RegistryException;
import io.meshkit.domain.Commands;
import io.meshkit.domain.LogPosition;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.raft.AppliedParts;
import io.meshkit.raft.AppliedRow;
import io.meshkit.raft.ApplyListener;
import io.meshkit.raft.ApplyProgress;
import io.meshkit.raft.FatalHandler;
import io.meshkit.raft.FollowerProgress;
import io.meshkit.raft.LeaderLossVote;
import io.meshkit.raft.Member;
import io.meshkit.raft.Membership;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.RaftLimits;
import io.meshkit.raft.Replica;
import io.meshkit.raft.ReplicaErrors;
import io.meshkit.raft.ReplicaStatus;
import io.meshkit.raft.StateFunction;
import io.meshkit.raft.Sweeper;
import io.meshkit.raft.pacing.Pacer;
import io.meshkit.raft.writes.EntryLog;
import io.meshkit.raft.writes.Proposer;
import io.meshkit.storage.OrderedStore;
import io.meshkit.storage.StorageException;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.storage.StoreView;
import io.meshkit.storage.WriteBatch;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.LogEntry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * A single-member {@link Replica} without Raft, for the in-memory registry that applications use in their tests. It is
 * always the leader and applies each proposal at once, one at a time, on the proposing thread. It has no log and needs
 * neither Ratis nor files; its state lasts as long as the store.
 */
public final class MemoryReplica implements Replica {
    private final Member self;
    private final OrderedStore store;
    private final Supplier<StateFunction> stateFactory;
    private final ApplyListener listener;
    private final FatalHandler fatalHandler;
    private final long term;
    private final ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
    private final CompletableFuture<Void> leaderChange = new CompletableFuture<>();
    private final ApplyProgress progress;
    private final Proposer proposer;
    private final Sweeper sweeper;
    private volatile StateFunction state;

    /**
     * @param store must have the state machine's tables. The caller closes it, and may reuse it for a later replica
     * @param stateFactory creates the state machine; called again when the state is replaced
     * @param wallClockMs the Unix time for log entries. It may jump; the state machine makes it monotonic
     */
    public MemoryReplica(
            Member self,
            RaftLimits limits,
            OrderedStore store,
            Supplier<StateFunction> stateFactory,
            ApplyListener listener,
            FatalHandler fatalHandler,
            LongSupplier wallClockMs) {
        this.self = self;
        this.store = store;
        this.stateFactory = stateFactory;
        this.state = stateFactory.get();
        this.listener = listener;
        this.fatalHandler = fatalHandler;
        LogPosition lastApplied = StateMeta.position(store).orElse(AppliedRow.NONE);
        // Each start of the replica begins a new term.
        this.term = lastApplied.term() + 1;
        this.progress = new ApplyProgress(lastApplied, state.revision(store), executor);
        this.proposer =
                new Proposer(new ImmediateCommitLog(), limits, Pacer.fixed(1), wallClockMs, System::nanoTime, executor);
        // The sweeper periodically fails the proposals and waiters whose deadline has passed.
        this.sweeper = new Sweeper(
                "sweeper-" + self.id(), System::nanoTime, () -> false, List.of(proposer::sweep, progress::sweep));
    }

    /** An entry is committed as soon as it is appended. */
    private final class ImmediateCommitLog implements EntryLog {
        @Override
        public Readiness readiness() {
            return Readiness.READY;
        }

        @Override
        public Optional<NodeId> leader() {
            return MemoryReplica.this.leader();
        }

        @Override
        public CompletableFuture<List<CommandOutcome>> append(LogEntry entry) {
            try {
                return CompletableFuture.completedFuture(apply(entry));
            } catch (RuntimeException | Error e) {
                fatalHandler.fatal("a log entry cannot be applied", e);
                throw e;
            }
        }
    }

    private synchronized List<CommandOutcome> apply(LogEntry entry) {
        LogPosition position = new LogPosition(term, progress.applied().index() + 1);
        // A large entry is applied in several parts. Each is written, and publish() completes those who wait for it.
        return AppliedParts.apply(state, store, entry, position, part -> {
            store.write(part.batch());
            if (part.isComplete()) {
                progress.applied(position);
            }
            listener.onEntry(position.index(), part);
            progress.publish(part);
        });
    }

    /**
     * Changes the state without log entries, like a snapshot install: listeners are not notified of the individual
     * changes.
     *
     * @param change creates the batch from the current state; it must not lower the revision
     */
    public synchronized void replace(Function<StoreView, WriteBatch> change) {
        store.write(change.apply(store));
        state = stateFactory.get();
        listener.onStateReplaced(progress.applied().index());
        progress.publish(state.revision(store));
    }

    @Override
    public NodeId self() {
        return self.id();
    }

    @Override
    public Optional<NodeId> leader() {
        return Optional.of(self.id());
    }

    @Override
    public CompletableFuture<Void> leaderChange() {
        return leaderChange.copy();
    }

    @Override
    public boolean isLeader() {
        return true;
    }

    @Override
    public long currentTerm() {
        return term;
    }

    @Override
    public CompletableFuture<LeaderLossVote> voteOnLeaderLoss(NodeId leader, long leaderTerm) {
        return CompletableFuture.completedFuture(LeaderLossVote.NOT_SUSPECTED);
    }

    @Override
    public int featureLevel() {
        return state.featureLevel(store);
    }

    @Override
    public Optional<ErrorDetail> checkFeatureLevel(Command command) {
        int requiredLevel = state.neededLevel(command);
        return requiredLevel == FeatureLevel.FIRST
                ? Optional.empty()
                : Commands.checkFeatureLevel(command, requiredLevel, featureLevel());
    }

    @Override
    public CompletableFuture<CommandOutcome> propose(Command command, long deadlineMs) {
        Optional<ErrorDetail> featureLevelError = checkFeatureLevel(command);
        return featureLevelError.isPresent()
                ? CompletableFuture.completedFuture(CommandOutcome.newBuilder()
                        .setRejection(featureLevelError.get())
                        .build())
                : proposer.propose(command, deadlineMs);
    }

    @Override
    public CompletableFuture<Long> readIndex(long deadlineMs) {
        return CompletableFuture.completedFuture(progress.applied().index());
    }

    @Override
    public CompletableFuture<Void> awaitApplied(long index, long deadlineMs) {
        return progress.awaitApplied(index, deadlineMs);
    }

    @Override
    public CompletableFuture<Void> awaitRevision(long revision, long deadlineMs) {
        return progress.awaitRevision(revision, deadlineMs);
    }

    @Override
    public StoreSnapshot snapshot() {
        return store.snapshot();
    }

    @Override
    public ReplicaStatus status() {
        long index = progress.applied().index();
        try (StoreSnapshot view = snapshot()) {
            // Without a log, the log end, commit, applied and snapshot indexes are all the same. The leader is always
            // ready.
            return new ReplicaStatus(
                    "leader", term, index, index, index, index, state.revision(view), state.lowWatermark(view), true);
        }
    }

    /** Does nothing, because there is no log to shorten. */
    @Override
    public CompletableFuture<Long> createSnapshot() {
        return CompletableFuture.completedFuture(progress.applied().index());
    }

    @Override
    public CompletableFuture<NodeId> transferLeadership(NodeId target, long deadlineMs) {
        return target.equals(self.id()) ? CompletableFuture.completedFuture(target) : singleMemberFailure();
    }

    @Override
    public Membership membership() {
        return new Membership(List.of(self), false, 0);
    }

    @Override
    public List<FollowerProgress> followers() {
        return List.of();
    }

    @Override
    public CompletableFuture<Void> changeMembers(Membership from, List<Member> to) {
        return singleMemberFailure();
    }

    private static <T> CompletableFuture<T> singleMemberFailure() {
        return CompletableFuture.failedFuture(RegistryException.precondition(
                "an in-memory registry has only one member, and does not support this operation",
                "To start a quorum, run: omnirelay quorum up"));
    }

    @Override
    public void checkpoint(Path directory) throws IOException {
        try {
            store.checkpoint(directory);
        } catch (StorageException e) {
            throw new IOException("the checkpoint could not be written to " + directory, e);
        }
    }

    @Override
    public void close() {
        leaderChange.cancel(false);
        sweeper.close();
        proposer.close();
        progress.close(ReplicaErrors.shuttingDown(Optional.empty()));
        executor.shutdown();
    }
}
