package io.meshkit.server.api.compat;

import com.google.protobuf.Duration;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Timestamps;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.meshkit.server.api.Reads;
import io.meshkit.server.api.Rpc;
import io.meshkit.server.api.ServiceBinder;
import io.meshkit.server.api.watch.WatchRpcHandlers;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.Principal;
import io.meshkit.server.runtime.calls.RpcHandlers;
import io.meshkit.v1.Leadership;
import io.meshkit.v1.LeaseStatus;
import io.meshkit.v1.ListLeasesResponse;
import io.meshkit.v1.ShardDiff;
import io.meshkit.v1.SimulateShardsRequest;
import io.meshkit.v1.SimulationNode;
import io.meshkit.v1.WatchLeadershipsRequest;
import io.meshkit.v1.WatchServiceGrpc;
import io.omnirelay.mesh.control.v1.ControlLeaderToken;
import io.omnirelay.mesh.control.v1.ControlRestGrpc;
import io.omnirelay.mesh.control.v1.DiffControlShardsRequest;
import io.omnirelay.mesh.control.v1.LeadershipControlServiceGrpc;
import io.omnirelay.mesh.control.v1.LeadershipSubscribeRequest;
import io.omnirelay.mesh.control.v1.ListControlLeadersRequest;
import io.omnirelay.mesh.control.v1.ListControlLeadersResponse;
import io.omnirelay.mesh.control.v1.ListControlPeersResponse;
import io.omnirelay.mesh.control.v1.ListControlShardsRequest;
import io.omnirelay.mesh.control.v1.ListControlShardsResponse;
import io.omnirelay.mesh.control.v1.ShardControlServiceGrpc;
import io.omnirelay.mesh.control.v1.ShardDiffRequest;
import io.omnirelay.mesh.control.v1.ShardListRequest;
import io.omnirelay.mesh.control.v1.ShardListResponse;
import io.omnirelay.mesh.control.v1.ShardSimulationRequest;
import io.omnirelay.mesh.control.v1.ShardWatchRequest;
import io.omnirelay.mesh.control.v1.SimulateControlShardsRequest;
import io.omnirelay.mesh.control.v1.WatchControlLeadersRequest;
import io.omnirelay.mesh.control.v1.WatchControlShardsRequest;
import io.omnirelay.transport.EncodedMessage;
import io.omnirelay.transport.json.ProtoJson;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.ToLongFunction;

/**
 * Implements the gRPC and REST services of the legacy OmniRelay control API (shards, leaderships, peers and node drain)
 * for its existing clients. Each handler translates the request to a {@code meshkit.v1} read, watch or mutation, and
 * translates the result back. Thread-safe.
 */
public final class ControlServices {
    private static final String DIFF_EVENT = "shard.diff";
    /**
     * The legacy filter ignores case, which a native watch cannot, so all leaderships are watched and filtered here.
     */
    private static final Message ALL_LEADERSHIPS = WatchLeadershipsRequest.getDefaultInstance();

    private final ControlReads reads;
    private final WatchRpcHandlers watches;
    private final String node;
    private final InstantSource clock;

    public ControlServices(Reads reads, RpcHandlers rpcs, WatchRpcHandlers watches, String node, InstantSource clock) {
        this.reads = new ControlReads(reads::execute, (request, deadline) ->
                (ListLeasesResponse) rpcs.handle(request, Principal.current(), deadline));
        this.watches = watches;
        this.node = node;
        this.clock = clock;
    }

    /**
     * Returns the service definitions.
     *
     * @param services creates the handlers of unary RPCs
     */
    public List<ServerServiceDefinition> bind(ServiceBinder services) {
        return List.of(shardService(services), leadershipService(), restService(services));
    }

    /**
     * Builds the shard service. A LegacyWatchHandler is given the native watch method, a function that translates the
     * request, and a factory for the translator of responses.
     */
    private ServerServiceDefinition shardService(ServiceBinder services) {
        return ServerServiceDefinition.builder(ShardControlServiceGrpc.getServiceDescriptor())
                .addMethod(withVersion(
                        unary(services, ShardControlServiceGrpc.getListMethod(), this::list),
                        response -> ((ShardListResponse) response).getVersion()))
                .addMethod(
                        ShardControlServiceGrpc.getWatchMethod(),
                        new LegacyWatchHandler<>(
                                watches,
                                WatchRpcHandlers.encoded(WatchServiceGrpc.getWatchShardsMethod()),
                                (ShardWatchRequest request) -> filter(request).toWatchRequest(request.getResumeToken()),
                                request -> {
                                    ShardDiffStream feed = new ShardDiffStream();
                                    return message -> feed.translate(message).stream()
                                            .map(LegacyGrpcMessages::toNotification)
                                            .toList();
                                }))
                .addMethod(unary(services, ShardControlServiceGrpc.getDiffMethod(), this::diff))
                .addMethod(unary(services, ShardControlServiceGrpc.getSimulateMethod(), this::simulate))
                .build();
    }

