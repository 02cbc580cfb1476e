package io.omnirelay.cli.adapters;

import io.meshkit.api.RegistryException;
import io.meshkit.domain.access.RoleKind;
import io.meshkit.domain.bootstrap.IssuingPolicyKind;
import io.meshkit.domain.policies.ActionPolicyKind;
import io.meshkit.domain.quotas.NamespaceQuotaKind;
import io.meshkit.domain.services.ServiceKind;
import io.meshkit.v1.DeleteActionPolicyRequest;
import io.meshkit.v1.DeleteIssuingPolicyRequest;
import io.meshkit.v1.DeleteQuotaRequest;
import io.meshkit.v1.DeleteRoleRequest;
import io.meshkit.v1.DeleteServiceRequest;
import io.meshkit.v1.GetActionPolicyRequest;
import io.meshkit.v1.GetIssuingPolicyRequest;
import io.meshkit.v1.GetQuotaRequest;
import io.meshkit.v1.GetRoleRequest;
import io.meshkit.v1.GetServiceRequest;
import io.meshkit.v1.ListActionPoliciesRequest;
import io.meshkit.v1.ListIssuingPoliciesRequest;
import io.meshkit.v1.ListQuotasRequest;
import io.meshkit.v1.ListRolesRequest;
import io.meshkit.v1.ListServicesRequest;
import io.meshkit.v1.PutActionPolicyRequest;
import io.meshkit.v1.PutIssuingPolicyRequest;
import io.meshkit.v1.PutQuotaRequest;
import io.meshkit.v1.PutRoleRequest;
import io.meshkit.v1.PutServiceRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lists the {@link RecordAdapter} of every record kind that a file for {@code mesh import}, {@code apply} or
 * {@code export} can contain. An adapter maps one top-level list of such a file to the RPCs that write and read records
 * of that kind. Its constructor takes the kind, the list's name, the noun for messages, and the put, get, list
 * and delete requests.
 */
public final class RecordAdapters {
    public static final RecordAdapter CLUSTER = new ClusterAdapter();
    public static final RecordAdapter PEER = new PeerAdapter();
    public static final RecordAdapter SHARD = new ShardAdapter();
    public static final RecordAdapter CONFIG = new ConfigAdapter();
    /** A binding grants an access role to a principal. */
    public static final RecordAdapter BINDING = new BindingAdapter();

    public static final RecordAdapter QUOTA = new RecordAdapter(
            NamespaceQuotaKind.NAMESPACE_QUOTA,
            "quotas",
            "quota",
            PutQuotaRequest.getDefaultInstance(),
            GetQuotaRequest.getDefaultInstance(),
            ListQuotasRequest.getDefaultInstance(),
            DeleteQuotaRequest.getDefaultInstance());
    public static final RecordAdapter REBALANCE_POLICY = new RebalancePolicyAdapter();
    public static final RecordAdapter SERVICE = new RecordAdapter(
            ServiceKind.SERVICE,
            "services",
            "service",
            PutServiceRequest.getDefaultInstance(),
            GetServiceRequest.getDefaultInstance(),
            ListServicesRequest.getDefaultInstance(),
            DeleteServiceRequest.getDefaultInstance());
    public static final RecordAdapter ROLE = new RecordAdapter(
            RoleKind.ROLE,
            "roles",
            "role",
            PutRoleRequest.getDefaultInstance(),
            GetRoleRequest.getDefaultInstance(),
            ListRolesRequest.getDefaultInstance(),
            DeleteRoleRequest.getDefaultInstance());
    public static final RecordAdapter ISSUING_POLICY = new RecordAdapter(
            IssuingPolicyKind.ISSUING_POLICY,
            "issuingPolicies",
            "issuing policy",
            PutIssuingPolicyRequest.getDefaultInstance(),
            GetIssuingPolicyRequest.getDefaultInstance(),
            ListIssuingPoliciesRequest.getDefaultInstance(),
            DeleteIssuingPolicyRequest.getDefaultInstance());
    public static final RecordAdapter POLICY = new RecordAdapter(
            ActionPolicyKind.ACTION_POLICY,
            "policies",
            "policy",
            PutActionPolicyRequest.getDefaultInstance(),
            GetActionPolicyRequest.getDefaultInstance(),
            ListActionPoliciesRequest.getDefaultInstance(),
            DeleteActionPolicyRequest.getDefaultInstance());

    /** All adapters, in the order in which an import creates records: a record may refer only to earlier kinds. */
    public static final List<RecordAdapter> ALL = List.of(
            CLUSTER,
            PEER,
            SHARD,
            CONFIG,
            // After shards, because an exported namespace may already exceed its quota.
            QUOTA,
            // After shards, because the policy lets the registry start moving them.
            REBALANCE_POLICY,
            SERVICE,
            ROLE,
            BINDING,
            ISSUING_POLICY,
            // Action policies, which restrict changes, come last so that they cannot block the rest of the import.
            POLICY);

    private RecordAdapters() {}

    /** Returns the names of the lists in a file. */
    public static List<String> listNames() {
        return ALL.stream().map(RecordAdapter::key).toList();
    }

    /** Returns the adapter for the list with this name, or null. */
    public static @Nullable RecordAdapter findByListName(String key) {
        return ALL.stream()
                .filter(adapter -> adapter.key().equals(key))
                .findFirst()
                .orElse(null);
    }

    /**
     * Returns the kinds with these list names in the order of {@link #ALL}, or all kinds if the argument is null.
     *
     * @throws RegistryException INVALID_REQUEST for an unknown name
     */
    public static List<RecordAdapter> selectByListNames(@Nullable List<String> keys) {
        if (keys == null) {
            return ALL;
        }
        for (String key : keys) {
            if (findByListName(key) == null) {
                throw RegistryException.invalid(
                        "unknown record kind " + key, "Choose from: " + String.join(",", listNames()) + ".");
            }
        }
        return ALL.stream().filter(adapter -> keys.contains(adapter.key())).toList();
    }
}
