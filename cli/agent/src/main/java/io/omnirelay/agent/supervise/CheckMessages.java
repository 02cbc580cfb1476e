package io.omnirelay.agent.supervise;

import io.meshkit.v1.ProbeResult;

/**
 * Writes and reads the message of a check's result, which has the form {@code cause: output}. A {@link ProbeResult} has
 * no separate field for the cause.
 */
public final class CheckMessages {
    private static final String SEPARATOR = ": ";
    private static final int TOO_MANY_REQUESTS = 429;

    private CheckMessages() {}

    static String of(String cause, String output) {
        return output.isEmpty() ? cause : cause + SEPARATOR + output;
    }

    static String httpStatus(int status) {
        return "status " + status;
    }

    static String cause(ProbeResult result) {
        return result.getMessage().split(SEPARATOR, 2)[0];
    }

    /** Returns true if an HTTP check received the status 429. */
    public static boolean isRateLimited(ProbeResult result) {
        return result.getMessage().startsWith(httpStatus(TOO_MANY_REQUESTS));
    }
}
