package io.omnirelay.agent.supervise;

import io.meshkit.v1.ProbeResult;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Debounces the failure reason that is stored in the registry while a service's health check fails. A check's message
 * has the form {@code cause: output}. A new cause or message is written only after it has stayed the same for
 * {@link #DEBOUNCE_PERIOD}, so a check that prints the time does not cause a write on every run. Not thread-safe.
 */
final class FailureFilter {
    /**
     * How long a message must be stable before it is stored. The first failure is delayed by as much, so that nothing
     * is stored for a service that starts quickly.
     */
    static final Duration DEBOUNCE_PERIOD = Duration.ofSeconds(3);

    private final long downSinceNanos;
    private final Streak causeStreak = new Streak(CheckMessages::cause);
    private final Streak messageStreak = new Streak(ProbeResult::getMessage);
    private @Nullable ProbeResult storedFailure;

    /** @param downSinceNanos the {@link System#nanoTime} at which the check began to fail */
    FailureFilter(long downSinceNanos) {
        this.downSinceNanos = downSinceNanos;
    }

    /** Returns true if the latest failure should be written. The same result may be passed repeatedly. */
    boolean isDue(ProbeResult failure, long nowNanos) {
        causeStreak.add(failure, nowNanos);
        messageStreak.add(failure, nowNanos);
        ProbeResult lastStored = storedFailure;
        return lastStored == null
                ? nowNanos - downSinceNanos >= DEBOUNCE_PERIOD.toNanos()
                : causeStreak.shouldReplace(lastStored, nowNanos) || messageStreak.shouldReplace(lastStored, nowNanos);
    }

    void markStored(ProbeResult failure) {
        storedFailure = failure;
    }

    /** Tracks the consecutive runs of one check whose messages have the same key, such as the cause. */
    private static final class Streak {
        private final Function<ProbeResult, String> keyExtractor;
        private ProbeResult firstResult = ProbeResult.getDefaultInstance();
        private long firstNanos;
        private boolean hasRepeated;

        Streak(Function<ProbeResult, String> keyExtractor) {
            this.keyExtractor = keyExtractor;
        }

        void add(ProbeResult failure, long nowNanos) {
            if (!includes(failure)) {
                firstResult = failure;
                firstNanos = nowNanos;
            }
            // getRuns() counts the check's runs, so a different count means a new run and not the same result again.
            hasRepeated = failure.getRuns() != firstResult.getRuns();
        }

        boolean shouldReplace(ProbeResult lastStored, long nowNanos) {
            return hasRepeated && nowNanos - firstNanos >= DEBOUNCE_PERIOD.toNanos() && !includes(lastStored);
        }

        private boolean includes(ProbeResult result) {
            return result.getProbe().equals(firstResult.getProbe())
                    && keyExtractor.apply(result).equals(keyExtractor.apply(firstResult));
        }
    }
}
