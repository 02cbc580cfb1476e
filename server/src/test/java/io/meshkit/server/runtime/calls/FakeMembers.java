package io.meshkit.server.runtime.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.MethodDescriptor;
import io.meshkit.raft.NodeId;
import java.util.concurrent.CompletableFuture;

/** Other members that answer one RPC, and fail the test if they are called with another. */
public final class FakeMembers {

    public interface Answer<Q, R> {
        CompletableFuture<R> to(NodeId member, Q request, long timeoutMs);
    }

    private FakeMembers() {}

    public static <Q, R> MemberCalls answering(MethodDescriptor<Q, R> expected, Answer<Q, R> answer) {
        return new MemberCalls() {
            @Override
            @SuppressWarnings("unchecked") // The method is the expected one.
            public <A, B> CompletableFuture<B> call(
                    NodeId member, MethodDescriptor<A, B> method, A request, long timeoutMs) {
                assertThat(method.getFullMethodName()).isEqualTo(expected.getFullMethodName());
                return (CompletableFuture<B>) answer.to(member, (Q) request, timeoutMs);
            }
        };
    }
}
