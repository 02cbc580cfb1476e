package io.meshkit.server.leader.leases;

import io.meshkit.api.RegistryException;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.raft.NodeId;
import io.meshkit.server.runtime.calls.Waits;
import io.meshkit.server.security.admission.ArrivalRate;
import io.meshkit.v1.KeepAliveRequest;
import io.meshkit.v1.KeepAliveResponse;
import io.meshkit.v1.LeaseStatus;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Batches the lease keep-alives of many callers into one call to the Raft leader, so that they share its read barrier
 * (the check that it is still the leader). While many arrive, the first keep-alive of a batch waits briefly for others.
 *
 * <p>The leader renews most leases in memory, but some need a write to the Raft log, which is slow on a busy quorum.
 * Those go in a separate batch, because otherwise they would delay the fast renewals until these were overdue and
 * needed a log write too. Batching cannot expire a lease early, because the leader counts the TTL from the batch's
 * arrival. Thread-safe.
 */
final class KeepAliveBatches {
    private static final long LINGER_MS = 25;

    /** Sends a keep-alive to the leader, which may be this node. May block. */
    @FunctionalInterface
    interface BatchSender {
        CompletableFuture<KeepAliveResponse> keepAlive(NodeId leader, KeepAliveRequest request, long timeoutMs);
    }

    private record Caller(KeepAliveRequest request, long timeoutMs, CompletableFuture<KeepAliveResponse> future) {}

    private record Batch(NodeId leader, Set<Long> ids, List<Caller> callers) {
        static Batch of(NodeId leader, List<Caller> callers) {
            Set<Long> ids = new LinkedHashSet<>();
            callers.forEach(caller -> ids.addAll(caller.request().getIdsList()));
            return new Batch(leader, ids, callers);
        }
    }

    private final BatchSender sender;
    private final UnaryOperator<Set<Long>> slowLeaseFilter;
    private final Executor sendExecutor;
    private final Executor delayedExecutor;
    private final BooleanSupplier areFrequent;
    private List<Batch> pendingBatches = new ArrayList<>();

    /** @param slowLeaseFilter selects the leases that are expected to be renewed through the log */
    KeepAliveBatches(BatchSender sender, UnaryOperator<Set<Long>> slowLeaseFilter) {
        // Use new threads, so that one caller's cancellation does not cancel the shared call.
        this(
                sender,
                slowLeaseFilter,
                Thread::startVirtualThread,
                CompletableFuture.delayedExecutor(LINGER_MS, TimeUnit.MILLISECONDS, Thread::startVirtualThread),
                new ArrivalRate(System::nanoTime)::countCall);
    }

    /** @param areFrequent is called once for each keep-alive */
    KeepAliveBatches(
            BatchSender sender,
            UnaryOperator<Set<Long>> slowLeaseFilter,
            Executor sendExecutor,
            Executor delayedExecutor,
            BooleanSupplier areFrequent) {
        this.slowLeaseFilter = slowLeaseFilter;
        this.sender = sender;
        this.sendExecutor = sendExecutor;
        this.delayedExecutor = delayedExecutor;
        this.areFrequent = areFrequent;
    }

    CompletableFuture<KeepAliveResponse> keepAlive(NodeId leader, KeepAliveRequest request, long timeoutMs) {
        Caller caller = new Caller(request, timeoutMs, new CompletableFuture<>());
        Executor executor = areFrequent.getAsBoolean() ? delayedExecutor : sendExecutor;
        boolean isFirst;
        synchronized (this) {
            isFirst = pendingBatches.isEmpty();
            Batch lastBatch = isFirst ? null : pendingBatches.getLast();
            if (lastBatch == null
                    || !lastBatch.leader().equals(leader)
                    || lastBatch.ids().size() + request.getIdsCount() > DomainLimits.LEASES_PER_CALL_MAX) {
                lastBatch = new Batch(leader, new LinkedHashSet<>(), new ArrayList<>());
                pendingBatches.add(lastBatch);
            }
            lastBatch.ids().addAll(request.getIdsList());
            lastBatch.callers().add(caller);
        }
        if (isFirst) {
            executor.execute(this::sendPending);
        }
        return caller.future();
    }

    private void sendPending() {
        List<Batch> batches;
        synchronized (this) {
            batches = pendingBatches;
            pendingBatches = new ArrayList<>();
        }
        batches.forEach(this::splitAndSend);
    }

    private void splitAndSend(Batch batch) {
        Set<Long> slowLeaseIds;
        try {
            slowLeaseIds = slowLeaseFilter.apply(batch.ids());
        } catch (RuntimeException e) {
            // The filter reads this node's store. If that fails, send one unsplit batch, which the leader can still
            // serve.
            slowLeaseIds = Set.of();
        }
        List<Caller> fastCallers = new ArrayList<>();
        List<Caller> slowCallers = new ArrayList<>();
        for (Caller caller : batch.callers()) {
            (Collections.disjoint(slowLeaseIds, caller.request().getIdsList()) ? fastCallers : slowCallers).add(caller);
        }
        for (List<Caller> callers : List.of(fastCallers, slowCallers)) {
            if (!callers.isEmpty()) {
                send(Batch.of(batch.leader(), callers));
            }
        }
    }

    private void send(Batch batch) {
        KeepAliveRequest request =
                KeepAliveRequest.newBuilder().addAllIds(batch.ids()).build();
        long timeoutMs =
                batch.callers().stream().mapToLong(Caller::timeoutMs).max().orElseThrow();
        var unused = CompletableFuture.supplyAsync(
                        () -> sender.keepAlive(batch.leader(), request, timeoutMs), sendExecutor)
                .thenCompose(Function.identity())
                .whenComplete((response, failure) -> {
                    if (failure == null) {
                        completeCallers(batch, response);
                    } else {
                        fail(batch, Waits.asRegistryException(failure));
                    }
                });
    }

    private static void completeCallers(Batch batch, KeepAliveResponse response) {
        Map<Long, LeaseStatus> leases =
                response.getLeasesList().stream().collect(Collectors.toMap(LeaseStatus::getId, Function.identity()));
        for (Caller caller : batch.callers()) {
            KeepAliveResponse.Builder callerResponse = KeepAliveResponse.newBuilder();
            caller.request().getIdsList().forEach(id -> callerResponse.addLeases(leases.get(id)));
            caller.future().complete(callerResponse.build());
        }
    }

    /**
     * Fails all callers. If the error may be caused by a single lease, such as one that belongs to another region,
     * resends each caller's request separately instead.
     */
    private void fail(Batch batch, RegistryException error) {
        for (Caller caller : batch.callers()) {
            if (batch.callers().size() == 1 || affectsWholeBatch(error)) {
                caller.future().completeExceptionally(error);
            } else {
                send(Batch.of(batch.leader(), List.of(caller)));
            }
        }
    }

    private static boolean affectsWholeBatch(RegistryException error) {
        return switch (error.code()) {
            case NO_LEADER, NO_QUORUM, LEADERSHIP_LOST, DEADLINE_EXCEEDED, OVERLOADED -> true;
            default -> false;
        };
    }
}