    private ServerServiceDefinition leadershipService() {
        return ServerServiceDefinition.builder(LeadershipControlServiceGrpc.getServiceDescriptor())
                .addMethod(
                        LeadershipControlServiceGrpc.getSubscribeMethod(),
                        new LegacyWatchHandler<>(
                                watches,
                                WatchRpcHandlers.encoded(WatchServiceGrpc.getWatchLeadershipsMethod()),
                                (LeadershipSubscribeRequest request) -> ALL_LEADERSHIPS,
                                request -> new LeadershipFeed(new ScopeFilter(request.getScope()))))
                .build();
    }

    private ServerServiceDefinition restService(ServiceBinder services) {
        MethodDescriptor<WatchControlShardsRequest, EncodedMessage> watchShards =
                encodedResponses(ControlRestGrpc.getWatchControlShardsMethod());
        ServiceDescriptor.Builder descriptor = ServiceDescriptor.newBuilder(
                        ControlRestGrpc.getServiceDescriptor().getName())
                .setSchemaDescriptor(ControlRestGrpc.getServiceDescriptor().getSchemaDescriptor());
        ControlRestGrpc.getServiceDescriptor().getMethods().stream()
                .map(method ->
                        method.getFullMethodName().equals(watchShards.getFullMethodName()) ? watchShards : method)
                .forEach(descriptor::addMethod);
        ServerServiceDefinition.Builder builder = ServerServiceDefinition.builder(descriptor.build())
                .addMethod(
                        watchShards,
                        new LegacyWatchHandler<>(
                                watches,
                                WatchRpcHandlers.encoded(WatchServiceGrpc.getWatchShardsMethod()),
                                (WatchControlShardsRequest request) -> ShardFilter.ofQuery(
                                                request.getNamespace(),
                                                request.getOwner(),
                                                request.getStatusList(),
                                                request.getSearch())
                                        .toWatchRequest(request.getResumeToken()),
                                request -> {
                                    ShardDiffStream feed = new ShardDiffStream();
                                    return message -> feed.translate(message).stream()
                                            .filter(ShardDiff::hasCurrent)
                                            .map(ControlServices::toServerSentEvent)
                                            .toList();
                                }))
                .addMethod(
                        ControlRestGrpc.getWatchControlLeadersMethod(),
                        new LegacyWatchHandler<>(
                                watches,
                                WatchRpcHandlers.encoded(WatchServiceGrpc.getWatchLeadershipsMethod()),
                                (WatchControlLeadersRequest request) -> ALL_LEADERSHIPS,
                                request -> {
                                    LeadershipFeed feed = new LeadershipFeed(new ScopeFilter(request.getScope()));
                                    return message -> feed.translate(message).stream()
                                            .map(LegacyRestMessages::event)
                                            .toList();
                                }));
        NodeUpgrade upgrade = new NodeUpgrade(services::invoke, node);
        return builder.addMethod(withVersion(
                        unary(services, ControlRestGrpc.getListControlShardsMethod(), this::list),
                        response -> ((ListControlShardsResponse) response).getVersion()))
                .addMethod(unary(services, ControlRestGrpc.getDiffControlShardsMethod(), this::diff))
                .addMethod(unary(services, ControlRestGrpc.getSimulateControlShardsMethod(), this::simulate))
                .addMethod(unary(services, ControlRestGrpc.getListControlLeadersMethod(), this::leaders))
                .addMethod(unary(
                        services, ControlRestGrpc.getListControlPeersMethod(), (request, deadline) -> peers(deadline)))
                .addMethod(unary(services, ControlRestGrpc.getGetControlUpgradeMethod(), upgrade::handle))
                .addMethod(unary(services, ControlRestGrpc.getDrainControlNodeMethod(), upgrade::handle))
                .addMethod(unary(services, ControlRestGrpc.getResumeControlNodeMethod(), upgrade::handle))
                .build();
    }

    private Message list(ShardListRequest request, Deadline deadline) {
        ShardFilter filter = new ShardFilter(
                request.getNamespace(), request.getOwnerNodeId(), request.getStatusesValueList(), request.getSearch());
        return LegacyGrpcMessages.toListResponse(
                reads.shards(filter, request.getPageSize(), request.getCursor(), deadline));
    }

    private Message list(ListControlShardsRequest request, Deadline deadline) {
        ShardFilter filter = ShardFilter.ofQuery(
                request.getNamespace(), request.getOwner(), request.getStatusList(), request.getSearch());
        return LegacyRestMessages.list(reads.shards(filter, request.getPageSize(), request.getCursor(), deadline));
    }

    private static ShardFilter filter(ShardWatchRequest request) {
        return new ShardFilter(
                request.getNamespace(), request.getOwnerNodeId(), request.getStatusesValueList(), request.getSearch());
    }

    private Message diff(ShardDiffRequest request, Deadline deadline) {
        ShardFilter filter = new ShardFilter(
                request.getNamespace(), request.getOwnerNodeId(), request.getStatusesValueList(), request.getSearch());
        return LegacyGrpcMessages.toDiffResponse(
                reads.diffs(filter, request.getFromToken(), request.getToToken(), deadline));
    }

