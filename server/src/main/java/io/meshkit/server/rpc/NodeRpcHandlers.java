package io.meshkit.server.rpc;

import com.google.protobuf.Message;
import io.meshkit.domain.access.AccessResolver;
import io.meshkit.domain.access.TokenKind;
import io.meshkit.domain.validation.Times;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.Replica;
import io.meshkit.server.access.Principal;
import io.meshkit.server.rpc.status.QuorumStatus;
import io.meshkit.server.rpc.waiting.Deadline;
import io.meshkit.server.rpc.waiting.Waits;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.v1.AccessToken;
import io.meshkit.v1.CreateSnapshotRequest;
import io.meshkit.v1.CreateSnapshotResponse;
import io.meshkit.v1.Credential;
import io.meshkit.v1.GetQuorumStatusRequest;
import io.meshkit.v1.GetTransportStatsRequest;
import io.meshkit.v1.ListDowngradeEventsRequest;
import io.meshkit.v1.ListLeasesRequest;
import io.meshkit.v1.ListLeasesResponse;
import io.meshkit.v1.TransferLeadershipRequest;
import io.meshkit.v1.WhoAmIRequest;
import io.meshkit.v1.WhoAmIResponse;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Dispatches the RPCs whose proto annotation gives them the kind NODE. These have their own handler on the node that
 * receives them, instead of going through the generic mutation or read path. This class implements the basic ones, such
 * as status, snapshot and WhoAmI, and other features contribute further handlers.
 */
public final class NodeRpcHandlers {
    private final Replica replica;
    private final QuorumStatus status;
    private final LeadershipTransfer leadership;
    private final TransportDiagnostics transport;
    private final InstantSource clock;
    private final Map<String, Handler> handlers;

    /** Handles one RPC. */
    @FunctionalInterface
    public interface Handler {
        Message handle(Message request, Principal principal, Deadline deadline);
    }

    /** @param additionalHandlers the handlers of other features, by the full name of the request message */
    public NodeRpcHandlers(
            Replica replica,
            QuorumStatus status,
            LeadershipTransfer leadership,
            TransportDiagnostics transport,
            InstantSource clock,
            Map<String, Handler> additionalHandlers) {
        this.replica = replica;
        this.status = status;
        this.leadership = leadership;
        this.transport = transport;
        this.clock = clock;
        Map<String, Handler> basicHandlers = Map.of(
                handlerKey(GetQuorumStatusRequest.getDefaultInstance()),
                        (request, principal, deadline) -> this.status.get(deadline),
                handlerKey(TransferLeadershipRequest.getDefaultInstance()),
                        (request, principal, deadline) ->
                                this.leadership.transfer((TransferLeadershipRequest) request, deadline),
                handlerKey(CreateSnapshotRequest.getDefaultInstance()),
                        (request, principal, deadline) -> snapshot(deadline),
                handlerKey(WhoAmIRequest.getDefaultInstance()), (request, principal, deadline) -> whoAmI(principal),
                handlerKey(GetTransportStatsRequest.getDefaultInstance()),
                        (request, principal, deadline) -> this.transport.stats(),
                handlerKey(ListDowngradeEventsRequest.getDefaultInstance()),
                        (request, principal, deadline) -> this.transport.events((ListDowngradeEventsRequest) request));
        this.handlers = new HashMap<>(basicHandlers);
        handlers.putAll(additionalHandlers);
    }

    /** Returns the key under which the request's handler is registered. */
    public static String handlerKey(Message request) {
        return request.getDescriptorForType().getFullName();
    }

    /** Returns true if the RPC with this request message has a handler. */
    boolean hasHandler(Message request) {
        return handlers.containsKey(handlerKey(request));
    }

    Message handle(Message request, Principal principal, Deadline deadline) {
        return Optional.ofNullable(handlers.get(handlerKey(request)))
                .orElseThrow(() -> new IllegalStateException("no handler for " + handlerKey(request)))
                .handle(request, principal, deadline);
    }

    /** Calls ListLeases as the current caller. */
    public ListLeasesResponse leases(ListLeasesRequest request, Deadline deadline) {
        return (ListLeasesResponse) handle(request, Principal.current(), deadline);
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
