package io.meshkit.server.api;

import static io.meshkit.domain.services.ServiceKind.SERVICE;

import com.google.protobuf.Message;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.access.Grants;
import io.meshkit.domain.rebalance.PlanMoves;
import io.meshkit.domain.rpc.Requests;
import io.meshkit.domain.services.CallForecasts;
import io.meshkit.domain.services.Location;
import io.meshkit.domain.services.ServiceFindings;
import io.meshkit.domain.services.ServiceResolution;
import io.meshkit.domain.services.ServiceShares;
import io.meshkit.domain.services.ServiceSources;
import io.meshkit.raft.Replica;
import io.meshkit.server.runtime.calls.PreprocessedRequest;
import io.meshkit.server.runtime.calls.Principal;
import io.meshkit.server.runtime.calls.RpcHandlers;
import io.meshkit.server.security.access.AccessState;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ApproveRebalancePlanRequest;
import io.meshkit.v1.CallForecast;
import io.meshkit.v1.ClusterMutationResponse;
import io.meshkit.v1.CordonPeerRequest;
import io.meshkit.v1.DemoteClusterRequest;
import io.meshkit.v1.DrainPeerRequest;
import io.meshkit.v1.PeerMutationResponse;
import io.meshkit.v1.PromoteClusterRequest;
import io.meshkit.v1.PutServiceRequest;
import io.meshkit.v1.QuarantinePeerRequest;
import io.meshkit.v1.RebalancePlanMutationResponse;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.ResumeRebalancePlanRequest;
import io.meshkit.v1.RollbackRebalancePlanRequest;
import io.meshkit.v1.Service;
import io.meshkit.v1.ServiceFinding;
import io.meshkit.v1.ServiceMutationResponse;
import io.meshkit.v1.TransactRequest;
import io.meshkit.v1.TransactResponse;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Adds to the dry runs of some mutations what would follow from them. That reads more than a command may. Thread-safe. */
public final class Previews {
    private final Replica replica;
    private final AccessState access;

    public Previews(Replica replica, AccessState access) {
        this.replica = replica;
        this.access = access;
    }

    private interface Completion {
        Message complete(Message response, StoreView view, Predicate<Service> mayRead, ReadHeap memory);
    }

    public void addTo(RpcHandlers rpcs) {
        rpcs.before(PutServiceRequest.class, (request, caller) -> preview(request, caller, Previews::withTraffic));
        Stream.of(
                        CordonPeerRequest.class,
                        DrainPeerRequest.class,
                        QuarantinePeerRequest.class,
                        PromoteClusterRequest.class,
                        DemoteClusterRequest.class)
                .forEach(type -> rpcs.before(type, (request, caller) -> preview(request, caller, Previews::withCalls)));
        rpcs.before(
                TransactRequest.class,
                (request, caller) -> request.getOperationsList().stream()
                                .allMatch(each -> each.hasPromoteCluster() || each.hasDemoteCluster())
                        ? preview(request, caller, Previews::withCalls)
                        : new PreprocessedRequest(request));
        Stream.of(
                        ApproveRebalancePlanRequest.class,
                        ResumeRebalancePlanRequest.class,
                        RollbackRebalancePlanRequest.class)
                .forEach(type -> rpcs.before(
                        type,
                        (request, caller) -> preview(
                                request, caller, (response, view, _, _) -> withImpossibleMoves(response, view))));
    }

    private PreprocessedRequest preview(Message request, Principal caller, Completion completion) {
        if (!Requests.options(request).getDryRun()) {
            return new PreprocessedRequest(request);
        }
        return new PreprocessedRequest(request, response -> {
            try (StoreSnapshot view = replica.snapshot();
                    ReadHeap memory = new ReadHeap()) {
                Grants grants = access.grants(view, caller.caller());
                long nowMs = access.clock().millis();
                return completion.complete(
                        response, view, service -> grants.canRead(SERVICE.refOf(service), service, nowMs), memory);
            }
        });
    }

    private static Message withTraffic(Message message, StoreView view, Predicate<Service> mayRead, ReadHeap memory) {
        ServiceMutationResponse response = (ServiceMutationResponse) message;
        Service service = response.getService();
        if (!mayRead.test(service)) {
            return response;
        }
        ServiceResolution proposed = ServiceSources.resolve(view, service, memory);
        ServiceResolution current =
                Objects.requireNonNullElse(ServiceSources.resolve(view, service.getName(), memory), proposed);
        return response.toBuilder()
                .addAllTraffic(new ServiceShares(proposed, Location.UNKNOWN)
                        .bySubset(new ServiceShares(current, Location.UNKNOWN)))
                .addAllWarnings(ServiceFindings.diagnose(proposed).stream()
                        .map(ServiceFinding::getMessage)
                        .toList())
                .build();
    }

    private static Message withCalls(Message response, StoreView view, Predicate<Service> mayRead, ReadHeap memory) {
        List<RegistryRecord> changed = switch (response) {
            case PeerMutationResponse peer ->
                List.of(RegistryRecord.newBuilder().setPeer(peer.getPeer()).build());
            case ClusterMutationResponse cluster ->
                List.of(RegistryRecord.newBuilder()
                        .setCluster(cluster.getCluster())
                        .build());
            default -> ((TransactResponse) response).getRecordsList();
        };
        List<String> warnings;
        try {
            warnings = CallForecasts.warnings(view, changed, mayRead, memory);
        } catch (RegistryException e) {
            // The dry run itself has succeeded, and an operator may be waiting to fail over.
            warnings = List.of("it is unknown what the change does to the services: "
                    + e.detail().getMessage());
        }
        return warnings.isEmpty()
                ? response
                : MutationResponses.withResult(
                        response,
                        MutationResponses.result(response).toBuilder()
                                .setCalls(CallForecast.newBuilder().addAllWarnings(warnings))
                                .build());
    }

    private Message withImpossibleMoves(Message message, StoreView view) {
        RebalancePlanMutationResponse response = (RebalancePlanMutationResponse) message;
        return response.toBuilder()
                .setRebalancePlan(PlanMoves.withImpossibleSkipped(
                        view, response.getRebalancePlan(), access.clock().millis()))
                .build();
    }
}
