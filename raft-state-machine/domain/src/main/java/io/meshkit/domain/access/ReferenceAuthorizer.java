package io.meshkit.domain.access;

import static io.meshkit.domain.clusters.ClusterKind.CLUSTER;
import static io.meshkit.domain.leadership.LeadershipKind.LEADERSHIP;
import static io.meshkit.domain.peers.PeerKind.PEER;
import static io.meshkit.domain.rebalance.policy.RebalancePolicyKind.REBALANCE_POLICY;
import static io.meshkit.domain.services.ServiceKind.SERVICE;
import static io.meshkit.domain.shards.ShardKind.SHARD;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.clusters.ClusterKind;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.kernel.StateRows;
import io.meshkit.domain.leadership.Fencing;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.domain.services.ServiceSelector;
import io.meshkit.domain.shards.OwnerEligibility;
import io.meshkit.domain.shards.ShardKind;
import io.meshkit.domain.validation.Errors;
import io.meshkit.options.Scope;
import io.meshkit.options.VerbKind;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.Keys;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.AssignShardRequest;
import io.meshkit.v1.Cluster;
import io.meshkit.v1.CreateClusterRequest;
import io.meshkit.v1.CreateRebalancePlanRequest;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.GrantAccessRequest;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.ListShardsRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.OwnerSource;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PutActionPolicyRequest;
import io.meshkit.v1.PutIssuingPolicyRequest;
import io.meshkit.v1.PutRebalancePolicyRequest;
import io.meshkit.v1.PutRoleRequest;
import io.meshkit.v1.PutServiceRequest;
import io.meshkit.v1.RebalancePolicy;
import io.meshkit.v1.RegisterPeerRequest;
import io.meshkit.v1.RegisterWorkerRequest;
import io.meshkit.v1.Service;
import io.meshkit.v1.Shard;
import io.meshkit.v1.SimulateShardsRequest;
import io.meshkit.v1.StartExperimentRequest;
import io.meshkit.v1.UpdateClusterRequest;
import io.meshkit.v1.UpdatePeerRequest;
import io.meshkit.v1.UpsertShardRequest;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes the references that a request makes to other records, such as the peer (a registered service instance) to
 * which it assigns a shard. It applies to callers whose role bindings cover only some records. A reference is allowed
 * if the caller may use, on the referenced record, either the request's own RPC or one of a list of RPCs for that type
 * of reference. A reference that is already stored is not checked again.
 *
 * <p>A peer may name any cluster that is not labelled as restricted, because services register without permissions on
 * clusters. An error names the field, but reveals nothing about the record. Not thread-safe; use one instance per
 * request.
 */
final class ReferenceAuthorizer {

    private static final List<RpcRule> USE_PEER = List.of(writeRule("RegisterPeer"), writeRule("UpdatePeer"));
    private static final List<RpcRule> READ_PEER = List.of(readRule("GetPeer"), readRule("ListPeers"));
    private static final List<RpcRule> READ_CLUSTER = List.of(readRule("GetCluster"), readRule("ListClusters"));
    private static final List<RpcRule> PROMOTE_CLUSTER = List.of(writeRule("PromoteCluster"));
    private static final List<RpcRule> READ_LOCK =
            List.of(readRule("GetLeadership"), readRule("WatchLeaderships"), writeRule("Campaign"));
    private static final List<RpcRule> READ_SHARD =
            List.of(readRule("GetShard"), readRule("ListShards"), readRule("WatchShards"), writeRule("ClaimShards"));

    private final StoreView view;
    private final Grants grants;
    private final @Nullable RpcRule requestRule;
    private final long timeMs;
    private @Nullable ErrorDetail firstError;

    /**
     * Creates an authorizer.
     *
     * @param requestRule the rule of the request's RPC; null when checking MutationOptions, the options that all
     *     mutations share
     */
    ReferenceAuthorizer(StoreView view, Grants grants, @Nullable RpcRule requestRule, long timeMs) {
        this.view = view;
        this.grants = grants;
        this.requestRule = requestRule;
        this.timeMs = timeMs;
    }

