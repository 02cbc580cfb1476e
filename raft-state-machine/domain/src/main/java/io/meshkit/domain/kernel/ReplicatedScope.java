package io.meshkit.domain.kernel;

import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.ReplicationScope;
import java.util.List;

/**
 * Decides which records are replicated between regions. A {@link ReplicationScope} lists record kinds and shard
 * namespaces, and an empty list means all. Some kinds imply others; for example, replicating shards also replicates the
 * workers and peers (service instances) that hold them.
 *
 * <p>Only a record's kind and name matter, so an update never moves it into or out of the scope.
 */
public final class ReplicatedScope {
    /**
     * The kinds that a scope can list. Each other kind is either replicated together with one of these, or always
     * replicated, or never.
     */
    public static final List<String> SELECTABLE_KINDS =
            List.of("action_policy", "binding", "config", "issuing_policy", "leadership", "peer", "shard");

    /**
     * The id prefix of role bindings that are never replicated, so that no other region can lock administrators out.
     */
    public static final String LOCAL_BINDING = "local.";

    /** The id prefix of the role bindings, always replicated, that let the regions read from each other. */
    public static final String REGION_BINDING = "region.";

    private ReplicatedScope() {}

    /** Returns true if any scope can cover records of the kind. */
    public static boolean canBeReplicated(RecordKind<?> kind) {
        // The default scope is the widest one.
        return kind.isReplicatedByDefault(ReplicationScope.getDefaultInstance());
    }

    public static boolean coversShards(ReplicationScope scope, String namespace) {
        return includesKind(scope, "shard")
                && (scope.getNamespacesCount() == 0 || scope.getNamespacesList().contains(namespace));
    }

    /** Returns true if the scope includes a kind of record that has leases. */
    public static boolean hasLeases(ReplicationScope scope) {
        return includesKind(scope, "peer") || includesKind(scope, "shard") || includesKind(scope, "leadership");
    }

    public static boolean coversEverything(ReplicationScope scope) {
        return scope.getNamespacesCount() == 0 && SELECTABLE_KINDS.stream().allMatch(kind -> includesKind(scope, kind));
    }

    public static void check(String field, ReplicationScope scope, Check check) {
        check.each(
                        field + ".kinds",
                        scope.getKindsCount(),
                        i -> check.that(
                                SELECTABLE_KINDS.contains(scope.getKinds(i)),
                                () -> Errors.invalid(
                                        field + ".kinds",
                                        "the kind " + Check.quote(scope.getKinds(i))
                                                + " cannot be selected for replication",
                                        "Choose from: " + String.join(", ", SELECTABLE_KINDS) + ".")))
                .ids(field + ".namespaces", scope.getNamespacesList())
                .that(
                        scope.getNamespacesCount() == 0 || includesKind(scope, "shard"),
                        () -> Errors.invalid(
                                field + ".namespaces",
                                "the replication scope lists namespaces, but does not include shards",
                                "Add the kind shard, or omit the namespaces."));
    }

    /** Returns true if the scope includes the kind. A scope that lists no kinds includes all of them. */
    public static boolean includesKind(ReplicationScope scope, String kind) {
        return scope.getKindsCount() == 0 || scope.getKindsList().contains(kind);
    }
}
