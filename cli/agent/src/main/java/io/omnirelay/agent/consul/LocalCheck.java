package io.omnirelay.agent.consul;

import io.meshkit.probes.ProbeScheduler;
import io.meshkit.v1.ProbeResult;
import io.meshkit.v1.ProbeSpec;
import io.omnirelay.agent.consul.CatalogInstance.Check;
import io.omnirelay.agent.supervise.CheckMessages;
import io.omnirelay.agent.supervise.HealthChecks;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The state of one health check of a local instance. It turns the results of a probe, or the reports of an application,
 * into Consul's statuses. Not thread-safe.
 */
final class LocalCheck implements AutoCloseable {
    private final CheckDefinition definition;
    private Check state;
    private Instant reportedAt;
    private Instant criticalSince;
    private @Nullable ProbeScheduler scheduler;
    private int successes;
    private int failures;

    /** Creates a check with the status and output that it had at the given time. */
    LocalCheck(CheckDefinition definition, Check last, Instant reportedAt) {
        this.definition = definition;
        this.state = definition.initial().with(last.status(), last.output());
        this.reportedAt = reportedAt;
        this.criticalSince = Instant.now();
        // As in Consul, the first result counts at once.
        this.successes = definition.successesBeforePassing();
        this.failures = definition.failuresBeforeCritical();
    }

    /** Starts running the probe, if the check has one. The listener must not block. */
    void start(Consumer<ProbeResult> listener) {
        ProbeSpec probe = definition.probe();
        if (probe != null) {
            scheduler = HealthChecks.start(probe, listener);
        }
    }

    CheckDefinition definition() {
        return definition;
    }

    Check state() {
        return state;
    }

    Instant reportedAt() {
        return reportedAt;
    }

    void record(ProbeResult result, Instant now) {
        // In Consul, an HTTP service that limits its callers has a warning, and stays in use.
        boolean isBusy = CheckMessages.isRateLimited(result);
        boolean isUp = result.getOk() || isBusy;
        successes = isUp ? successes + 1 : 0;
        failures = isUp ? 0 : failures + 1;
        if (isUp ? successes >= definition.successesBeforePassing() : failures >= definition.failuresBeforeCritical()) {
            report(
                    isBusy ? CatalogInstance.WARNING : isUp ? CatalogInstance.PASSING : CatalogInstance.CRITICAL,
                    result.getMessage(),
                    now);
        } else if (!isUp && failures >= definition.failuresBeforeWarning()) {
            report(CatalogInstance.WARNING, result.getMessage(), now);
        }
    }

    void report(String status, String output, Instant now) {
        if (!isCritical()) {
            criticalSince = now;
        }
        state = state.with(status, output.substring(0, Math.min(output.length(), definition.outputCharsMax())));
        reportedAt = now;
    }

    /** Makes a TTL check critical if its last report is too old. */
    void expire(Instant now) {
        if (!isCritical() && hasPassed(definition.ttl(), reportedAt, now)) {
            report(CatalogInstance.CRITICAL, CatalogInstance.TTL_EXPIRED, now);
        }
    }

    boolean isCriticalForTooLong(Instant now) {
        return isCritical() && hasPassed(definition.deregisterAfter(), criticalSince, now);
    }

    private boolean isCritical() {
        return state.status().equals(CatalogInstance.CRITICAL);
    }

    private static boolean hasPassed(Duration limit, Instant since, Instant now) {
        return !limit.isZero() && now.isAfter(since.plus(limit));
    }

    @Override
    public void close() {
        if (scheduler != null) {
            scheduler.close();
        }
    }
}
