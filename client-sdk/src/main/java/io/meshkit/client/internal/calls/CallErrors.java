package io.meshkit.client.internal.calls;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.internal.calls.Failures.Failure;
import io.meshkit.v1.ErrorDetail;

/** The errors of calls that originate in the client or the network, as opposed to those that a node returns. */
public final class CallErrors {
    public static final String CHECK_QUORUM = "Check the quorum with omnirelay quorum status.";

    static final String TIMEOUT_HINT = "Increase the timeout, or check the quorum with omnirelay quorum status.";

    private CallErrors() {}

    public static RegistryException invalidTlsFiles(Exception cause) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "cannot use the TLS files: " + (cause instanceof IllegalArgumentException ? cause.getMessage() : cause),
                "Check that ca, certificate and key are readable PEM files, and that the key is not encrypted.",
                cause);
    }

    static Failure connectTimeout(NodeChannel node) {
        ErrorDetail detail = RegistryException.detail(
                        ErrorCode.DEADLINE_EXCEEDED,
                        "timed out connecting to " + node.endpoint(),
                        "Check the endpoint, and that no firewall blocks it. " + TIMEOUT_HINT)
                .setApplied(ErrorDetail.Applied.APPLIED_NO)
                .build();
        return new Failure(detail, false, false);
    }

    static Failure closedBeforeStart() {
        ErrorDetail detail = RegistryException.detail(
                        ErrorCode.NO_QUORUM,
                        "the call was not sent, because the client was closed",
                        "Wait for pending calls before you close the client.")
                .build();
        return new Failure(detail, false, false);
    }

    /**
     * Adds how to find out whether a change was applied. Callers may not know the request id, which is often generated.
     *
     * @param last the last attempt's failure; a node that reports an unknown outcome gives its own advice
     */
    static ErrorDetail withUnknownOutcomeHint(ErrorDetail detail, Failure last, String requestId) {
        String advice;
        // A retry would only get the same oversized response again.
        if (requestId.isEmpty() || ErrorCode.ofName(detail.getCode()) == ErrorCode.LIMIT_EXCEEDED) {
            advice = "The change may have been applied. Check the current state before you retry.";
        } else if (last.fromNode()
                && last.code().retryable()
                && last.detail().getApplied() == ErrorDetail.Applied.APPLIED_UNKNOWN
                && !detail.getHint().isEmpty()) {
            advice = "The request id is " + requestId + ".";
        } else {
            advice =
                    "The change may have been applied. To apply it only once, retry with request id " + requestId + ".";
        }
        // The existing hint comes last, because it may end with a command.
        return detail.toBuilder()
                .setHint((advice + " " + detail.getHint()).strip())
                .build();
    }
}