    /** Returns an error if the caller may not refer to a record that the valid request names, otherwise null. */
    @Nullable
    ErrorDetail authorize(Message request) {
        switch (request) {
            case MutationOptions options -> checkFencing(options);
            case RegisterPeerRequest register -> checkCluster(register.getPeer());
            case UpdatePeerRequest update -> checkCluster(update.getPeer());
            case RegisterWorkerRequest register ->
                requireOnRecord("worker.nodeId", PEER.ref(register.getWorker().getNodeId()), USE_PEER);
            case UpsertShardRequest upsert -> checkShard("shard.", upsert.getShard());
            case AssignShardRequest assign ->
                checkShard(
                        "",
                        Shard.newBuilder()
                                .setNamespace(assign.getNamespace())
                                .setShardId(assign.getShardId())
                                .setOwnerNodeId(assign.getOwnerNodeId())
                                .setLeaderId(assign.getLeaderId())
                                .build());
            case CreateRebalancePlanRequest create -> checkPlan(create);
            case PutRebalancePolicyRequest put -> checkPolicy(put.getRebalancePolicy());
            case CreateClusterRequest create -> checkClusterReferences(create.getCluster());
            case UpdateClusterRequest update -> checkClusterReferences(update.getCluster());
            case PutServiceRequest put -> checkService(put.getService());
            case SimulateShardsRequest simulate
            when simulate.getNodesCount() == 0 -> requireOnAllPeers("nodes", READ_PEER);
            // These requests can affect any record, so the caller must be allowed to use the request's own RPC on all
            // records.
            case GrantAccessRequest _ -> requireUnrestrictedBinding("binding");
            case PutRoleRequest _ -> requireUnrestrictedBinding("role");
            case PutActionPolicyRequest _ -> requireUnrestrictedBinding("actionPolicy");
            case PutIssuingPolicyRequest _ -> requireUnrestrictedBinding("issuingPolicy");
            case StartExperimentRequest _ -> requireUnrestrictedBinding("plan");
            default -> {}
        }
        return firstError;
    }

    /** Returns true if the caller may learn that the peer could take shards of the namespace. */
    boolean mayRevealPeer(String namespace, String id) {
        return servesNamespace(namespace, id) || allows(PEER.ref(id), READ_PEER);
    }

    /** Checks the caller's access to the election or shard whose fencing token guards the mutation. */
    private void checkFencing(MutationOptions options) {
        if (!options.getFencingScope().isEmpty()) {
            requireOnRecord(Fencing.FIELD, LEADERSHIP.ref(options.getFencingScope()), READ_LOCK);
        }
        if (!options.getFencingShard().isEmpty()) {
            requireOnRecord(Fencing.FIELD, SHARD.ref(options.getFencingShard()), READ_SHARD);
        }
    }

    /**
     * Checks that the caller may put a peer into its cluster. A restricted cluster requires a permission, because a
     * cluster that has peers cannot be deleted, and so another team's peer could block that.
     */
    private void checkCluster(Peer newRecord) {
        String id = newRecord.getClusterId();
        if (id.isEmpty() || grants.hasBindingForCluster(id, timeMs)) {
            return;
        }
        Cluster cluster = CLUSTER.get(view, CLUSTER.ref(id));
        if (cluster == null || !ClusterKind.isRestricted(cluster)) {
            return;
        }
        Peer storedRecord = PEER.get(view, PEER.refOf(newRecord));
        if (storedRecord == null || !storedRecord.getClusterId().equals(id)) {
            requireOnRecord("peer.clusterId", CLUSTER.ref(id), READ_CLUSTER);
        }
    }

    private void checkClusterReferences(Cluster newRecord) {
        checkDependencies(newRecord);
        if (FeatureLevel.of(StateRows.read(view)) >= FeatureLevel.LOCAL_RANKING) {
            checkFailoverTargets(newRecord);
        }
    }

