package io.meshkit.domain.experiments;

import static io.meshkit.domain.experiments.ExperimentKind.EXPERIMENT;

import io.meshkit.domain.query.QueryHandler;
import io.meshkit.domain.query.RecordLookup;
import io.meshkit.v1.GetExperimentRequest;
import io.meshkit.v1.GetExperimentResponse;
import java.util.List;

/** Serves GetExperiment, which returns the latest fault injection experiment. Only that one is stored. */
public final class ExperimentQueries {
    private ExperimentQueries() {}

    public static List<QueryHandler<?>> all() {
        return List.of(new QueryHandler<>(
                GetExperimentRequest.getDefaultInstance(),
                (view, request, check) -> RecordLookup.respond(
                        view, check, EXPERIMENT::latest, GetExperimentResponse.getDefaultInstance())));
    }
}
