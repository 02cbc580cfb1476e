package io.meshkit.domain.rules;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.FieldMask;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.meshkit.domain.Mesh;
import io.meshkit.domain.Registry;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.RegistryRecord;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the values of a request's fields by their names. The names are few, and ids come from the records that exist,
 * so that the requests of a run concern each other.
 */
final class Vocabulary {
    /** Stands for a message whose fields are chosen in turn. */
    static final Object NESTED = new Object();

    static final String WORKLOAD = "spiffe://mesh/workload/gateway/w1";

    private static final List<String> PRINCIPALS =
            List.of("ann", "bob", "team", "jwt.corp:cy", "jwt.corp:di", "jwt:nobody", WORKLOAD);
    private static final List<String> GROUPS = List.of("jwt.corp:admins", "jwt.corp:ops", "jwt:admins", "reviewers");
    private static final List<String> POLICY_RPCS = List.of(
            "PutConfig",
            "PutConfig",
            "PatchConfig",
            "ReleaseConfig",
            "LabelPeer",
            "UpdatePeer",
            "DrainPeer",
            "AssignShard",
            "SetShardStatus",
            "GrantAccess",
            "RevokeAccess",
            "IssueToken",
            "PutActionPolicy",
            "DeleteActionPolicy",
            "Delete*",
            "*");

    private final Random random;
    private final Collection<RegistryRecord> records;

    Vocabulary(Random random, Collection<RegistryRecord> records) {
        this.random = random;
        this.records = records;
    }

    /**
     * Returns a value or a list of values, or null to leave the field unset.
     *
     * @param kind the kind of record that the message is, or that its RPC returns
     */
    @Nullable
    Object valueOf(FieldDescriptor field, String kind) {
        return switch (field.getContainingType().getName() + "." + field.getName()) {
            case "Binding.id" -> any("b1", "b2", "b3", "");
            case "Binding.principal" -> any(PRINCIPALS);
            case "Binding.group" -> maybe(30, any(GROUPS));
            case "Binding.role" -> maybe(90, any("mesh.admin", "mesh.admin", "mesh.operate", "mesh.read", "role-1"));
            case "Binding.blocked" -> maybe(10, true);
            case "Binding.expires_at" -> maybe(10, Times.timestamp(Registry.START_MS + 86_400_000));
            case "Binding.configs", "ActionPolicy.configs" -> maybe(15, any("config-1", "config-*"));
            case "ActionPolicy.verbs" ->
                random.nextInt(8) == 0
                        ? List.of("IssueToken", "GrantAccess", "PutActionPolicy", "DeleteActionPolicy")
                        : Stream.generate(() -> any(POLICY_RPCS))
                                .limit(3)
                                .distinct()
                                .toList();
            case "ActionPolicy.required_approvals" -> any(0, 1, 1, 1, 2);
            case "ActionPolicy.approvers" -> maybe(30, any("bob", "jwt.corp:admins", "jwt:admins", "reviewers"));
            case "Permission.scope" -> any("SCOPE_ADMIN", "SCOPE_OPERATE");
            case "Cluster.state" -> "CLUSTER_STATE_" + any("ACTIVE", "PASSIVE", "DRAINING");
            case "Shard.status" -> maybe(40, "SHARD_STATUS_" + any("ACTIVE", "PAUSED"));
            case "SetShardStatusRequest.status" -> "SHARD_STATUS_" + any("ACTIVE", "PAUSED");
            case "RebalancePolicy.owners" -> "OWNER_SOURCE_PEERS";
            case "ExperimentPlan.fault" -> "EXPERIMENT_FAULT_RESTART";
            case "Region.name" -> "ap";
            case "Region.principal" -> "spiffe://ap/link";
            case "Region.nodes" -> Mesh.region("ap").getNodes(0);
            case "ExperimentPlan.nodes", "Region.quorum_id" -> "n";
            case "RegisterPeerRequest.lease_ttl" -> maybe(20, seconds(30));
            case "IssueTokenRequest.ttl" -> maybe(20, seconds(3_600));
            case "IssueJoinTokenRequest.role" -> "gateway";
            case "PurgeConfigRequest.name" -> nameOf("config");
            case "AbortConfigReleaseRequest.revision" ->
                maybe(30, stored(record -> record.getConfig().getMeta().getModRevision()));
            case "PromoteConfigRequest.revision" ->
                stored(record -> record.getConfig().getRelease().getCandidate().getModRevision());
            case "RevokeCertificatesRequest.serial",
                    "RevokeCertificatesRequest.batch_id",
                    "IssueJoinTokenRequest.member" -> null;
            default -> commonValueOf(field, kind);
        };
    }