    /** A restricted target can affect where another team's calls go, and so can its position among the targets. */
    private void checkFailoverTargets(Cluster newRecord) {
        Cluster storedRecord = CLUSTER.get(view, CLUSTER.refOf(newRecord));
        List<String> storedIds = storedRecord == null
                ? List.of()
                : storedRecord.getFailoverPolicy().getTargetsList();
        List<String> ids = newRecord.getFailoverPolicy().getTargetsList();
        for (String id : ids) {
            Cluster target = ids.indexOf(id) == storedIds.indexOf(id) ? null : CLUSTER.get(view, CLUSTER.ref(id));
            if (target != null && ClusterKind.isRestricted(target)) {
                requireOnRecord("cluster.failoverPolicy.targets", CLUSTER.ref(id), PROMOTE_CLUSTER);
            }
        }
    }

    private void checkShard(String prefix, Shard newRecord) {
        checkOwner(prefix + "ownerNodeId", newRecord.getNamespace(), newRecord.getOwnerNodeId());
        Shard storedRecord = SHARD.get(view, SHARD.refOf(newRecord));
        if (storedRecord == null || !storedRecord.getLeaderId().equals(newRecord.getLeaderId())) {
            checkOwner(prefix + "leaderId", newRecord.getNamespace(), newRecord.getLeaderId());
        }
    }

    private void checkPlan(CreateRebalancePlanRequest request) {
        String namespace = request.getNamespace();
        for (int i = 0; i < request.getMovesCount(); i++) {
            checkOwner(
                    "moves[" + i + "].toNodeId", namespace, request.getMoves(i).getToNodeId());
        }
        // The field "found" holds the plan that the node which received the request has computed: its moves, and the
        // load of each peer. The plan reveals those peers to the caller.
        request.getFound().getMovesList().forEach(move -> checkOwner("moves", namespace, move.getToNodeId()));
        if (!request.getFound().getLoadsList().stream().allMatch(load -> mayRevealPeer(namespace, load.getNodeId()))) {
            recordFirstError("namespace", "every peer that could take its shards", READ_PEER);
        }
    }

    /** Requires write permission on the new owner, because a peer that owns shards cannot be deregistered. */
    private void checkOwner(String field, String namespace, String id) {
        if (!id.isEmpty() && !servesNamespace(namespace, id)) {
            requireOnRecord(field, PEER.ref(id), USE_PEER);
        }
    }

    /** Returns true if the peer already has a worker or owns a shard in the namespace. */
    private boolean servesNamespace(String namespace, String id) {
        if (OwnerEligibility.hasWorker(view, id, namespace)) {
            return true;
        }
        byte[] prefix = ShardKind.byOwnerPrefix(id, namespace);
        try (Cursor shards = view.scan(Tables.INDEX, prefix, Keys.prefixEnd(prefix))) {
            return shards.next();
        }
    }

    /** Requires permission on all peers that the policy could select, because each of them may be given shards. */
    private void checkPolicy(RebalancePolicy newRecord) {
        RebalancePolicy storedRecord = REBALANCE_POLICY.get(view, REBALANCE_POLICY.refOf(newRecord));
        boolean isUnchanged = storedRecord != null
                && storedRecord.getOwners() == newRecord.getOwners()
                && storedRecord.getPeerSelector().equals(newRecord.getPeerSelector())
                && storedRecord.getPeerRolesList().equals(newRecord.getPeerRolesList());
        if (newRecord.getOwners() != OwnerSource.OWNER_SOURCE_PEERS || isUnchanged) {
            return;
        }
        if (newRecord.getPeerRolesCount() == 0) {
            requireOnAllPeers("rebalancePolicy.owners", USE_PEER);
        }
        for (String role : newRecord.getPeerRolesList()) {
            requireOnMatchingRecords(
                    "rebalancePolicy.peerRoles",
                    "the peers with the role " + role,
                    ListPeersRequest.newBuilder().setRole(role).build(),
                    USE_PEER);
        }
    }

    private void checkDependencies(Cluster newRecord) {
        Cluster storedRecord = CLUSTER.get(view, CLUSTER.refOf(newRecord));
        for (String id : newRecord.getDependenciesList()) {
            if (storedRecord == null || !storedRecord.getDependenciesList().contains(id)) {
                requireOnRecord("cluster.dependencies", CLUSTER.ref(id), READ_CLUSTER);
            }
        }
    }

