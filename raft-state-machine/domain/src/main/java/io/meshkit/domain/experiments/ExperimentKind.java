package io.meshkit.domain.experiments;

import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.records.AbstractRecordKind;
import io.meshkit.domain.records.HandlerTable;
import io.meshkit.domain.records.OnRestore;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.v1.Experiment;
import io.meshkit.v1.RegistryRecord;

/**
 * Defines how a fault injection experiment is stored. There is a single record, for the latest experiment, so that no
 * two can run at once. A restore ignores the backup's experiment.
 */
public final class ExperimentKind extends AbstractRecordKind<Experiment> {
    public static final ExperimentKind EXPERIMENT = new ExperimentKind();

    private static final String LATEST = "latest";

    private ExperimentKind() {
        super(
                RegistryRecord.RecordCase.EXPERIMENT,
                Experiment.getDefaultInstance(),
                experiment -> LATEST,
                Experiment::getMeta,
                (experiment, meta) -> experiment.toBuilder().setMeta(meta).build(),
                RegistryRecord.Builder::setExperiment,
                OnRestore.KEEP);
    }

    @Override
    public void register(HandlerTable handlers) {
        handlers.addMutations(ExperimentHandlers.all());
        handlers.addQueries(ExperimentQueries.all());
    }

    public RecordRef<Experiment> latest() {
        return ref(LATEST);
    }

    @Override
    public long countMax(DomainLimits limits) {
        return 1;
    }
}
