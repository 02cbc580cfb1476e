package io.meshkit.domain.policies;

import io.meshkit.domain.records.AbstractRecordKind;
import io.meshkit.domain.records.HandlerTable;
import io.meshkit.domain.records.OnRestore;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.v1.ActionPolicy;
import io.meshkit.v1.RegistryRecord;

/**
 * Defines how action policies are stored, keyed by id. An action policy requires a reason, a change ticket or other
 * people's approval for certain mutations.
 */
public final class ActionPolicyKind extends AbstractRecordKind<ActionPolicy> {
    public static final ActionPolicyKind ACTION_POLICY = new ActionPolicyKind();

    private ActionPolicyKind() {
        super(
                RegistryRecord.RecordCase.ACTION_POLICY,
                ActionPolicy.getDefaultInstance(),
                ActionPolicy::getId,
                ActionPolicy::getMeta,
                (policy, meta) -> policy.toBuilder().setMeta(meta).build(),
                RegistryRecord.Builder::setActionPolicy,
                OnRestore.replace());
    }

    @Override
    public void register(HandlerTable handlers) {
        handlers.addMutations(PolicyHandlers.all());
        handlers.addQueries(PolicyQueries.policies());
    }

    @Override
    public boolean affectsPolicies() {
        return true;
    }

    @Override
    public long countMax(DomainLimits limits) {
        return DomainLimits.ACTION_POLICIES_MAX;
    }
}
