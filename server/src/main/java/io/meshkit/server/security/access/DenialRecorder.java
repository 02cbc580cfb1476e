package io.meshkit.server.security.access;

import com.codahale.metrics.Counter;
import io.meshkit.api.RegistryException;
import io.meshkit.api.RequestIds;
import io.meshkit.domain.Commands;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.DeniedAttempt;
import io.meshkit.v1.RecordDenialsRequest;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the calls that this node has denied to the audit history. A background thread drains the buffer of denials and
 * submits at most one Raft command per interval.
 *
 * <p>A command whose outcome is unknown is resent with the same request id, so that nothing is recorded twice.
 */
public final class DenialRecorder implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DenialRecorder.class);
    private static final String PRINCIPAL = "meshkit:denials";

    private final DenialBuffer buffer;
    private final CommandSubmitter submitter;
    private final BooleanSupplier accessInitialized;
    private final Supplier<Limits> limits;
    private final Counter unrecordedCounter;
    private final FlushThread thread;
    private @Nullable Command pendingCommand;

    /** Sends commands to the leader. */
    @FunctionalInterface
    public interface CommandSubmitter {
        /**
         * Submits the command and returns its outcome.
         *
         * @throws RegistryException if the outcome is unknown
         */
        CommandOutcome submit(Command command, long deadlineMs);
    }

    /**
     * The limits on recording.
     *
     * @param flushIntervalMs the time between two commands; 0 disables recording
     * @param rowsPerFlushMax the maximum number of rows in one command, 2–64; a row counts denials of the same kind
     */
    public record Limits(long flushIntervalMs, int rowsPerFlushMax) {}

    /**
     * @param accessInitialized whether the registry has its first access records, before which nothing may be written
     * @param unrecordedCounter counts attempts that are missing from the history, or recorded without an actor
     */
    public DenialRecorder(
            DenialBuffer buffer,
            CommandSubmitter submitter,
            BooleanSupplier accessInitialized,
            Supplier<Limits> limits,
            Counter unrecordedCounter) {
        this.buffer = buffer;
        this.submitter = submitter;
        this.accessInitialized = accessInitialized;
        this.limits = limits;
        this.unrecordedCounter = unrecordedCounter;
        this.thread = new FlushThread("denials", () -> limits.get().flushIntervalMs(), this::flush, this::dropPending);
    }

    public DenialRecorder start() {
        thread.start();
        return this;
    }

    private void dropPending() {
        if (pendingCommand != null) {
            countUnrecorded(pendingCommand.getRecordDenials(), "the node is shutting down");
        }
    }

    /** Sends at most one command. Called only on the flush thread, or by a test. */
    void flush(long deadlineMs) {
        Limits currentLimits = limits.get();
        if (!accessInitialized.getAsBoolean() || currentLimits.flushIntervalMs() == 0) {
            return;
        }
        if (pendingCommand == null) {
            List<DeniedAttempt> attempts = buffer.take(currentLimits.rowsPerFlushMax());
            if (attempts.isEmpty()) {
                return;
            }
            pendingCommand = Commands.withRequestId(
                    Commands.wrapAsSystem(
                            RecordDenialsRequest.newBuilder()
                                    .addAllAttempts(attempts)
                                    .build(),
                            PRINCIPAL),
                    RequestIds.next("denials"));
        }
        try {
            CommandOutcome outcome = submitter.submit(pendingCommand, deadlineMs);
            if (outcome.hasRejection()) {
                countUnrecorded(
                        pendingCommand.getRecordDenials(),
                        outcome.getRejection().getMessage());
            }
            pendingCommand = null;
        } catch (RegistryException e) {
            LOG.debug("Failed to record denied attempts; will retry: {}", e.getMessage());
        } catch (RuntimeException e) {
            LOG.error(
                    "Failed to record denied attempts in the audit history; will retry. Access control is"
                            + " still enforced. If this repeats, report it as a bug",
                    e);
        }
    }

    private void countUnrecorded(RecordDenialsRequest request, String reason) {
        long attemptCount = request.getAttemptsList().stream()
                .mapToLong(DeniedAttempt::getCount)
                .sum();
        unrecordedCounter.inc(attemptCount);
        LOG.warn(
                "Failed to record {} denied attempts in the audit history: {}. The calls were denied, but"
                        + " the history will not show them. No action is needed unless this repeats",
                attemptCount,
                reason);
    }

    @Override
    public void close() throws InterruptedException {
        thread.close();
    }
}
