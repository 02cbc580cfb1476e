package io.meshkit.server.members;

import com.google.protobuf.Message;
import io.meshkit.api.RegistryException;
import io.meshkit.internal.v1.ChangeMembersRequest;
import io.meshkit.internal.v1.FinalizeRequest;
import io.meshkit.internal.v1.MemberNodeServiceGrpc;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.Replica;
import io.meshkit.server.rpc.NodeRpcHandlers;
import io.meshkit.server.rpc.leader.LeaderRetry;
import io.meshkit.server.rpc.waiting.Deadline;
import io.meshkit.server.rpc.waiting.MemberCalls;
import io.meshkit.server.rpc.waiting.Waits;
import io.meshkit.v1.AddQuorumMemberRequest;
import io.meshkit.v1.FinalizeUpgradeRequest;
import io.meshkit.v1.ListQuorumMembersRequest;
import io.meshkit.v1.RemoveQuorumMemberRequest;
import io.meshkit.v1.ReplaceQuorumMemberRequest;
import java.util.Map;

/**
 * Handles the client RPCs that list, add, remove and replace Raft members, and that finalize a rolling upgrade. Any
 * node accepts them, and a follower forwards them to the leader. Thread-safe; handlers block.
 *
 * @param calls makes the RPCs to other members
 * @param retry finds the leader, and repeats the attempt if the leader changes
 */
public record MemberRpcHandlers(
        Replica replica, MembershipHandler membershipHandler, Upgrades upgrades, MemberCalls calls, LeaderRetry retry) {

    public Map<String, NodeRpcHandlers.Handler> handlers() {
        return Map.of(
                NodeRpcHandlers.handlerKey(ListQuorumMembersRequest.getDefaultInstance()),
                (request, principal, deadline) -> list(deadline),
                NodeRpcHandlers.handlerKey(FinalizeUpgradeRequest.getDefaultInstance()),
                (request, principal, deadline) ->
                        finalizeUpgrade(principal.name(), (FinalizeUpgradeRequest) request, deadline),
                NodeRpcHandlers.handlerKey(AddQuorumMemberRequest.getDefaultInstance()),
                (request, principal, deadline) ->
                        change(changeRequest(principal.name()).setAdd((AddQuorumMemberRequest) request), deadline),
                NodeRpcHandlers.handlerKey(RemoveQuorumMemberRequest.getDefaultInstance()),
                (request, principal, deadline) -> change(
                        changeRequest(principal.name()).setRemove((RemoveQuorumMemberRequest) request), deadline),
                NodeRpcHandlers.handlerKey(ReplaceQuorumMemberRequest.getDefaultInstance()),
                (request, principal, deadline) -> change(
                        changeRequest(principal.name()).setReplace((ReplaceQuorumMemberRequest) request), deadline));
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
        return retry.run(
                deadline,
                attempt -> attempt.leader().equals(replica.self())
                        ? upgrades.finalizeUpgrade(request, deadline)
                        : attempt.await(calls.call(
                                attempt.leader(),
                                MemberNodeServiceGrpc.getFinishUpgradeMethod(),
                                request,
                                deadline.remainingMs())));
    }

    private Message change(ChangeMembersRequest.Builder change, Deadline deadline) {
        ChangeMembersRequest request = change.build();
        return retry.run(
                deadline,
                attempt -> attempt.leader().equals(replica.self())
                        ? membershipHandler.change(request, deadline)
                        : attempt.await(calls.call(
                                attempt.leader(),
                                MemberNodeServiceGrpc.getChangeMethod(),
                                request,
                                deadline.remainingMs())));
    }
}
