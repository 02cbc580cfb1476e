package io.meshkit.server.quorum.internode;

import io.meshkit.api.RegistryException;
import io.meshkit.internal.v1.ForwardBatchRequest;
import io.meshkit.internal.v1.ForwardBatchResponse;
import io.meshkit.internal.v1.NodeServiceGrpc;
import io.meshkit.raft.NodeId;
import io.meshkit.server.runtime.calls.MemberCalls;
import io.meshkit.server.runtime.calls.Waits;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

/**
 * Batches the commands that a follower forwards to the Raft leader into one RPC. A batch takes the commands that
 * arrive until a thread is free to send it, so it grows with the load. Some commands may also linger, that is, wait
 * briefly to share a log entry with others. They spend up to a third of that time here and the rest on the leader, where
 * the batches of all followers are combined. Batches are sent independently of each other. Thread-safe.
 */
final class ForwardBatches {
    /** The maximum number of commands in a batch. Larger batches would save little. */
    static final int COMMANDS_MAX = 32;

    /** The maximum size of a batched command. A larger one must be forwarded alone. */
    static final int COMMAND_BYTES_MAX = 16 << 10;

    private record Target(NodeId leader, long term) {}

    private record PendingCommand(Command command, long deadlineAtMs, long lingerUntilMs) {}

    private static final class Batch {
        final List<PendingCommand> commands = new ArrayList<>();
        final CompletableFuture<ForwardBatchResponse> response = new CompletableFuture<>();
        long sendAtMs = Long.MAX_VALUE;
    }

    private final MemberCalls calls;
    private final LongSupplier monotonicMs;
    private final LongFunction<Executor> delayedExecutor;
    private final Map<Target, Batch> openBatches = new HashMap<>();

    ForwardBatches(MemberCalls calls) {
        this(
                calls,
                () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()),
                ms -> CompletableFuture.delayedExecutor(ms, TimeUnit.MILLISECONDS, Thread::startVirtualThread));
    }

    ForwardBatches(MemberCalls calls, LongSupplier monotonicMs, LongFunction<Executor> delayedExecutor) {
        this.calls = calls;
        this.monotonicMs = monotonicMs;
        this.delayedExecutor = delayedExecutor;
    }

    /** Adds the command to the open batch for this leader and term, and returns its outcome. */
    synchronized CompletableFuture<CommandOutcome> forward(
            NodeId leader, Command command, long term, long timeoutMs, long lingerMs) {
        long now = monotonicMs.getAsLong();
        Target target = new Target(leader, term);
        Batch batch = openBatches.computeIfAbsent(target, unused -> new Batch());
        int index = batch.commands.size();
        batch.commands.add(new PendingCommand(command, now + timeoutMs, now + lingerMs));
        long waitMs = lingerMs / 3;
        if (batch.commands.size() == COMMANDS_MAX) {
            openBatches.remove(target);
            delayedExecutor.apply(0).execute(() -> send(target, batch));
        } else if (now + waitMs < batch.sendAtMs) {
            batch.sendAtMs = now + waitMs;
            delayedExecutor.apply(waitMs).execute(() -> sendIfOpen(target, batch));
        }
        return batch.response.thenApply(response -> outcome(response.getResults(index)));
    }

    private void sendIfOpen(Target target, Batch batch) {
        synchronized (this) {
            if (!openBatches.remove(target, batch)) {
                return;
            }
        }
        send(target, batch);
    }

    private void send(Target target, Batch batch) {
        long now = monotonicMs.getAsLong();
        ForwardBatchRequest.Builder request = ForwardBatchRequest.newBuilder().setTerm(target.term());
        long timeoutMs = 0;
        for (PendingCommand pending : batch.commands) {
            long remainingMs = Math.max(0, pending.deadlineAtMs() - now);
            timeoutMs = Math.max(timeoutMs, remainingMs);
            request.addItems(ForwardBatchRequest.Item.newBuilder()
                    .setCommand(pending.command())
                    .setTimeoutMs(remainingMs)
                    .setLingerMs(Math.max(0, pending.lingerUntilMs() - now)));
        }
        var unused = calls.call(target.leader(), NodeServiceGrpc.getForwardBatchMethod(), request.build(), timeoutMs)
                .whenComplete((response, failure) -> {
                    if (failure == null) {
                        batch.response.complete(response);
                    } else {
                        batch.response.completeExceptionally(Waits.asRegistryException(failure));
                    }
                });
    }

    private static CommandOutcome outcome(ForwardBatchResponse.Result result) {
        if (result.hasError()) {
            throw new RegistryException(result.getError());
        }
        return result.getOutcome();
    }
}
