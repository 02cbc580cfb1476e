package io.meshkit.domain.replication;

import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.kernel.Topology;
import io.meshkit.domain.records.AbstractRecordKind;
import io.meshkit.domain.records.HandlerTable;
import io.meshkit.domain.records.OnRestore;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.Replication;
import io.meshkit.v1.ReplicationScope;

/**
 * The record kind (the storage definition and RPC handlers) of the single replication record. That record configures
 * cross-region replication: which regions take part, and which of them is the primary. Restoring a backup leaves it
 * unchanged.
 */
public final class ReplicationKind extends AbstractRecordKind<Replication> {
    public static final ReplicationKind REPLICATION = new ReplicationKind();

    private ReplicationKind() {
        super(
                RegistryRecord.RecordCase.REPLICATION,
                Replication.getDefaultInstance(),
                replication -> Topology.NAME,
                Replication::getMeta,
                (replication, meta) -> replication.toBuilder().setMeta(meta).build(),
                RegistryRecord.Builder::setReplication,
                OnRestore.KEEP);
    }

    @Override
    public void register(HandlerTable handlers) {
        handlers.addMutations(RegionHandlers.all());
        handlers.addMutations(FailoverHandlers.all());
        handlers.addMutations(CredentialCopies.all());
        handlers.addMutations(CopyHandlers.all());
        handlers.addMutations(RegionRecovery.all());
        handlers.addQueries(ReplicationQueries.all(handlers.kinds()));
    }

    @Override
    public boolean isReplicated(ReplicationScope scope, String name) {
        return true;
    }

    public RecordRef<Replication> ref() {
        return ref(Topology.NAME);
    }

    @Override
    public long countMax(DomainLimits limits) {
        return 1;
    }
}
