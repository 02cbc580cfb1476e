package io.meshkit.server.api;

import io.meshkit.domain.access.AccessResolver;
import io.meshkit.domain.access.TokenKind;
import io.meshkit.domain.validation.Times;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.Replica;
import io.meshkit.server.quorum.status.LeadershipTransfer;
import io.meshkit.server.quorum.status.QuorumStatus;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.Principal;
import io.meshkit.server.runtime.calls.RpcHandlers;
import io.meshkit.server.runtime.calls.Waits;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.v1.AccessToken;
import io.meshkit.v1.CreateSnapshotRequest;
import io.meshkit.v1.CreateSnapshotResponse;
import io.meshkit.v1.Credential;
import io.meshkit.v1.GetQuorumStatusRequest;
import io.meshkit.v1.GetTransportStatsRequest;
import io.meshkit.v1.GroupsProblem;
import io.meshkit.v1.ListDowngradeEventsRequest;
import io.meshkit.v1.TransferLeadershipRequest;
import io.meshkit.v1.WhoAmIRequest;
import io.meshkit.v1.WhoAmIResponse;
import java.time.InstantSource;

/** Answers the RPCs about this node and its caller: status, leadership transfer, snapshots, transports and WhoAmI. */
public record StatusRpcHandlers(
        Replica replica,
        QuorumStatus status,
        LeadershipTransfer leadership,
        TransportDiagnostics transport,
        InstantSource clock) {

    public void addTo(RpcHandlers rpcs) {
        rpcs.on(GetQuorumStatusRequest.class, (_, _, deadline) -> status.get(deadline));
        rpcs.on(TransferLeadershipRequest.class, (request, _, deadline) -> leadership.transfer(request, deadline));
        rpcs.on(CreateSnapshotRequest.class, (_, _, deadline) -> snapshot(deadline));
        rpcs.on(WhoAmIRequest.class, (_, principal, _) -> whoAmI(principal));
        rpcs.on(GetTransportStatsRequest.class, (_, _, _) -> transport.stats());
        rpcs.on(ListDowngradeEventsRequest.class, (request, _, _) -> transport.events(request));
    }

    private CreateSnapshotResponse snapshot(Deadline deadline) {
        return CreateSnapshotResponse.newBuilder()
                .setNode(replica.self().value())
                .setLogIndex(Waits.await(replica.createSnapshot(), deadline))
                .build();
    }

    private WhoAmIResponse whoAmI(Principal principal) {
        Credential credential = principal.caller().credential();
        long nowMs = clock.millis();
        WhoAmIResponse.Builder response = WhoAmIResponse.newBuilder()
                .setPrincipal(principal.name())
                .setMethod(principal.method())
                .addAllScopes(principal.scopeNames(nowMs))
                .addAllGroups(credential.getGroupsList())
                .setCredentialId(credential.getId())
                .addAllBindings(principal.grants().bindingIds(null, nowMs))
                .addAllRights(principal.grants().heldRights(nowMs))
                .setNode(replica.self().value())
                .setLeader(replica.leader().map(NodeId::value).orElse(""))
                .setFeatureLevel(replica.featureLevel())
                .setTime(Times.timestamp(nowMs));
        if (!credential.getDisplayName().isEmpty()) {
            response.setDisplayName(credential.getDisplayName());
        }
        if (credential.getGroupsProblem() != GroupsProblem.GROUPS_PROBLEM_UNSPECIFIED) {
            response.setGroupsProblem(credential.getGroupsProblem());
        }
        if (credential.getExpiresAtMs() > 0) {
            response.setExpiresAt(Times.timestamp(credential.getExpiresAtMs()));
        }
        try (StoreSnapshot view = replica.snapshot()) {
            AccessToken token = AccessResolver.token(view, principal.caller());
            if (token != null && token.hasExpiresAt()) {
                response.setExpiresAt(token.getExpiresAt())
                        .setLifetime(Times.duration(TokenKind.lifetimeMs(token)))
                        .setRenewable(token.hasRenewalPeriod());
            }
        }
        return response.build();
    }
}
