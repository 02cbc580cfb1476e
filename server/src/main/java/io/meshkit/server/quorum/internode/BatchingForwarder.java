package io.meshkit.server.quorum.internode;

import io.meshkit.internal.v1.ForwardRequest;
import io.meshkit.internal.v1.NodeServiceGrpc;
import io.meshkit.raft.NodeId;
import io.meshkit.server.quorum.proposals.LeaderProposals;
import io.meshkit.server.runtime.calls.MemberCalls;
import io.meshkit.server.runtime.telemetry.CallTrace;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** Forwards commands to the leader: one alone at once, and concurrent ones in batches. Thread-safe. */
public final class BatchingForwarder implements LeaderProposals.Forwarder {

    private final MemberCalls calls;
    private final ForwardBatches batches;
    private final AtomicInteger inFlight = new AtomicInteger();

    public BatchingForwarder(MemberCalls calls) {
        this.calls = calls;
        this.batches = new ForwardBatches(calls);
    }

    @Override
    public CompletableFuture<CommandOutcome> forward(
            NodeId leader, Command command, long term, long timeoutMs, long lingerMs) {
        // A lone command saves the hand-over to the thread that sends batches. A batch cannot carry several traces.
        boolean isAlone = inFlight.getAndIncrement() == 0;
        boolean isTraced = !CallTrace.current().id().isEmpty();
        boolean isBatched = command.getSerializedSize() <= ForwardBatches.COMMAND_BYTES_MAX
                && (lingerMs > 0 || !(isAlone || isTraced));
        CompletableFuture<CommandOutcome> outcome = isBatched
                ? batches.forward(leader, command, term, timeoutMs, lingerMs)
                : calls.call(
                        leader,
                        NodeServiceGrpc.getForwardMethod(),
                        ForwardRequest.newBuilder()
                                .setCommand(command)
                                .setTerm(term)
                                .build(),
                        timeoutMs);
        return outcome.whenComplete((result, failure) -> inFlight.decrementAndGet());
    }
}
