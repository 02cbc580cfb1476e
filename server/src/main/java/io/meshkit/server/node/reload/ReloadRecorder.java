package io.meshkit.server.node.reload;

import io.meshkit.api.RegistryException;
import io.meshkit.api.RequestIds;
import io.meshkit.domain.Commands;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.server.security.access.DenialRecorder;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.NoteReloadRequest;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes an entry to the replicated audit history whenever a configuration reload changes this node's settings. It
 * submits the entry asynchronously, and only logs a warning if that fails. Thread-safe.
 */
record ReloadRecorder(String node, DenialRecorder.CommandSubmitter commandSubmitter, Executor executor) {
    private static final Logger LOG = LoggerFactory.getLogger(ReloadRecorder.class);
    private static final String PRINCIPAL = "meshkit:settings";

    /** Enough attempts to outlast a leader election. */
    private static final int ATTEMPTS_MAX = 3;

    private static final long ATTEMPT_TIMEOUT_MS = 10_000;

    /** Records the reload if it changed any setting. Does not block. */
    void record(Reload reload) {
        if (!reload.changes().isEmpty()) {
            String description =
                    truncate(node + ", " + reload.trigger() + ": " + Reloader.formatDifferences(reload.changes()));
            executor.execute(() -> submit(description));
        }
    }

    private void submit(String description) {
        // All attempts share one request id, so the entry is recorded once.
        Command command = Commands.withRequestId(
                Commands.wrapAsSystem(
                        NoteReloadRequest.newBuilder()
                                .setOptions(MutationOptions.newBuilder().setReason(description))
                                .build(),
                        PRINCIPAL),
                RequestIds.next("reload"));
        String failureReason = "";
        for (int i = 0; i < ATTEMPTS_MAX; i++) {
            try {
                CommandOutcome outcome = commandSubmitter.submit(command, ATTEMPT_TIMEOUT_MS);
                if (!outcome.hasRejection()) {
                    return;
                }
                failureReason = outcome.getRejection().getMessage();
                break;
            } catch (RegistryException e) {
                failureReason = e.getMessage();
            }
        }
        LOG.warn(
                "Failed to record the settings reload in the audit history: {}. Only the audit entry may"
                        + " be missing; the reload itself is not affected, and need not be repeated",
                failureReason);
    }

    private static String truncate(String text) {
        String truncated = text;
        while (truncated.getBytes(StandardCharsets.UTF_8).length > DomainLimits.REASON_BYTES_MAX) {
            truncated = truncated.substring(0, truncated.length() * 9 / 10) + "…";
        }
        return truncated;
    }
}
