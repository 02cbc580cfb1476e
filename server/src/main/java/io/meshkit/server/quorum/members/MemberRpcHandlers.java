package io.meshkit.server.quorum.members;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.meshkit.api.RegistryException;
import io.meshkit.internal.v1.ChangeMembersRequest;
import io.meshkit.internal.v1.FinalizeRequest;
import io.meshkit.internal.v1.MemberNodeServiceGrpc;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.Replica;
import io.meshkit.server.quorum.proposals.LeaderRetry;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.MemberCalls;
import io.meshkit.server.runtime.calls.RpcHandlers;
import io.meshkit.server.runtime.calls.Waits;
import io.meshkit.v1.AddQuorumMemberRequest;
import io.meshkit.v1.FinalizeUpgradeRequest;
import io.meshkit.v1.ListQuorumMembersRequest;
import io.meshkit.v1.RemoveQuorumMemberRequest;
import io.meshkit.v1.ReplaceQuorumMemberRequest;
import java.util.function.BiFunction;

/**
 * Handles the client RPCs that list, add, remove and replace Raft members, and that finalize a rolling upgrade. Any
 * node accepts them, and a follower forwards them to the leader. Thread-safe; handlers block.
 *
 * @param calls makes the RPCs to other members
 * @param retry finds the leader, and repeats the attempt if the leader changes
 */
public record MemberRpcHandlers(
        Replica replica, MembershipHandler membershipHandler, Upgrades upgrades, MemberCalls calls, LeaderRetry retry) {

    public void addTo(RpcHandlers rpcs) {
        rpcs.on(ListQuorumMembersRequest.class, (_, _, deadline) -> list(deadline));
        rpcs.on(
                FinalizeUpgradeRequest.class,
                (request, principal, deadline) -> finalizeUpgrade(principal.name(), request, deadline));
        rpcs.on(
                AddQuorumMemberRequest.class,
                (request, principal, deadline) ->
                        change(changeRequest(principal.name()).setAdd(request), deadline));
        rpcs.on(
                RemoveQuorumMemberRequest.class,
                (request, principal, deadline) ->
                        change(changeRequest(principal.name()).setRemove(request), deadline));
        rpcs.on(
                ReplaceQuorumMemberRequest.class,
                (request, principal, deadline) ->
                        change(changeRequest(principal.name()).setReplace(request), deadline));
    }

    private static ChangeMembersRequest.Builder changeRequest(String principal) {
        return ChangeMembersRequest.newBuilder().setPrincipal(principal);
    }

    private Message list(Deadline deadline) {
        NodeId leader = replica.leader().orElse(replica.self());
        if (leader.equals(replica.self())) {
            return membershipHandler.list();
        }
        try {
            return Waits.await(
                    calls.call(
                            leader,
                            MemberNodeServiceGrpc.getListMethod(),
                            ListQuorumMembersRequest.getDefaultInstance(),
                            deadline.remainingMs()),
                    deadline);
        } catch (RegistryException e) {
            // The leader did not respond. Fall back to this node's view, because operators need the list most during an
            // outage.
            return membershipHandler.list();
        }
    }

    private Message finalizeUpgrade(String principal, FinalizeUpgradeRequest clientRequest, Deadline deadline) {
        FinalizeRequest request = FinalizeRequest.newBuilder()
                .setPrincipal(principal)
                .setRequest(clientRequest)
                .build();
        return onLeader(MemberNodeServiceGrpc.getFinishUpgradeMethod(), request, upgrades::finalizeUpgrade, deadline);
    }

    private Message change(ChangeMembersRequest.Builder change, Deadline deadline) {
        return onLeader(MemberNodeServiceGrpc.getChangeMethod(), change.build(), membershipHandler::change, deadline);
    }

    /** Handles the request here if this node leads, and otherwise calls the method on the leader. */
    private <Q extends Message, R extends Message> R onLeader(
            MethodDescriptor<Q, R> method, Q request, BiFunction<Q, Deadline, R> handler, Deadline deadline) {
        return retry.run(
                deadline,
                attempt -> attempt.leader().equals(replica.self())
                        ? handler.apply(request, deadline)
                        : attempt.await(calls.call(attempt.leader(), method, request, deadline.remainingMs())));
    }
}
