package io.meshkit.domain.access;

import static io.meshkit.domain.clusters.ClusterKind.CLUSTER;

import io.meshkit.api.NameSuggester;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.validation.Errors;
import io.meshkit.domain.validation.Times;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.Binding;
import io.meshkit.v1.ErrorDetail;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Detects a new role binding that would grant nothing, because it has already expired, combines limits that no record
 * can match, or names an unknown cluster. Such a binding is usually a typing error, so GrantAccess rejects it unless
 * forced.
 */
final class EmptyGrants {
    private static final String OR_FORCE = "; or say force, if it is meant so";

    private EmptyGrants() {}

    /** Returns an error if the binding would grant nothing, otherwise null. */
    static @Nullable ErrorDetail checkNotEmpty(CommandContext context, Binding binding) {
        if (binding.hasExpiresAt() && Times.unixMs(binding.getExpiresAt()) <= context.timeMs()) {
            return Errors.invalid(
                    "binding.expiresAt",
                    "the binding would have ended at " + Instant.ofEpochMilli(Times.unixMs(binding.getExpiresAt()))
                            + " already: it is " + Instant.ofEpochMilli(context.timeMs()),
                    "name a time to come, or leave it out" + OR_FORCE);
        }
        // A binding can be limited to shards (by namespace), to peers (by cluster or role) or to config documents. A
        // record must match all limits, so limits for more than one of these types match nothing.
        if (Math.min(binding.getNamespacesCount(), 1)
                        + Math.min(binding.getClustersCount() + binding.getPeerRolesCount(), 1)
                        + Math.min(binding.getConfigsCount(), 1)
                > 1) {
            return Errors.invalid(
                    "binding.clusters",
                    "no record has two of these: shards have namespaces, peers have clusters, config documents have neither",
                    "grant a binding for each" + OR_FORCE);
        }
        int nonLockLimitCount = binding.getNamespacesCount()
                + binding.getClustersCount()
                + binding.getPeerRolesCount()
                + binding.getConfigsCount();
        if (binding.getLocksCount() > 0 && nonLockLimitCount > 0) {
            return Errors.invalid(
                    "binding.locks",
                    "a lock has no namespace, cluster or peer role, and is not a config document",
                    "grant a separate binding for the locks" + OR_FORCE);
        }
        for (String cluster : binding.getClustersList()) {
            if (!CLUSTER.exists(context.view(), CLUSTER.ref(cluster))) {
                String hintPrefix = NameSuggester.closest(cluster, clusterIds(context.view()))
                        .map(similarId -> "did you mean " + similarId + "? Else create")
                        .orElse("create");
                return Errors.missingReference(
                        "binding.clusters", "cluster", cluster, hintPrefix + " the cluster first" + OR_FORCE);
            }
        }
        return null;
    }

    private static List<String> clusterIds(StoreView view) {
        List<String> ids = new ArrayList<>();
        CLUSTER.forEach(view, cluster -> ids.add(cluster.getId()));
        return ids;
    }
}
