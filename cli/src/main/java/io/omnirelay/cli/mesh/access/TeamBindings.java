package io.omnirelay.cli.mesh.access;

import io.meshkit.client.ShardOwnerOptions;
import io.meshkit.v1.Binding;
import java.util.ArrayList;
import java.util.List;

/**
 * Templates for the role bindings that {@code mesh access grant} creates, one for each kind of access, such as owning
 * shards or discovering services. The caller adds the principal and the expiry.
 */
final class TeamBindings {
    static final String LOCK_ROLE = "mesh.lock";

    private static final String OPERATE_ROLE = "mesh.operate";
    private static final String READ_ROLE = "mesh.read";
    /** The peer role under which a process that owns shards registers itself. A peer is a service instance. */
    private static final String WORKER_PEER_ROLE = "worker";

    private static final List<String> SHARD_OWNER_RPCS = List.of(
            "ClaimShards",
            "GetShard",
            "KeepAlive",
            "ListShards",
            "ListWorkers",
            "RegisterWorker",
            "ReleaseShards",
            "RemoveWorker",
            "RetireWorker",
            "WatchShards");
    private static final List<String> REGISTRATION_RPCS =
            List.of("DeregisterPeer", "GetPeer", "KeepAlive", "LeavePeer", "RegisterPeer");
    private static final List<String> DISCOVERY_RPCS = List.of("GetPeer", "ListPeers", "ResolveService", "WatchPeers");
    private static final List<String> CONFIG_READ_RPCS = List.of("GetConfig", "WatchConfig");
    private static final List<String> CONFIG_INSPECTION_RPCS =
            List.of("GetConfigStatus", "GetConfigVersion", "ListConfig", "ListConfigHistory");

    /** Approving adds no rights, because an approver must be allowed to make the change itself. */
    private static final List<String> CONFIG_WRITE_RPCS =
            List.of("ApproveMutation", "DeleteConfig", "PatchConfig", "PutConfig", "RejectMutation", "Transact");

    private static final List<String> LOCK_RPCS =
            List.of("Campaign", "GetLeadership", "KeepAlive", "ListLeases", "Resign", "WatchLeaderships");
    private static final List<String> LOCK_READ_RPCS = List.of("GetLeadership", "ListLeases", "WatchLeaderships");

    private TeamBindings() {}

    /**
     * Returns one binding for each kind of restriction in the scope. One combined binding would not work: a record must
     * match all restrictions of a binding, and no record is, for example, both a shard and a cluster.
     */
    static List<Binding> forScope(String role, BindingScope scope) {
        Binding unrestrictedBinding = Binding.newBuilder().setRole(role).build();
        List<Binding> bindings = new ArrayList<>();
        if (scope.namespaces != null) {
            bindings.add(unrestrictedBinding.toBuilder()
                    .addAllNamespaces(scope.namespaces)
                    .build());
        }
        if (scope.clusters != null) {
            bindings.add(unrestrictedBinding.toBuilder()
                    .addAllClusters(scope.clusters)
                    .build());
        }
        if (scope.configs != null) {
            bindings.add(
                    scope.hasAllConfigs()
                            ? allConfigs(role)
                            : unrestrictedBinding.toBuilder()
                                    .addAllConfigs(scope.configs)
                                    .build());
        }
        if (scope.locks != null) {
            bindings.add(newBinding(LOCK_ROLE, role.equals(READ_ROLE) ? LOCK_READ_RPCS : List.of())
                    .addAllLocks(scope.locks)
                    .build());
        }
        return bindings.isEmpty() ? List.of(unrestrictedBinding) : bindings;
    }

    /** The registry has no name pattern for all documents, so this binding is limited to their RPCs instead. */
    private static Binding allConfigs(String role) {
        return newBinding(role, CONFIG_READ_RPCS)
                .addAllVerbs(CONFIG_INSPECTION_RPCS)
                .addAllVerbs(role.equals(OPERATE_ROLE) ? CONFIG_WRITE_RPCS : List.of())
                .build();
    }

    /** Returns a binding for acquiring these locks or leadership scopes. */
    static Binding acquireLocks(List<String> names) {
        return newBinding(LOCK_ROLE, LOCK_RPCS).addAllLocks(names).build();
    }

    /** Returns a binding for claiming and releasing the shards of these namespaces. */
    static Binding ownShards(List<String> namespaces) {
        return newBinding(OPERATE_ROLE, SHARD_OWNER_RPCS)
                .addAllNamespaces(namespaces)
                .build();
    }

    /** Returns a binding for registering worker peers in these namespaces only. */
    static Binding registerWorkers(List<String> namespaces) {
        return newBinding(OPERATE_ROLE, REGISTRATION_RPCS)
                .addPeerRoles(WORKER_PEER_ROLE)
                .setLabelSelector(ShardOwnerOptions.NAMESPACE_LABEL + " in (" + String.join(",", namespaces) + ")")
                .build();
    }

    /** Returns a binding for reading the addresses of workers, which routing to a shard requires. */
    static Binding discoverWorkers() {
        return discover(List.of(WORKER_PEER_ROLE));
    }

    static Binding register(List<String> peerRoles) {
        // A transaction adds no rights, because each of its operations is checked as a call of its own.
        return newBinding(OPERATE_ROLE, REGISTRATION_RPCS)
                .addVerbs("Transact")
                .addAllPeerRoles(peerRoles)
                .build();
    }

    /** Returns a binding for discovering the peers of these roles, or of all roles if the list is empty. */
    static Binding discover(List<String> peerRoles) {
        return newBinding(READ_ROLE, DISCOVERY_RPCS).addAllPeerRoles(peerRoles).build();
    }

    static Binding discoverAllRoles() {
        return discover(List.of());
    }

    /** Returns a binding for reading these documents, or all documents if the list is empty. */
    static Binding readConfig(List<String> documents) {
        return newBinding(READ_ROLE, CONFIG_READ_RPCS).addAllConfigs(documents).build();
    }

    /** Starts a binding that is limited to these RPCs (verbs). An empty list allows all RPCs of the role. */
    private static Binding.Builder newBinding(String role, List<String> rpcs) {
        return Binding.newBuilder().setRole(role).addAllVerbs(rpcs);
    }
}
