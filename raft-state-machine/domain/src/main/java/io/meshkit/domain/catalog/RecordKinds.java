package io.meshkit.domain.catalog;

import com.google.protobuf.Message;
import io.meshkit.domain.access.AccessEndKind;
import io.meshkit.domain.access.BindingKind;
import io.meshkit.domain.access.RoleKind;
import io.meshkit.domain.access.TokenKind;
import io.meshkit.domain.bootstrap.CertificateKind;
import io.meshkit.domain.bootstrap.IssuingPolicyKind;
import io.meshkit.domain.bootstrap.JoinTokenKind;
import io.meshkit.domain.bootstrap.RevocationKind;
import io.meshkit.domain.clusters.ClusterKind;
import io.meshkit.domain.config.ConfigKind;
import io.meshkit.domain.config.ConfigPurgeKind;
import io.meshkit.domain.experiments.ExperimentKind;
import io.meshkit.domain.kernel.KindCatalog;
import io.meshkit.domain.kernel.RecordKind;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.leadership.LeadershipKind;
import io.meshkit.domain.members.MemberKind;
import io.meshkit.domain.peers.PeerKind;
import io.meshkit.domain.policies.ActionPolicyKind;
import io.meshkit.domain.policies.ApprovalKind;
import io.meshkit.domain.quotas.NamespaceQuotaKind;
import io.meshkit.domain.rebalance.RebalancePlanKind;
import io.meshkit.domain.rebalance.policy.RebalancePolicyKind;
import io.meshkit.domain.records.AbstractRecordKind;
import io.meshkit.domain.replication.ReplicationKind;
import io.meshkit.domain.services.ServiceKind;
import io.meshkit.domain.shards.ShardKind;
import io.meshkit.domain.workers.WorkerKind;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.RegistryRecord;
import java.util.List;
import java.util.Map;

/**
 * The list of all record types ({@link RecordKind}s), with helpers for {@link RegistryRecord}, the protobuf wrapper
 * that can hold a record of any of them. A new kind must be added here.
 */
public final class RecordKinds {
    /** Sorted by tag, the first byte of a record's storage key, and therefore in the order of the store. */
    public static final List<AbstractRecordKind<?>> ALL = List.of(
            PeerKind.PEER,
            ClusterKind.CLUSTER,
            ShardKind.SHARD,
            ConfigKind.CONFIG,
            LeadershipKind.LEADERSHIP,
            RoleKind.ROLE,
            BindingKind.BINDING,
            TokenKind.TOKEN,
            JoinTokenKind.JOIN_TOKEN,
            CertificateKind.CERTIFICATE,
            RevocationKind.REVOCATION,
            IssuingPolicyKind.ISSUING_POLICY,
            AccessEndKind.ACCESS_END,
            MemberKind.MEMBER,
            ActionPolicyKind.ACTION_POLICY,
            ApprovalKind.APPROVAL,
            NamespaceQuotaKind.NAMESPACE_QUOTA,
            WorkerKind.WORKER,
            RebalancePolicyKind.REBALANCE_POLICY,
            RebalancePlanKind.REBALANCE_PLAN,
            ServiceKind.SERVICE,
            ExperimentKind.EXPERIMENT,
            ReplicationKind.REPLICATION,
            ConfigPurgeKind.CONFIG_PURGE);

    public static final KindCatalog CATALOG = new KindCatalog(ALL);

    private RecordKinds() {}

    public static List<String> names() {
        return ALL.stream().map(RecordKind::name).toList();
    }

    /**
     * Returns the kind with the given name.
     *
     * @throws IllegalArgumentException if there is no such kind
     */
    public static RecordKind<?> ofName(String name) {
        return CATALOG.ofName(name);
    }

    /** Returns the kind whose rows' keys begin with the tag. */
    public static RecordKind<?> ofTag(int tag) {
        return ALL.stream().filter(kind -> kind.tag() == tag).findFirst().orElseThrow();
    }

    /**
     * Returns the name that audit entries use for a record of any kind.
     *
     * @throws IllegalArgumentException if the message is not a record
     */
    @SuppressWarnings("unchecked") // The kind was determined from the record.
    public static String nameOf(Message record) {
        for (AbstractRecordKind<?> kind : ALL) {
            if (kind.parser() == record.getParserForType()) {
                return ((AbstractRecordKind<Message>) kind).nameOf(record);
            }
        }
        throw new IllegalArgumentException(record.getDescriptorForType().getFullName());
    }

    /** Returns the name of the wrapped record, or an empty string if there is none. */
    public static String nameOf(RegistryRecord record) {
        return record.getRecordCase() == RegistryRecord.RecordCase.RECORD_NOT_SET ? "" : nameOf(unwrap(record));
    }

    /** Returns a reference to the wrapped record. */
    public static RecordRef<Message> refOf(RegistryRecord record) {
        return CATALOG.refOf(record);
    }

    public static Map<String, String> labels(RegistryRecord record) {
        return meta(record).getLabelsMap();
    }

    public static RecordMeta meta(RegistryRecord record) {
        return CATALOG.kindOf(record).meta(unwrap(record));
    }

    /**
     * Returns the wrapped record.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static Message unwrap(RegistryRecord record) {
        return KindCatalog.unwrap(record);
    }
}
