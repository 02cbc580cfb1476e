package io.omnirelay.cli.output;

import io.meshkit.api.ErrorCode;
import io.meshkit.v1.ErrorDetail;

/**
 * Builds human-readable advice for a registry error, such as whether a retry can help and whether the mutation may have
 * been applied.
 */
public final class Remediation {
    private Remediation() {}

    /**
     * Returns the error's hint, its current revision and its retry delay, or an empty string. Only an error without a
     * hint gets advice based on its code, because reads, waits and mutations share codes but need different advice.
     */
    public static String text(ErrorDetail detail) {
        StringBuilder text = new StringBuilder(detail.getHint());
        ErrorCode code = ErrorCode.ofName(detail.getCode());
        if (text.isEmpty() && detail.getApplied() == ErrorDetail.Applied.APPLIED_UNKNOWN) {
            appendSentence(
                    text,
                    "The change may have been applied. Retry with the same request id, or read the record to check.");
        } else if (text.isEmpty() && code.retryable()) {
            appendSentence(text, "Nothing was changed, so it is safe to retry.");
        }
        if (code == ErrorCode.REVISION_MISMATCH && detail.getCurrentRevision() > 0) {
            appendSentence(text, "The current revision is " + detail.getCurrentRevision() + ".");
        }
        if (detail.hasRetryDelay()) {
            double seconds =
                    detail.getRetryDelay().getSeconds() + detail.getRetryDelay().getNanos() / 1e9;
            appendSentence(text, "Try again in " + seconds + " s.");
        }
        return text.toString();
    }

    private static void appendSentence(StringBuilder text, String sentence) {
        if (text.length() > 0) {
            text.append(".!?".indexOf(text.charAt(text.length() - 1)) < 0 ? ". " : " ");
        }
        text.append(sentence);
    }
}
