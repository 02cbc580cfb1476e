package io.omnirelay.cli.mesh.policies;

import io.meshkit.domain.policies.ActionPolicies;
import io.meshkit.v1.ActionPolicy;
import java.util.ArrayList;
import java.util.List;

/** The mutations that applications send automatically, with no person there to satisfy a policy. */
final class ApplicationCalls {
    private static final List<String> IN_NAMESPACE =
            List.of("RegisterWorker", "ClaimShards", "ReleaseShards", "RetireWorker", "RemoveWorker");
    private static final List<String> IN_CLUSTER =
            List.of("RegisterPeer", "LeavePeer", "DeregisterPeer", "Join", "RenewCertificate");
    private static final List<String> UNSCOPED = List.of("Campaign", "Resign", "RenewToken");

    private ApplicationCalls() {}

    static List<String> coveredBy(ActionPolicy policy) {
        if (policy.getConfigsCount() > 0) {
            return List.of();
        }
        List<String> rpcs = new ArrayList<>();
        if (policy.getClustersCount() == 0) {
            rpcs.addAll(IN_NAMESPACE);
        }
        if (policy.getNamespacesCount() == 0) {
            rpcs.addAll(IN_CLUSTER);
        }
        if (policy.getClustersCount() == 0 && policy.getNamespacesCount() == 0) {
            rpcs.addAll(UNSCOPED);
        }
        return rpcs.stream()
                .filter(rpc -> ActionPolicies.matchesRpc(policy, rpc))
                .toList();
    }
}
