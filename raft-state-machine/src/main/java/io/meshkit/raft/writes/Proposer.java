package io.meshkit.raft.writes;

import static io.meshkit.v1.ErrorDetail.Applied.APPLIED_NO;
import static io.meshkit.v1.ErrorDetail.Applied.APPLIED_UNKNOWN;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.api.internal.FutureFailures;
import io.meshkit.api.internal.Quantities;
import io.meshkit.domain.RegistryStateMachine;
import io.meshkit.raft.Deadlines;
import io.meshkit.raft.RaftLimits;
import io.meshkit.raft.ReplicaErrors;
import io.meshkit.raft.pacing.Pacer;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.LogEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The leader's write path: packs concurrent commands into Raft log entries (group commit).
 *
 * <p>A command is appended at once if the {@link Pacer} allows another entry; otherwise it shares the next entry
 * with the commands that arrive meanwhile. Concurrent callers thus share the cost of an entry, and a lone caller is
 * delayed only if it passes a linger time to wait for other commands.
 *
 * <p>The calling threads do the packing, one at a time: the thread that raises {@code packRequests} from zero packs
 * until it is zero again. Futures are completed on the executor. A proposal fails as "not applied" only if it certainly
 * never reached the log. Thread-safe.
 */
public final class Proposer {
    private static final long OVERLOAD_RETRY_DELAY_MS = 50;

    private final EntryLog log;
    private final RaftLimits limits;
    private final LongSupplier wallClockMs;
    private final LongSupplier nanoTime;
    private final Executor executor;
    private final AtomicInteger packRequests = new AtomicInteger();

    // Guarded by this.
    private final Pacer pacer;
    private final ProposalQueue queue;
    /** The proposals of each entry that is being replicated. A list keeps the order of completions deterministic. */
    private final List<List<Proposal>> inFlight = new ArrayList<>();

    private boolean closed;

    public Proposer(
            EntryLog log,
            RaftLimits limits,
            Pacer pacer,
            LongSupplier wallClockMs,
            LongSupplier nanoTime,
            Executor executor) {
        this.log = log;
        this.limits = limits;
        this.pacer = pacer;
        this.wallClockMs = wallClockMs;
        this.nanoTime = nanoTime;
        this.executor = executor;
        this.queue = new ProposalQueue(limits);
    }

    /** Proposes the command, and completes with its outcome once it has been applied locally. */
    public CompletableFuture<CommandOutcome> propose(Command command, long timeoutMs) {
        return propose(command, timeoutMs, 0);
    }

    /**
     * Proposes the command, but lets it wait up to {@code lingerMs} to share an entry with other commands. The first
     * {@link #sweep} after that time appends it.
     */
    public CompletableFuture<CommandOutcome> propose(Command command, long timeoutMs, long lingerMs) {
        int sizeBytes = command.getSerializedSize();
        // Records replicated from another region may be larger than the request that produced them.
        int bytesMax = command.hasReplicate() || command.hasBackfill()
                ? limits.logEntryBytesMax() - RaftLimits.ENVELOPE_BYTES
                : limits.commandBytesMax();
        if (sizeBytes > bytesMax) {
            return CompletableFuture.failedFuture(tooLarge("the mutation has " + Quantities.formatBytes(sizeBytes)
                    + ", which exceeds the limit of " + Quantities.formatBytes(bytesMax)));
        }
        if (log.readiness() == EntryLog.Readiness.NOT_LEADER) {
            return CompletableFuture.failedFuture(ReplicaErrors.notLeader(log.leader()));
        }
        if (timeoutMs <= 0) {
            return CompletableFuture.failedFuture(deadlineBeforeProposal());
        }
        Proposal proposal =
                new Proposal(command, sizeBytes, Deadlines.after(nanoTime, timeoutMs), new CompletableFuture<>());
        synchronized (this) {
            if (closed) {
                return CompletableFuture.failedFuture(ReplicaErrors.shuttingDown(log.leader()));
            }
            if (!queue.offer(proposal, Deadlines.after(nanoTime, lingerMs))) {
                return CompletableFuture.failedFuture(overloaded(
                        "the leader's queue is full: " + queue.size() + " mutations are waiting for replication"));
            }
        }
        packWaiting();
        return proposal.outcome();
    }

    /** Packs the waiting commands into entries, if more entries may be in flight. */
    public void packWaiting() {
        if (packRequests.getAndIncrement() != 0) {
            return;
        }
        int requests = 1;
        do {
            while (packOne()) {
                // Continue until nothing is ready to pack or the limit of entries in flight is reached.
            }
            requests = packRequests.addAndGet(-requests);
        } while (requests != 0);
    }

    /**
     * Called periodically. Fails expired commands, and packs those whose linger time has ended or that waited for the
     * leader to become ready.
     */
    public void sweep(long nowNanos) {
        List<Proposal> queuedProposals;
        List<Proposal> expiredInFlight = new ArrayList<>();
        boolean hasQueuedProposals;
        synchronized (this) {
            queuedProposals = queue.removeExpired(nowNanos);
            for (List<Proposal> entry : inFlight) {
                for (Proposal proposal : entry) {
                    if (proposal.isExpired(nowNanos) && !proposal.outcome().isDone()) {
                        expiredInFlight.add(proposal);
                    }
                }
            }
            hasQueuedProposals = !queue.isEmpty();
        }
        failExpired(queuedProposals);
        if (!expiredInFlight.isEmpty()) {
            fail(
                    expiredInFlight,
                    RegistryException.of(
                            ErrorCode.DEADLINE_EXCEEDED,
                            "the mutation timed out while it was being replicated",
                            ReplicaErrors.RETRY_WITH_SAME_ID));
        }
        if (hasQueuedProposals) {
            packWaiting();
        }
    }

