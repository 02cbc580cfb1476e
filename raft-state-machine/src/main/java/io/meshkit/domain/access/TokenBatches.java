package io.meshkit.domain.access;

import io.meshkit.api.ErrorCode;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.rows.Rows;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.ErrorDetail;
import org.jspecify.annotations.Nullable;

/** Limits a batch of tokens to the number that one command can revoke. */
public final class TokenBatches {
    private TokenBatches() {}

    /**
     * Why the batch cannot take another token, or null.
     *
     * @param batch  empty if there is none
     * @param prefix of the batch's index rows
     * @param noun   the plural of what the batch contains
     */
    public static @Nullable ErrorDetail refusal(
            CommandContext context, String batch, byte[] prefix, int max, String noun) {
        return batch.isEmpty() || Rows.count(context.view(), prefix) < max
                ? null
                : Errors.ofField(
                        ErrorCode.LIMIT_EXCEEDED,
                        "batchId",
                        "batch " + batch + " has " + max + " " + noun + " already",
                        "begin another batch");
    }
}