    private @Nullable Object commonValueOf(FieldDescriptor field, String kind) {
        boolean isMessage = field.getJavaType() == FieldDescriptor.JavaType.MESSAGE;
        return switch (field.getName()) {
            case "id", "name" -> nameOf(kind);
            case "principal" -> any(PRINCIPALS);
            case "groups" -> maybe(30, any(GROUPS));
            case "node_id", "to_node_id", "candidate_id" -> any("peer-1", "peer-2");
            case "owner_node_id" -> maybe(80, any("peer-1", "peer-2"));
            case "cluster_id" -> maybe(20, "cluster-1");
            case "namespace" -> "n";
            case "scope" -> isMessage ? null : "lock";
            case "shard_id" -> any("s1", "s2");
            case "region" -> isMessage ? NESTED : any("eu", "us");
            case "role" -> isMessage ? NESTED : maybe(60, any("gateway", "db"));
            case "zone", "description" -> maybe(50, any("a", "b"));
            case "owners" -> "x";
            case "batch_id" -> any("x", "y", "z");
            case "spiffe_id" -> WORKLOAD;
            case "labels", "set", "set_labels" -> maybe(50, Map.entry("k", any("1", "2", "3")));
            case "document", "patch" ->
                Struct.newBuilder()
                        .putFields(
                                any("a", "b"),
                                Value.newBuilder()
                                        .setNumberValue(random.nextInt(4))
                                        .build())
                        .build();
            case "update_mask" ->
                FieldMask.newBuilder()
                        .addPaths(any("zone", "role", "meta.labels", "state", "priority"))
                        .build();
            case "priority", "retries", "uses_max" -> 1 + random.nextInt(3);
            case "shards_max" -> 1L + random.nextInt(3);
            case "percentages" -> any(5, 50);
            case "ttl", "lease_ttl" -> seconds(300);
            case "duration" -> seconds(10);
            case "lease_id" ->
                maybe(70, stored(record -> record.getWorker().getLease().getId()));
            case "epoch" -> stored(record -> record.getShard().getOwnerEpoch());
            case "token_id" -> "t-" + Long.toHexString(random.nextLong());
            case "serial" -> Long.toHexString(random.nextLong() | Long.MIN_VALUE);
            case "secret_sha256", "public_key_sha256" -> ByteString.copyFrom(new byte[32]);
            case "all" -> true;
            case "replace", "renewable", "complete", "require_reason", "off" -> maybe(40, true);
            case "force", "allow_lockout", "allow_unknown_subject", "allow_purged" -> maybe(4, true);
            case "meta" -> maybe(40, NESTED);
            case "plan", "permissions", "moves", "shards" -> NESTED;
            default -> isMessage && RecordKinds.names().contains(field.getName()) ? NESTED : null;
        };
    }

    private String nameOf(String kind) {
        List<String> existing = records.stream()
                .filter(record -> RecordKinds.CATALOG.kindOf(record).name().equals(kind))
                .map(RecordKinds::nameOf)
                .toList();
        boolean isGenerated = List.of("approval", "token", "join_token", "rebalance_plan", "binding")
                .contains(kind);
        if (isGenerated && !existing.isEmpty()) {
            return any(existing);
        }
        return (kind.equals("rebalance_plan") ? "n." : kind + "-") + (1 + random.nextInt(2));
    }

    private long stored(ToLongFunction<RegistryRecord> number) {
        List<Long> numbers = records.stream()
                .map(number::applyAsLong)
                .filter(each -> each > 0)
                .toList();
        return numbers.isEmpty() ? 1 : any(numbers);
    }

    private static Duration seconds(long seconds) {
        return Duration.newBuilder().setSeconds(seconds).build();
    }

    private @Nullable Object maybe(int percent, Object value) {
        return random.nextInt(100) < percent ? value : null;
    }

    @SafeVarargs
    private <T> T any(T... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
