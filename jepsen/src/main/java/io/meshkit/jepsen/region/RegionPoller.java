package io.meshkit.jepsen.region;

import io.meshkit.api.RegistryException;
import io.meshkit.process.ConditionPoller;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Repeats a call during the multi-region test until it succeeds and its result satisfies a condition. Registry errors
 * are retried, because regions are expected to be unavailable at times.
 */
final class RegionPoller {
    static final Duration TIMEOUT = Duration.ofSeconds(240);
    private static final long POLL_INTERVAL_MS = 100;

    private RegionPoller() {}

    /**
     * Returns the first result that satisfies the condition.
     *
     * @throws IOException on a timeout, with the last result or error
     */
    static <T> T pollUntil(String description, Supplier<T> call, Predicate<T> condition)
            throws IOException, InterruptedException {
        AtomicReference<T> lastResult = new AtomicReference<>();
        AtomicReference<Object> lastOutcome = new AtomicReference<>("");
        boolean found = ConditionPoller.await(TIMEOUT.toMillis(), POLL_INTERVAL_MS, () -> {
            try {
                T result = call.get();
                lastResult.set(result);
                lastOutcome.set(result);
                return condition.test(result);
            } catch (RegistryException e) {
                lastOutcome.set(e.getMessage());
                return false;
            }
        });
        if (found) {
            return Objects.requireNonNull(lastResult.get());
        }
        throw new IOException(
                "waited " + TIMEOUT.toSeconds() + " s for " + description + "; the last answer: " + lastOutcome);
    }

    static <T> T retry(String description, Supplier<T> call) throws IOException, InterruptedException {
        return pollUntil(description, call, ignored -> true);
    }
}
