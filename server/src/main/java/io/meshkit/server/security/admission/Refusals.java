package io.meshkit.server.security.admission;

import com.codahale.metrics.MetricRegistry;
import io.meshkit.api.RegistryException;

/** Counts the calls that admission control rejects, by the limit that was hit. Thread-safe. */
final class Refusals {
    private final MetricRegistry metrics;

    Refusals(MetricRegistry metrics) {
        this.metrics = metrics;
    }

    void count(String limit) {
        metrics.counter("meshkit_admission_refused_total{limit=\"" + limit + "\"}")
                .inc();
    }

    /** Counts a rejection, and returns its error. */
    RegistryException counted(String limit, RegistryException error) {
        count(limit);
        return error;
    }
}