    /** Fails all waiting and future commands. Entries in flight are failed by the log. */
    public void close() {
        List<Proposal> queuedProposals;
        synchronized (this) {
            closed = true;
            queuedProposals = queue.removeAll();
        }
        fail(queuedProposals, ReplicaErrors.shuttingDown(log.leader()));
    }

    /** Returns how many entries may be in flight at present. */
    public int entriesInFlightLimit() {
        return pacer.limit();
    }

    /** The number of waiting commands, for the metrics. */
    public synchronized int queuedCount() {
        return queue.size();
    }

    /** Packs and appends one entry; false if there is nothing to pack now. */
    private boolean packOne() {
        EntryLog.Readiness readiness = log.readiness();
        List<Proposal> expired = new ArrayList<>();
        List<Proposal> rejectedProposals = List.of();
        List<Proposal> entry = List.of();
        synchronized (this) {
            if (queue.isEmpty()) {
                return false;
            }
            if (readiness == EntryLog.Readiness.NOT_LEADER) {
                rejectedProposals = queue.removeAll();
            } else if (readiness == EntryLog.Readiness.READY
                    && queue.isDue(nanoTime.getAsLong())
                    && pacer.tryStart(inFlight.size(), this::packWaiting)) {
                entry = queue.nextEntry(nanoTime.getAsLong(), expired);
                if (!entry.isEmpty()) {
                    inFlight.add(entry);
                }
            }
        }
        failExpired(expired);
        if (!rejectedProposals.isEmpty()) {
            fail(rejectedProposals, ReplicaErrors.notLeader(log.leader()));
        }
        if (entry.isEmpty()) {
            return false;
        }
        append(entry);
        return true;
    }

    private void append(List<Proposal> proposals) {
        LogEntry.Builder entry = LogEntry.newBuilder()
                .setFormat(RegistryStateMachine.LOG_FORMAT)
                .setLeaderTimeMs(wallClockMs.getAsLong());
        for (Proposal proposal : proposals) {
            entry.addCommands(proposal.command());
        }
        long startNanos = nanoTime.getAsLong();
        log.append(entry.build())
                .whenCompleteAsync((outcomes, failure) -> complete(proposals, startNanos, outcomes, failure), executor);
    }

    private void complete(
            List<Proposal> proposals,
            long startNanos,
            @Nullable List<CommandOutcome> outcomes,
            @Nullable Throwable failure) {
        boolean hasQueuedProposals;
        synchronized (this) {
            inFlight.removeIf(entry -> entry == proposals);
            if (failure == null) {
                pacer.recordDuration(nanoTime.getAsLong() - startNanos);
            }
            hasQueuedProposals = !queue.isEmpty();
        }
        if (hasQueuedProposals) {
            executor.execute(this::packWaiting);
        }
        if (failure != null) {
            fail(proposals, toError(failure));
        } else if (outcomes == null || outcomes.size() != proposals.size()) {
            fail(
                    proposals,
                    ReplicaErrors.internal(
                            "applying a Raft log entry returned the wrong number of results",
                            new IllegalStateException("expected " + proposals.size()),
                            ErrorDetail.Applied.APPLIED_UNKNOWN));
        } else {
            for (int i = 0; i < proposals.size(); i++) {
                proposals.get(i).outcome().complete(outcomes.get(i));
            }
        }
    }

    private RegistryException toError(Throwable failure) {
        Throwable cause = FutureFailures.unwrap(failure);
        if (!(cause instanceof AppendException appendFailure)) {
            return appendFailed(cause, APPLIED_UNKNOWN);
        }
        return switch (appendFailure.reason()) {
            case NOT_LEADER ->
                appendFailure.mayBeAppended()
                        ? ReplicaErrors.leadershipLost(log.leader(), appendFailure)
                        : ReplicaErrors.notLeader(log.leader());
            case BUSY ->
                appendFailure.mayBeAppended()
                        ? ReplicaErrors.leadershipLost(log.leader(), appendFailure)
                        : overloaded("the Raft log has too many pending entries");
            case TOO_LARGE ->
                appendFailure.mayBeAppended()
                        ? appendFailed(appendFailure, APPLIED_UNKNOWN)
                        : tooLarge("the mutation exceeds the size limit of a Raft log entry");
            case FAILED -> appendFailed(appendFailure, appendFailure.mayBeAppended() ? APPLIED_UNKNOWN : APPLIED_NO);
        };
    }

    private static void failExpired(List<Proposal> proposals) {
        if (!proposals.isEmpty()) {
            fail(proposals, deadlineBeforeProposal());
        }
    }

    private static void fail(List<Proposal> proposals, RegistryException failure) {
        proposals.forEach(proposal -> proposal.outcome().completeExceptionally(failure));
    }

    private static RegistryException deadlineBeforeProposal() {
        return ReplicaErrors.deadlineNotApplied(
                "the mutation timed out before it was written to the Raft log, and was not applied");
    }

    private static RegistryException appendFailed(Throwable cause, ErrorDetail.Applied applied) {
        return ReplicaErrors.internal("failed to append the mutation to the Raft log", cause, applied);
    }

    private static RegistryException overloaded(String message) {
        return new RegistryException(RegistryException.detail(
                        ErrorCode.OVERLOADED, message, "Retry after a short delay, with fewer concurrent calls.")
                .setRetryDelay(RegistryException.millis(OVERLOAD_RETRY_DELAY_MS))
                .build());
    }

    private static RegistryException tooLarge(String message) {
        return RegistryException.of(ErrorCode.LIMIT_EXCEEDED, message, "Split it into smaller mutations.");
    }
}
