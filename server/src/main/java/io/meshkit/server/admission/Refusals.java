package io.meshkit.server.admission;

import com.codahale.metrics.MetricRegistry;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Creates and counts the errors of calls that are not admitted. Thread: any number. */
final class Refusals {
    private final MetricRegistry metrics;

    Refusals(MetricRegistry metrics) {
        this.metrics = metrics;
    }

    /** @param limit the label of the metric */
    RegistryException of(String limit, String message, long retryMs) {
        metrics.counter("meshkit_admission_refused_total{limit=\"" + limit + "\"}")
                .inc();
        return new RegistryException(RegistryException.detail(
                        ErrorCode.OVERLOADED, message, "try again after the delay, with fewer calls at a time")
                .setRetryDelay(RegistryException.millis(retryMs))
                .build());
    }

    /** Completes when the turn does, or fails with the refusal if that takes too long; the turn then fails too. */
    static CompletableFuture<Void> unlessWithin(
            CompletableFuture<Void> turn, long waitMaxMs, Supplier<RegistryException> refusal) {
        return turn.isDone()
                ? turn
                : turn.orTimeout(waitMaxMs, TimeUnit.MILLISECONDS)
                        .exceptionallyCompose(late -> CompletableFuture.failedFuture(refusal.get()));
    }

    /** With a delay of one to two times the given one, so that callers refused together do not return together. */
    RegistryException jittered(String limit, String message, long retryMs) {
        return of(limit, message, retryMs + ThreadLocalRandom.current().nextLong(retryMs + 1));
    }
}
