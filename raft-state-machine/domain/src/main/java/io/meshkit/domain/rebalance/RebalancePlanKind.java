package io.meshkit.domain.rebalance;

import io.meshkit.domain.kernel.ReplicatedScope;
import io.meshkit.domain.records.AbstractRecordKind;
import io.meshkit.domain.records.HandlerTable;
import io.meshkit.domain.records.OnRestore;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Errors;
import io.meshkit.storage.KeyWriter;
import io.meshkit.v1.RebalancePlan;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.ReplicationScope;

/**
 * Defines how rebalance plans (lists of shard moves in one namespace) are stored. A plan's id is its namespace, a dot,
 * and the revision that created it, such as {@code orders.1042}.
 */
public final class RebalancePlanKind extends AbstractRecordKind<RebalancePlan> {
    public static final RebalancePlanKind REBALANCE_PLAN = new RebalancePlanKind();

    private RebalancePlanKind() {
        super(
                RegistryRecord.RecordCase.REBALANCE_PLAN,
                RebalancePlan.getDefaultInstance(),
                RebalancePlan::getId,
                RebalancePlan::getMeta,
                (plan, meta) -> plan.toBuilder().setMeta(meta).build(),
                RegistryRecord.Builder::setRebalancePlan,
                OnRestore.CLEAR);
    }

    @Override
    public void register(HandlerTable handlers) {
        handlers.addMutations(PlanHandlers.all());
        handlers.addMutations(RebalanceStepHandlers.all());
        handlers.addQueries(RebalanceQueries.plans());
    }

    @Override
    public boolean isReplicated(ReplicationScope scope, String name) {
        // A plan is replicated to other regions if its namespace's shards are.
        return ReplicatedScope.coversShards(scope, namespace(name));
    }

    /** Returns the id of a plan that is created at the revision. */
    public static String id(String namespace, long revision) {
        return namespace + "." + revision;
    }

    /** Validates a plan id: a namespace, a dot, and a revision of at most 19 digits. */
    public static void check(String id, Check check) {
        int dot = id.lastIndexOf('.');
        boolean valid = dot > 0
                && Check.isId(id.substring(0, dot))
                && id.length() - dot - 1 <= 19
                && id.length() > dot + 1
                && id.chars().skip(dot + 1L).allMatch(c -> c >= '0' && c <= '9');
        check.that(
                valid,
                () -> Errors.invalid(
                        "id",
                        "invalid plan id " + Check.quote(id),
                        "Use the form NAMESPACE.NUMBER, such as orders.1042."));
    }

    /** Returns the key prefix of the rows of a namespace's plans. */
    public static byte[] namespacePrefix(String namespace) {
        return new KeyWriter().tag(RowKeys.REBALANCE_PLAN).text(namespace).toBytes();
    }

    @Override
    public boolean hasNamespace() {
        return true;
    }

    @Override
    public String namespace(String name) {
        return name.substring(0, Math.max(0, name.lastIndexOf('.')));
    }

    @Override
    public long countMax(DomainLimits limits) {
        return DomainLimits.PLANS_MAX;
    }
}
