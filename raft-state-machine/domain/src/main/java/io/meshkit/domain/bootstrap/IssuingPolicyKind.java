package io.meshkit.domain.bootstrap;

import io.meshkit.domain.records.AbstractRecordKind;
import io.meshkit.domain.records.HandlerTable;
import io.meshkit.domain.records.OnRestore;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.v1.IssuingPolicy;
import io.meshkit.v1.RegistryRecord;

/**
 * Defines how issuing policies are stored, keyed by name. An issuing policy limits the identities and lifetimes for
 * which join tokens and certificates may be issued. A restore replaces all policies with those of the backup.
 */
public final class IssuingPolicyKind extends AbstractRecordKind<IssuingPolicy> {
    public static final IssuingPolicyKind ISSUING_POLICY = new IssuingPolicyKind();

    private IssuingPolicyKind() {
        super(
                RegistryRecord.RecordCase.ISSUING_POLICY,
                IssuingPolicy.getDefaultInstance(),
                IssuingPolicy::getName,
                IssuingPolicy::getMeta,
                (policy, meta) -> policy.toBuilder().setMeta(meta).build(),
                RegistryRecord.Builder::setIssuingPolicy,
                OnRestore.replace());
    }

    @Override
    public void register(HandlerTable handlers) {
        handlers.addMutations(IssuingPolicyHandlers.all());
        handlers.addQueries(BootstrapQueries.issuingPolicyQueries());
    }

    @Override
    public long countMax(DomainLimits limits) {
        return DomainLimits.ISSUING_POLICIES_MAX;
    }
}
