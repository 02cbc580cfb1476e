package io.meshkit.server.admission;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.api.internal.Quantities;
import java.util.concurrent.ThreadLocalRandom;

/** Creates the errors of admission control. */
final class AdmissionErrors {
    private static final String BACK_OFF_HINT = "Retry after the suggested delay, with fewer concurrent calls.";

    private AdmissionErrors() {}

    // Calls that are not admitted

    static RegistryException tooManyCalls(String identity, int callsMax) {
        return overloaded(
                identity + " has reached its limit of " + callsMax + " calls in flight",
                "Retry with fewer concurrent calls, or raise admission.identity-calls-max.",
                withJitter(Resource.CALLS.retryMs));
    }

    static RegistryException rateExceeded(String identity, long callsPerSecond, long retryMs) {
        return overloaded(
                identity + " has exceeded its limit of " + callsPerSecond + " calls per second",
                "Retry at a lower rate, or raise admission.identity-ops-per-second.",
                retryMs);
    }

    static RegistryException cpuSaturated(long retryMs) {
        return overloaded("too many calls are waiting for the CPU of this node", BACK_OFF_HINT, withJitter(retryMs));
    }

    static RegistryException queueTooLong(String callKind, long retryMs) {
        return overloaded("too many " + callKind + " are waiting on this node", BACK_OFF_HINT, withJitter(retryMs));
    }

    static RegistryException exhausted(Resource resource, String identity, long percent) {
        return overloaded(
                "this node has reached its limit of " + resource.description + ", and " + identity + " holds " + percent
                        + "% of that",
                "Retry after the suggested delay. " + resource.hint,
                withJitter(resource.retryMs));
    }

    // Calls in progress

    static RegistryException responseTooLarge(long bytesMax, String hint) {
        return RegistryException.of(
                ErrorCode.LIMIT_EXCEEDED,
                "the response would exceed " + Quantities.formatMiB(bytesMax),
                hint + " Alternatively, raise admission.unsent-bytes-max.");
    }

    /**
     * Converts the error for a mutation that has been applied, because OVERLOADED would tell the client that it was
     * not.
     */
    static RegistryException responseDropped(RegistryException overloaded) {
        return new RegistryException(RegistryException.detail(
                        ErrorCode.DEADLINE_EXCEEDED,
                        "the response was dropped, because "
                                + overloaded.detail().getMessage(),
                        "The mutation may have been applied. Retry with the same request id to get the outcome.")
                .setRetryDelay(overloaded.detail().getRetryDelay())
                .build());
    }

    static RegistryException readTimedOut(long bytes) {
        return RegistryException.of(
                ErrorCode.DEADLINE_EXCEEDED,
                "the read timed out after scanning " + Quantities.formatMiB(bytes) + " of records",
                "Use a narrower filter, such as a namespace or a role, or increase the timeout.");
    }

    static RegistryException streamStalled() {
        return RegistryException.of(
                ErrorCode.OVERLOADED,
                "the stream was closed to free memory, because the client has stopped reading it",
                "Resume the stream, and read its messages as they arrive.");
    }

    private static RegistryException overloaded(String message, String hint, long retryMs) {
        return new RegistryException(RegistryException.detail(ErrorCode.OVERLOADED, message, hint)
                .setRetryDelay(RegistryException.millis(retryMs))
                .build());
    }

    /** Returns a random delay of up to twice the given one, so that callers do not retry together. */
    private static long withJitter(long retryMs) {
        return retryMs + ThreadLocalRandom.current().nextLong(retryMs + 1);
    }
}
