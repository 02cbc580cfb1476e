package io.meshkit.server.runtime.calls;

import io.grpc.MethodDescriptor;
import io.meshkit.raft.NodeId;
import java.util.concurrent.CompletableFuture;

/** The one way to call another member outside Raft. The RPCs are defined in {@code meshkit/internal/v1}. Thread-safe. */
public interface MemberCalls {

    /**
     * Makes a unary call. The future fails only with {@link io.meshkit.api.RegistryException}. For an RPC to the leader,
     * NO_LEADER means that the member is not the leader and did nothing, and LEADERSHIP_LOST that it was unreachable or
     * the connection broke.
     */
    <Q, R> CompletableFuture<R> call(NodeId member, MethodDescriptor<Q, R> method, Q request, long timeoutMs);
}
