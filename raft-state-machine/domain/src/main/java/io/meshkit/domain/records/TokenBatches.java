package io.meshkit.domain.records;

import io.meshkit.api.ErrorCode;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.rows.IndexScans;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.ErrorDetail;
import org.jspecify.annotations.Nullable;

/**
 * Limits the size of a token batch, the set of tokens issued with the same batch id, so that one command can revoke all
 * of them. Used for both bearer tokens and join tokens.
 */
public final class TokenBatches {
    private TokenBatches() {}

    /**
     * Returns an error if the batch is full, otherwise null.
     *
     * @param batchId the batch id; empty if there is none
     * @param prefix the key prefix of the batch's index rows
     * @param noun what the batch contains, in the plural, for the error message
     */
    public static @Nullable ErrorDetail checkNotFull(
            CommandContext context, String batchId, byte[] prefix, int maxTokens, String noun) {
        return batchId.isEmpty() || IndexScans.count(context.view(), prefix) < maxTokens
                ? null
                : Errors.ofField(
                        ErrorCode.LIMIT_EXCEEDED,
                        "batchId",
                        "batch " + batchId + " has reached the limit of " + maxTokens + " " + noun,
                        "Use a new batch id.");
    }
}
