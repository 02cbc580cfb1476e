package io.omnirelay.cli.common;

import com.google.protobuf.util.Durations;
import io.meshkit.api.RegistryException;
import io.omnirelay.cli.output.Names;
import io.omnirelay.cli.output.Progress;
import io.omnirelay.cli.output.Streams;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Polls the registry until a condition holds, for commands that wait for an operation, and shows a progress line.
 *
 * <p>It keeps polling after retryable errors, such as during a leader election. It gives up after the timeout or, if
 * there is none, when the progress text has not changed for five minutes. Not thread-safe, except for {@link #stop}.
 */
public final class Poller {
    /** How long to wait for progress if no timeout is set, so that a script cannot wait forever. */
    private static final Duration STALL_TIMEOUT = Duration.ofMinutes(5);

    private static final long POLL_INTERVAL_MS = 250;

    /**
     * Describes an unmet condition.
     *
     * @param progressText the text of the progress line
     * @param errorText the text of the error on timeout
     */
    public record UnmetCondition(String progressText, String errorText) {}

    private final CountDownLatch stopped = new CountDownLatch(1);
    private final Streams streams;
    private final Progress progress;
    private final @Nullable Duration timeout;
    private String resumeOption = "";

    public Poller(Streams streams, @Nullable Duration timeout) {
        this.streams = streams;
        this.progress = new Progress(streams);
        this.timeout = timeout;
    }

    /** Sets the option that a timeout's hint names, for a command that would start over if it were merely repeated. */
    public void resumeWith(String option) {
        resumeOption = option;
    }

    /** Stops the wait. May be called from any thread. */
    public void stop() {
        stopped.countDown();
        // Erase the progress line, so that the caller can print why it stopped the wait.
        progress.clear();
    }

    /** Prints a note without mixing it into the progress line. */
    public void note(String text) {
        progress.clear();
        streams.note(text);
    }

    public boolean isStopped() {
        return stopped.getCount() == 0;
    }

    /**
     * Waits until the condition is met.
     *
     * @param condition queries the registry, and returns empty once the condition is met
     * @return false if the wait was stopped first
     * @throws RegistryException PRECONDITION_FAILED on timeout, or a non-retryable error of the query
     */
    public boolean await(Supplier<Optional<UnmetCondition>> condition) {
        long startNanos = System.nanoTime();
        long changedNanos = startNanos;
        String lastProgressText = "";
        try {
            while (!isStopped()) {
                Optional<UnmetCondition> unmetCondition = evaluate(condition);
                if (unmetCondition.isEmpty()) {
                    return true;
                }
                if (isStopped()) {
                    return false;
                }
                progress.show(unmetCondition.get().progressText());
                long now = System.nanoTime();
                if (!unmetCondition.get().progressText().equals(lastProgressText)) {
                    lastProgressText = unmetCondition.get().progressText();
                    changedNanos = now;
                }
                long waited = now - (timeout == null ? changedNanos : startNanos);
                if (waited >= (timeout == null ? STALL_TIMEOUT : timeout).toNanos()) {
                    throw timeout == null
                            ? stoppedWaiting(
                                    "nothing has changed for ",
                                    unmetCondition.get(),
                                    Duration.ofNanos(waited),
                                    resumeOption)
                            : stoppedWaiting(
                                    "not done after ", unmetCondition.get(), Duration.ofNanos(waited), resumeOption);
                }
                var unused = stopped.await(POLL_INTERVAL_MS, TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            progress.clear();
        }
        return false;
    }

    private static Optional<UnmetCondition> evaluate(Supplier<Optional<UnmetCondition>> condition) {
        try {
            return condition.get();
        } catch (RegistryException e) {
            if (!e.code().retryable()) {
                throw e;
            }
            String message = "no answer, trying again: " + e.detail().getMessage();
            return Optional.of(new UnmetCondition(message, message));
        }
    }

    private static RegistryException stoppedWaiting(
            String prefix, UnmetCondition condition, Duration waited, String resumeOption) {
        return RegistryException.precondition(
                prefix + Names.format(Durations.fromMillis(waited.toMillis())) + ": " + condition.errorText(),
                "This command has stopped, but the steps that it has started continue. To wait again, repeat the"
                        + " command"
                        + (resumeOption.isEmpty() ? "," : " with " + resumeOption + ", and")
                        + " with a longer --timeout if needed.");
    }
}
