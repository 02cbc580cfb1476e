package io.meshkit.server.admission;

import com.codahale.metrics.MetricRegistry;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Creates the OVERLOADED errors, with a retry delay, for calls that admission control rejects, and counts them in a
 * metric by the limit that was hit. Thread-safe.
 */
final class Refusals {
    private static final String HINT = "try again after the delay, with fewer calls at a time";

    private final MetricRegistry metrics;

    Refusals(MetricRegistry metrics) {
        this.metrics = metrics;
    }

    void count(String limit) {
        metrics.counter("meshkit_admission_refused_total{limit=\"" + limit + "\"}")
                .inc();
    }

    /** Creates an error with a fixed delay. {@code limit} names the exceeded limit in the metric. */
    RegistryException create(String limit, String message, long retryMs) {
        return create(limit, message, HINT, retryMs);
    }

    private RegistryException create(String limit, String message, String hint, long retryMs) {
        count(limit);
        return new RegistryException(RegistryException.detail(ErrorCode.OVERLOADED, message, hint)
                .setRetryDelay(RegistryException.millis(retryMs))
                .build());
    }

    RegistryException createWithJitter(String limit, String message, long retryMs) {
        return createWithJitter(limit, message, HINT, retryMs);
    }

    /** Creates an error with a random delay of 1–2 times {@code retryMs}, so that callers do not retry together. */
    RegistryException createWithJitter(String limit, String message, String hint, long retryMs) {
        return create(
                limit, message, hint, retryMs + ThreadLocalRandom.current().nextLong(retryMs + 1));
    }
}
