package io.meshkit.server.leader.leases;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.Applied;
import io.meshkit.domain.Commands;
import io.meshkit.domain.LogPosition;
import io.meshkit.domain.Queries;
import io.meshkit.domain.RegistryStateMachine;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.query.QueryResult;
import io.meshkit.raft.ApplyListener;
import io.meshkit.server.runtime.clock.AdjustableClock;
import io.meshkit.server.runtime.clock.SuppliedClock;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.storage.memory.MemoryStore;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.LogEntry;
import io.meshkit.v1.SettleLeasesRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The real state machine under a log whose leader, term and majority the test decides. One thread. */
final class SimulatedLog implements AutoCloseable {
    final MemoryStore store = MemoryStore.create(RegistryStateMachine.TABLES);
    final List<SettleLeasesRequest> settled = new ArrayList<>();
    /** Hears of what is applied, as every node does. */
    final List<ApplyListener> listeners = new ArrayList<>();

    long nanos = 1_000_000_000L;
    long term = 1;
    boolean majority = true;
    /** Proposals stay where they are until {@link #release}. */
    boolean holdProposals;

    final Deque<Runnable> held = new ArrayDeque<>();
    private final RegistryStateMachine machine = new RegistryStateMachine();
    private long index;
    private int requests;

    SimulatedLog() {
        this(true);
    }

    /** @param isServed false for the state of the first release */
    SimulatedLog(boolean isServed) {
        if (isServed) {
            upgrade();
        }
    }

    void upgrade() {
        store.write(StateMeta.upgradeToNewestLevel(store, "test"));
    }

    /** One node's end of the log; it leads as long as the log's term is its own, or it has not heard of another. */
    final class Node implements LeaseLog {
        final AdjustableClock clock = new AdjustableClock(new SuppliedClock(() -> nanos / 1_000_000, () -> nanos));
        final Lessor lessor;
        long believedTerm;
        boolean leads = true;
        /** The number of read barriers that will time out, as they do while a costly entry is being applied. */
        long slowBarriers;

        Node(LeaseSettings settings) {
            believedTerm = term;
            lessor = new Lessor(
                    () -> settings,
                    this,
                    clock,
                    () -> nanos,
                    new LeaseMetrics(new com.codahale.metrics.MetricRegistry()));
            listeners.add(lessor);
        }

        @Override
        public boolean isLeader() {
            return leads;
        }

        @Override
        public boolean hasLeader() {
            return majority;
        }

        @Override
        public long term() {
            return believedTerm;
        }

        @Override
        public CompletableFuture<Void> confirm(long timeoutMs) {
            if (slowBarriers > 0) {
                slowBarriers--;
                nanos += TimeUnit.MILLISECONDS.toNanos(timeoutMs);
                return CompletableFuture.failedFuture(error(ErrorCode.DEADLINE_EXCEEDED));
            }
            return majority && leads && believedTerm == term
                    ? CompletableFuture.completedFuture(null)
                    : CompletableFuture.failedFuture(error(ErrorCode.NO_QUORUM));
        }

        @Override
        public CompletableFuture<CommandOutcome> propose(SettleLeasesRequest request, long timeoutMs) {
            CompletableFuture<CommandOutcome> outcome = new CompletableFuture<>();
            Runnable append = () -> {
                if (!majority || !leads) {
                    outcome.completeExceptionally(error(ErrorCode.LEADERSHIP_LOST));
                    return;
                }
                settled.add(request);
                outcome.complete(apply(Commands.wrapAsSystem(request, ReplicaLeaseLog.PRINCIPAL)));
            };
            if (holdProposals) {
                held.add(append);
            } else {
                append.run();
            }
            return outcome;
        }

        @Override
        public StoreSnapshot snapshot() {
            return store.snapshot();
        }
    }

    private static RegistryException error(ErrorCode code) {
        return RegistryException.of(code, code.name(), "none");
    }

    /** Lets the held proposals go into the log of the present term. */
    void release() {
        holdProposals = false;
        while (!held.isEmpty()) {
            held.remove().run();
        }
    }

    @SuppressWarnings("unchecked")
    <R extends Message> R mutate(Message request) {
        Command command = Commands.withRequestId(Commands.wrap(request, "alice"), "r-" + ++requests);
        CommandOutcome outcome = apply(command);
        if (outcome.hasRejection()) {
            throw new RegistryException(outcome.getRejection());
        }
        try {
            return (R) Commands.responsePrototype(command).getParserForType().parseFrom(outcome.getResponse());
        } catch (com.google.protobuf.InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    void mutateAsSystem(Message request) {
        CommandOutcome outcome =
                apply(Commands.withRequestId(Commands.wrapAsSystem(request, "system:test"), "r-" + ++requests));
        if (outcome.hasRejection()) {
            throw new RegistryException(outcome.getRejection());
        }
    }

    <R extends Message> R read(Message request, Class<R> type) {
        return type.cast(((QueryResult.Answered) Queries.execute(store, request)).response());
    }

    private CommandOutcome apply(Command command) {
        LogEntry entry = LogEntry.newBuilder()
                .setFormat(RegistryStateMachine.LOG_FORMAT)
                .setLeaderTimeMs(nanos / 1_000_000)
                .addCommands(command)
                .build();
        Applied applied = machine.apply(store, entry, new LogPosition(term, ++index));
        store.write(applied.batch());
        listeners.forEach(listener -> listener.onApplied(index, applied));
        return applied.outcomes().getFirst();
    }

    @Override
    public void close() {
        store.close();
    }
}
