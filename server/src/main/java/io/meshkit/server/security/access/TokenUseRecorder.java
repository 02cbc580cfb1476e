package io.meshkit.server.security.access;

import io.meshkit.api.RegistryException;
import io.meshkit.api.RequestIds;
import io.meshkit.domain.Commands;
import io.meshkit.raft.Replica;
import io.meshkit.v1.CommandOutcome;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the last-use times of access tokens to the registry, so that operators can find unused tokens. A background
 * thread periodically submits the uses that {@link TokenUses} has collected as Raft commands. Failures are retried in
 * the next round, which is safe because recording a use is idempotent.
 */
public final class TokenUseRecorder implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TokenUseRecorder.class);
    private static final String PRINCIPAL = "meshkit:tokens";
    private static final long INTERVAL_MS = 10_000;

    private final TokenUses uses;
    private final Replica replica;
    private final DenialRecorder.CommandSubmitter submitter;
    private final FlushThread thread;

    TokenUseRecorder(TokenUses uses, Replica replica, DenialRecorder.CommandSubmitter submitter) {
        this.uses = uses;
        this.replica = replica;
        this.submitter = submitter;
        this.thread = new FlushThread("token-uses", () -> INTERVAL_MS, this::flush, () -> {});
    }

    /** @param submitter sends commands to the leader */
    public static TokenUseRecorder start(TokenUses uses, Replica replica, DenialRecorder.CommandSubmitter submitter) {
        TokenUseRecorder recorder = new TokenUseRecorder(uses, replica, submitter);
        recorder.thread.start();
        return recorder;
    }

    /** Submits the uses that are due. Called only on the flush thread, or by a test. */
    void flush(long deadlineMs) {
        try {
            for (TokenUses.Batch batch : replica.read(uses::dueBatches)) {
                CommandOutcome outcome = submitter.submit(
                        Commands.withRequestId(
                                Commands.wrapAsSystem(batch.request(), PRINCIPAL), RequestIds.next("tokens")),
                        deadlineMs);
                if (outcome.hasRejection()) {
                    LOG.warn(
                            "Failed to record the usage of {} tokens: {}. The tokens still work, but"
                                    + " their last-use times may be out of date. No action is needed unless"
                                    + " this repeats",
                            batch.uses().size(),
                            outcome.getRejection().getMessage());
                }
                uses.markRecorded(batch);
            }
        } catch (RegistryException e) {
            LOG.debug("Failed to record token usage; will retry: {}", e.getMessage());
        } catch (RuntimeException e) {
            LOG.error(
                    "Failed to record token usage; will retry. Tokens still work, but their last-use"
                            + " times may be out of date. If this repeats, report it as a bug",
                    e);
        }
    }

    @Override
    public void close() throws InterruptedException {
        thread.close();
    }
}