    /** Requires permission to list what resolving the service reveals: its peers and the owners of its shards. */
    private void checkService(Service newRecord) {
        Service storedRecord = SERVICE.get(view, SERVICE.refOf(newRecord));
        ListPeersRequest peers = peerFilterOf(newRecord);
        if (storedRecord == null || !peerFilterOf(storedRecord).equals(peers)) {
            String description = peers.getRole().isEmpty()
                    ? "all peers (the service is not limited to one role)"
                    : "the peers with the role " + peers.getRole();
            requireOnMatchingRecords("service.role", description, peers, List.of(readRule("ListPeers")));
        }
        String namespace = newRecord.getShardNamespace();
        if (!namespace.isEmpty()
                && (storedRecord == null || !storedRecord.getShardNamespace().equals(namespace))) {
            requireOnMatchingRecords(
                    "service.shardNamespace",
                    "the shards of the namespace " + namespace,
                    ListShardsRequest.newBuilder().setNamespace(namespace).build(),
                    List.of(readRule("ListShards")));
        }
    }

    private static ListPeersRequest peerFilterOf(Service service) {
        return ListPeersRequest.newBuilder()
                .setRole(new ServiceSelector(service).role())
                .setLabelSelector(service.getLabelSelector())
                .build();
    }

    private void requireOnRecord(String field, RecordRef<?> ref, List<RpcRule> rules) {
        if (firstError == null && !allows(ref, rules)) {
            recordFirstError(field, "a " + ref.kind().name(), rules);
        }
    }

    private void requireOnMatchingRecords(String field, String description, Message filter, List<RpcRule> rules) {
        if (!allowsAll(rules) && withRequestRule(rules).noneMatch(rule -> grants.coversFilter(rule, filter, timeMs))) {
            recordFirstError(field, description, rules);
        }
    }

    private void requireUnrestrictedBinding(String field) {
        if (firstError == null && !allowsAll(List.of())) {
            firstError = unrestrictedBindingRequired(
                    field, grants.caller(), Objects.requireNonNull(requestRule).rpcName());
        }
    }

    private void requireOnAllPeers(String field, List<RpcRule> rules) {
        if (!allowsAll(rules)) {
            recordFirstError(field, "all peers", rules);
        }
    }

    private <T extends Message> boolean allows(RecordRef<T> ref, List<RpcRule> rules) {
        if (allowsAll(rules)) {
            return true;
        }
        T record = ref.kind().get(view, ref);
        return withRequestRule(rules).anyMatch(rule -> grants.checkAccess(rule, ref, record, timeMs) == null);
    }

    private boolean allowsAll(List<RpcRule> rules) {
        return withRequestRule(rules).anyMatch(rule -> grants.checkAccessToAllRecords(rule, timeMs) == null);
    }

    private Stream<RpcRule> withRequestRule(List<RpcRule> rules) {
        return Stream.concat(Stream.ofNullable(requestRule), rules.stream());
    }

    private void recordFirstError(String field, String recordsDescription, List<RpcRule> rules) {
        firstError = Objects.requireNonNullElseGet(
                firstError,
                () -> Errors.ofField(
                        ErrorCode.FORBIDDEN,
                        field,
                        field + " refers to " + recordsDescription + ", for which "
                                + grants.caller().principal() + " lacks permission",
                        "Have an administrator grant one of these RPCs on the referenced records: "
                                + String.join(
                                        ", ",
                                        withRequestRule(rules)
                                                .map(RpcRule::rpcName)
                                                .toList()) + "."));
    }

    private static RpcRule readRule(String rpcName) {
        return new RpcRule(rpcName, Scope.SCOPE_READ, VerbKind.VERB_KIND_READ, false);
    }

    private static RpcRule writeRule(String rpcName) {
        return new RpcRule(rpcName, Scope.SCOPE_OPERATE, VerbKind.VERB_KIND_MUTATION, false);
    }

    private static ErrorDetail unrestrictedBindingRequired(String field, Caller caller, String rpcName) {
        return Errors.ofField(
                ErrorCode.FORBIDDEN,
                field,
                "a " + rpcName + " request refers to the whole registry, but " + caller.principal()
                        + " may use this RPC only on some records",
                "Have an administrator send the request, or grant " + rpcName
                        + " in a role binding that covers all records.");
    }
}
