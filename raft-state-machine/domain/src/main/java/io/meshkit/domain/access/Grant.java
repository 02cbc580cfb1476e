package io.meshkit.domain.access;

import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.domain.validation.Times;
import io.meshkit.options.Scope;
import io.meshkit.v1.HeldRight;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One permission that a caller holds through a role binding: an access scope (a level such as read or admin),
 * optionally limited to certain RPCs, certain records and a period of time. Immutable.
 *
 * @param binding the id of the binding
 * @param verbs the sorted names of the allowed RPCs; empty means every RPC of the scope
 * @param narrowing the records to which the grant is limited; null if it applies to all
 * @param expiresAtMs Unix ms; {@link Long#MAX_VALUE} means never
 */
record Grant(
        String binding,
        Scope scope,
        List<String> verbs,
        @Nullable Narrowing narrowing,
        long expiresAtMs) {
    /** Whoever may replace a document for all instances at once may also do so gradually. */
    private static final List<String> RELEASE_RPCS = List.of("ReleaseConfig", "PromoteConfig", "AbortConfigRelease");

    /** Whoever may read all records and their history may also get them as a backup. */
    private static final List<String> BACKUP_READS = List.of("Watch", "ListAudit");

    /**
     * Returns true if the grant is unexpired and covers the RPC that the rule describes. Record limits are not checked.
     */
    boolean allows(RpcRule rule, long timeMs) {
        return timeMs < expiresAtMs
                && RpcRule.includes(scope, rule.scope())
                && (verbs.isEmpty()
                        || verbs.contains(rule.rpcName())
                        || (RELEASE_RPCS.contains(rule.rpcName()) && verbs.contains("PutConfig"))
                        || (rule.rpcName().equals("SaveBackup") && verbs.containsAll(BACKUP_READS)));
    }

    /** Returns a grant to change the same records, if this one allows every way of reading them. */
    Grant asWriter() {
        return scope == Scope.SCOPE_READ && verbs.isEmpty()
                ? new Grant(binding, Scope.SCOPE_ADMIN, verbs, narrowing, expiresAtMs)
                : this;
    }

    /** Converts the grant to the message in which the API reports a caller's permissions. */
    HeldRight toHeldRight() {
        HeldRight.Builder right =
                HeldRight.newBuilder().setBinding(binding).setScope(scope).addAllVerbs(verbs);
        if (narrowing != null) {
            right.addAllNamespaces(narrowing.namespaces())
                    .addAllClusters(narrowing.clusters())
                    .addAllConfigs(narrowing.configs())
                    .addAllPeerRoles(narrowing.peerRoles())
                    .addAllLocks(narrowing.locks())
                    .setLabelSelector(narrowing.selectorText());
        }
        if (expiresAtMs < Long.MAX_VALUE) {
            right.setExpiresAt(Times.timestamp(expiresAtMs));
        }
        return right.build();
    }

    /** Returns true if this grant allows every RPC of its scope, on all records and without expiry. */
    boolean isUnrestricted() {
        return verbs.isEmpty() && narrowing == null && expiresAtMs == Long.MAX_VALUE;
    }
}
