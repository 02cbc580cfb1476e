package io.meshkit.server.quorum.proposals;

import io.grpc.MethodDescriptor;
import io.meshkit.internal.v1.NodeServiceGrpc;
import io.meshkit.internal.v1.ReadIndexResponse;
import io.meshkit.raft.NodeId;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.FakeMembers;
import io.meshkit.server.runtime.calls.MemberCalls;
import io.meshkit.testing.Await;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The other node, that leads: keeps what it is asked until the test answers. */
public final class FakeLeader implements LeaderProposals.Forwarder, MemberCalls {
    public record Forwarded(
            NodeId leader, Command command, long term, long lingerMs, CompletableFuture<CommandOutcome> answer) {}

    public record Asked(NodeId leader, long term, CompletableFuture<Long> answer) {}

    public final List<Forwarded> forwarded = new ArrayList<>();
    public final List<Asked> asked = new ArrayList<>();

    @Override
    public synchronized CompletableFuture<CommandOutcome> forward(
            NodeId leader, Command command, long term, long deadlineMs, long lingerMs) {
        Forwarded call = new Forwarded(leader, command, term, lingerMs, new CompletableFuture<>());
        forwarded.add(call);
        notifyAll();
        return call.answer();
    }

    @Override
    public <Q, R> CompletableFuture<R> call(NodeId leader, MethodDescriptor<Q, R> method, Q request, long timeoutMs) {
        return FakeMembers.answering(
                        NodeServiceGrpc.getReadIndexMethod(),
                        (_, read, _) -> readIndex(leader, read.getTerm())
                                .thenApply(index -> ReadIndexResponse.newBuilder()
                                        .setLogIndex(index)
                                        .build()))
                .call(leader, method, request, timeoutMs);
    }

    private synchronized CompletableFuture<Long> readIndex(NodeId leader, long term) {
        Asked call = new Asked(leader, term, new CompletableFuture<>());
        asked.add(call);
        notifyAll();
        return call.answer();
    }

    /** The n-th forwarded call, from 0; waits for it. */
    public synchronized Forwarded forwarded(int n) throws InterruptedException {
        await(forwarded, n);
        return forwarded.get(n);
    }

    /** The n-th read index asked for, from 0; waits for it. */
    public synchronized Asked asked(int n) throws InterruptedException {
        await(asked, n);
        return asked.get(n);
    }

    private void await(List<?> calls, int n) throws InterruptedException {
        Deadline deadline = Deadline.inMs(Await.LIMIT.toMillis());
        while (calls.size() <= n) {
            if (deadline.passed()) {
                throw new AssertionError("call " + n + " did not come");
            }
            wait(deadline.remainingMs());
        }
    }
}
