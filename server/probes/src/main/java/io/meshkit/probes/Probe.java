package io.meshkit.probes;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A health check that the {@link ProbeScheduler} runs periodically. A run may block, and is interrupted at its timeout.
 * Runs never overlap, and an exception counts as a failure.
 */
@FunctionalInterface
public interface Probe {
    Outcome run() throws Exception;

    /** Returns the current run's output, for the message of a timeout. Called on another thread; must not block. */
    default String outputSoFar() {
        return "";
    }

    /**
     * The result of one run.
     *
     * @param latency the latency to report, or null for the duration of the run
     */
    record Outcome(boolean ok, String message, @Nullable Duration latency) {
        public static Outcome of(boolean ok, String message) {
            return new Outcome(ok, message, null);
        }

        static Outcome failure(String message) {
            return of(false, message);
        }
    }
}
