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

    private EmptyGrants() {}

    /** Returns an error if the binding would grant nothing, otherwise null. */
    static @Nullable ErrorDetail checkNotEmpty(CommandContext context, Binding binding) {
        if (binding.hasExpiresAt() && Times.unixMs(binding.getExpiresAt()) <= context.timeMs()) {
            return Errors.invalid(
                    "binding.expiresAt",
                    "the binding's expiry time " + Instant.ofEpochMilli(Times.unixMs(binding.getExpiresAt()))
                            + " is in the past; the current time is " + Instant.ofEpochMilli(context.timeMs()),
                    "Specify a future time, or omit it. To grant the binding anyway, use --force.");
        }
        // A binding can be limited to shards (by namespace), to peers (by cluster or role) or to config documents. A
        // record must match all limits, so limits for more than one of these types match nothing.
        if (Math.min(binding.getNamespacesCount(), 1)
                        + Math.min(binding.getClustersCount() + binding.getPeerRolesCount(), 1)
                        + Math.min(binding.getConfigsCount(), 1)
                > 1) {
            return Errors.invalid(
                    "binding.clusters",
                    "the binding would match no record, because it combines limits for different kinds of records",
                    "Grant separate bindings for shards (namespaces), peers (clusters and peer roles) and config names."
                            + " To grant the binding anyway, use --force.");
        }
        int nonLockLimitCount = binding.getNamespacesCount()
                + binding.getClustersCount()
                + binding.getPeerRolesCount()
                + binding.getConfigsCount();
        if (binding.getLocksCount() > 0 && nonLockLimitCount > 0) {
            return Errors.invalid(
                    "binding.locks",
                    "the binding would match no record, because it combines locks with namespaces, clusters, peer roles"
                            + " or config names",
                    "Grant a separate binding for the locks. To grant the binding anyway, use --force.");
        }
        for (String cluster : binding.getClustersList()) {
            if (!CLUSTER.exists(context.view(), CLUSTER.ref(cluster))) {
                return Errors.missingReference(
                        "binding.clusters",
                        "cluster",
                        cluster,
                        NameSuggester.closest(cluster, clusterIds(context.view()))
                                        .map(id -> "Did you mean " + id + "? ")
                                        .orElse("")
                                + "Create the cluster first. To grant the binding anyway, use --force.");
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
