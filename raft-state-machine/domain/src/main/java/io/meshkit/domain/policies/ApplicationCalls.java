package io.meshkit.domain.policies;

import io.meshkit.api.ErrorCode;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.ActionPolicy;
import io.meshkit.v1.ErrorDetail;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The mutations that applications send automatically, with no person there to satisfy a policy. */
public final class ApplicationCalls {
    private static final List<String> IN_NAMESPACE =
            List.of("RegisterWorker", "ClaimShards", "ReleaseShards", "RetireWorker", "RemoveWorker");
    private static final List<String> IN_CLUSTER =
            List.of("RegisterPeer", "LeavePeer", "DeregisterPeer", "Join", "RenewCertificate");
    private static final List<String> UNSCOPED = List.of("Campaign", "Resign", "RenewToken");

    private ApplicationCalls() {}

    /** Returns an error if the policy covers such a call, which the policy that it replaces does not. */
    public static @Nullable ErrorDetail checkNotCovered(ActionPolicy policy, @Nullable ActionPolicy replaced) {
        List<String> rpcs = coveredBy(policy);
        return rpcs.isEmpty() || (replaced != null && coversTheSame(policy, replaced))
                ? null
                : Errors.ofField(
                        ErrorCode.PRECONDITION_FAILED,
                        "allowLockout",
                        "this policy can lock applications out, because it covers calls that they send automatically: "
                                + String.join(", ", rpcs),
                        "List only other RPCs. To proceed anyway, add --allow-lockout, or set allowLockout.");
    }

    private static boolean coversTheSame(ActionPolicy policy, ActionPolicy replaced) {
        return coveredBy(replaced).containsAll(coveredBy(policy))
                && policy.getNamespacesList().equals(replaced.getNamespacesList())
                && policy.getClustersList().equals(replaced.getClustersList());
    }

    private static List<String> coveredBy(ActionPolicy policy) {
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