    private Message diff(DiffControlShardsRequest request, Deadline deadline) {
        ShardFilter filter = ShardFilter.ofQuery(
                request.getNamespace(), request.getOwner(), request.getStatusList(), request.getSearch());
        return LegacyRestMessages.diffs(
                reads.diffs(filter, request.getFromVersion(), request.getToVersion(), deadline));
    }

    private Message simulate(ShardSimulationRequest request, Deadline deadline) {
        SimulateShardsRequest.Builder nativeRequest = SimulateShardsRequest.newBuilder()
                .setNamespace(request.getNamespace())
                .setStrategyId(request.getStrategyId());
        request.getNodesList()
                .forEach(simulatedNode -> nativeRequest.addNodes(SimulationNode.newBuilder()
                        .setNodeId(simulatedNode.getNodeId())
                        .setWeight(simulatedNode.getWeight())
                        .setRegion(simulatedNode.getRegion())
                        .setZone(simulatedNode.getZone())));
        return LegacyGrpcMessages.toSimulationResponse(reads.simulate(nativeRequest.build(), deadline), now());
    }

    private Message simulate(SimulateControlShardsRequest request, Deadline deadline) {
        SimulateShardsRequest.Builder nativeRequest = SimulateShardsRequest.newBuilder()
                .setNamespace(request.getNamespace())
                .setStrategyId(request.getStrategyId());
        request.getNodesList()
                .forEach(simulatedNode -> nativeRequest.addNodes(SimulationNode.newBuilder()
                        .setNodeId(simulatedNode.getNodeId())
                        .setWeight(simulatedNode.getWeight())
                        .setRegion(simulatedNode.getRegion())
                        .setZone(simulatedNode.getZone())));
        return LegacyRestMessages.simulation(reads.simulate(nativeRequest.build(), deadline), now());
    }

    private Message leaders(ListControlLeadersRequest request, Deadline deadline) {
        List<Leadership> leaderships = reads.leaders(new ScopeFilter(request.getScope()), deadline);
        Timestamp now = now();
        Map<Long, LeaseStatus> leases = reads.leases(leaderships, deadline);
        ListControlLeadersResponse.Builder response =
                ListControlLeadersResponse.newBuilder().setGeneratedAt(now);
        for (Leadership leadership : leaderships) {
            ControlLeaderToken token = LegacyRestMessages.token(LeadershipFeed.token(leadership));
            LeaseStatus lease = leases.get(leadership.getLeaseId());
            response.addTokens(lease == null ? token : withExpiry(token, now, lease.getRemaining()));
        }
        return response.build();
    }

    /**
     * Sets the lease's current expiry, which only the Raft leader knows. The stored record has only the initial expiry.
     */
    private static ControlLeaderToken withExpiry(ControlLeaderToken token, Timestamp now, Duration remaining) {
        return token.toBuilder().setExpiresAt(Timestamps.add(now, remaining)).build();
    }

    private Message peers(Deadline deadline) {
        ListControlPeersResponse.Builder response = ListControlPeersResponse.newBuilder()
                .setSchemaVersion("v1")
                .setGeneratedAt(now())
                .setLocalNodeId(node);
        reads.peers(deadline).forEach(peer -> response.addPeers(LegacyRestMessages.peer(peer)));
        return response.build();
    }

    private Timestamp now() {
        return Timestamps.fromMillis(clock.millis());
    }

    private static EncodedMessage toServerSentEvent(ShardDiff diff) {
        Message legacyDiff = LegacyRestMessages.diff(diff);
        return new EncodedMessage(
                List.of(legacyDiff.toByteArray()),
                () -> List.of(ProtoJson.print(legacyDiff)),
                Long.toString(diff.getPosition()),
                DIFF_EVENT);
    }

    private static <Q> MethodDescriptor<Q, EncodedMessage> encodedResponses(
            MethodDescriptor<Q, ? extends Message> method) {
        return method.toBuilder(
                        method.getRequestMarshaller(), EncodedMessage.marshaller(method.getResponseMarshaller()))
                .build();
    }

    @SuppressWarnings("unchecked") // The method's marshaller parses requests of the handler's type.
    private static <Q extends Message> ServerMethodDefinition<Message, Message> unary(
            ServiceBinder services, MethodDescriptor<Q, ?> method, BiFunction<Q, Deadline, Message> handler) {
        return ServerMethodDefinition.create(
                (MethodDescriptor<Message, Message>) method,
                services.unary(Rpc.of(method), (request, principal, deadline) -> handler.apply((Q) request, deadline)));
    }

    private static ServerMethodDefinition<Message, Message> withVersion(
            ServerMethodDefinition<Message, Message> list, ToLongFunction<Message> version) {
        return list.withServerCallHandler(new VersionHeaders<>(list.getServerCallHandler(), version));
    }
}
