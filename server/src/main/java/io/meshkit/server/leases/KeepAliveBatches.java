package io.meshkit.server.leases;

import io.meshkit.api.RegistryException;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.raft.NodeId;
import io.meshkit.server.verbs.waiting.Waits;
import io.meshkit.v1.KeepAliveRequest;
import io.meshkit.v1.KeepAliveResponse;
import io.meshkit.v1.LeaseStatus;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Sends the keep-alives of many callers to the leader in one call, so that they share it and its read barrier. A
 * keep-alive on a quiet node is sent at once; those that follow it wait for the end of a short pause.
 *
 * <p>No lease expires early because of this: a batch is sent after all its keep-alives have arrived, and the leader
 * counts the TTL from the batch's arrival. Thread: any number.
 */
final class KeepAliveBatches {
    private static final long PAUSE_MS = 40;

    /** Asks the leader, which may be this node; may block. */
    @FunctionalInterface
    interface Leader {
        CompletableFuture<KeepAliveResponse> keepAlive(NodeId leader, KeepAliveRequest request, long deadlineMs);
    }

    private record Caller(KeepAliveRequest request, long deadlineMs, CompletableFuture<KeepAliveResponse> answer) {}

    private record Batch(NodeId leader, Set<Long> ids, List<Caller> callers) {}

    private final Leader calls;
    private final Executor now;
    private final Executor afterPause;
    private List<Batch> waiting = new ArrayList<>();
    private boolean pausing;

    KeepAliveBatches(Leader calls) {
        // On threads of their own, so that no caller's cancellation ends the call of all.
        this(
                calls,
                Thread::startVirtualThread,
                CompletableFuture.delayedExecutor(PAUSE_MS, TimeUnit.MILLISECONDS, Thread::startVirtualThread));
    }

    KeepAliveBatches(Leader calls, Executor now, Executor afterPause) {
        this.calls = calls;
        this.now = now;
        this.afterPause = afterPause;
    }

    CompletableFuture<KeepAliveResponse> keepAlive(NodeId leader, KeepAliveRequest request, long deadlineMs) {
        Caller caller = new Caller(request, deadlineMs, new CompletableFuture<>());
        boolean waits;
        synchronized (this) {
            Batch last = waiting.isEmpty() ? null : waiting.getLast();
            if (last == null
                    || !last.leader().equals(leader)
                    || last.ids().size() + request.getIdsCount() > DomainLimits.LEASES_PER_CALL_MAX) {
                last = new Batch(leader, new LinkedHashSet<>(), new ArrayList<>());
                waiting.add(last);
            }
            last.ids().addAll(request.getIdsList());
            last.callers().add(caller);
            waits = pausing;
            pausing = true;
        }
        if (!waits) {
            sendWaiting();
        }
        return caller.answer();
    }

    private void sendWaiting() {
        List<Batch> due;
        synchronized (this) {
            due = waiting;
            waiting = new ArrayList<>();
            pausing = !due.isEmpty();
        }
        if (!due.isEmpty()) {
            afterPause.execute(this::sendWaiting);
            due.forEach(this::send);
        }
    }

    private void send(Batch batch) {
        KeepAliveRequest request =
                KeepAliveRequest.newBuilder().addAllIds(batch.ids()).build();
        long deadlineMs =
                batch.callers().stream().mapToLong(Caller::deadlineMs).max().orElseThrow();
        var unused = CompletableFuture.supplyAsync(() -> calls.keepAlive(batch.leader(), request, deadlineMs), now)
                .thenCompose(Function.identity())
                .whenComplete((response, failure) -> {
                    if (failure == null) {
                        answer(batch, response);
                    } else {
                        fail(batch, Waits.asRegistryException(failure));
                    }
                });
    }

    private static void answer(Batch batch, KeepAliveResponse response) {
        Map<Long, LeaseStatus> leases =
                response.getLeasesList().stream().collect(Collectors.toMap(LeaseStatus::getId, Function.identity()));
        for (Caller caller : batch.callers()) {
            KeepAliveResponse.Builder own = KeepAliveResponse.newBuilder();
            caller.request().getIdsList().forEach(id -> own.addLeases(leases.get(id)));
            caller.answer().complete(own.build());
        }
    }

    /** A refusal may be about one lease, such as one of another region. Each caller then has to ask alone. */
    private void fail(Batch batch, RegistryException why) {
        for (Caller caller : batch.callers()) {
            if (batch.callers().size() == 1 || concernsAll(why)) {
                caller.answer().completeExceptionally(why);
            } else {
                send(new Batch(
                        batch.leader(), new LinkedHashSet<>(caller.request().getIdsList()), List.of(caller)));
            }
        }
    }

    private static boolean concernsAll(RegistryException why) {
        return switch (why.code()) {
            case NO_LEADER, NO_QUORUM, LEADERSHIP_LOST, DEADLINE_EXCEEDED, OVERLOADED -> true;
            default -> false;
        };
    }
}
