package io.meshkit.client.internal.supervision;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.api.internal.FutureFailures;
import io.meshkit.client.TaskStatus;

/** Converts exceptions to the problems that a task's status shows, and describes them for the log. */
public final class Problems {
    private Problems() {}

    /** Returns the registry's error from a failed call or future, or wraps a local failure. */
    public static RegistryException of(Throwable failure) {
        Throwable cause = FutureFailures.unwrap(failure);
        return cause instanceof RegistryException error
                ? error
                : RegistryException.of(
                        ErrorCode.INTERNAL,
                        "the call failed: " + TaskErrors.describe(cause),
                        "See the stack trace of the cause. If it does not involve the application's code, report it as"
                                + " a bug.",
                        cause);
    }

    /** Returns a key that problems of the same kind share. An outage has several error codes, but is one problem. */
    static String kindOf(RegistryException problem) {
        Throwable cause = problem.getCause();
        if (problem.code().retryable()) {
            return "unavailable";
        }
        return cause == null || cause instanceof RegistryException
                ? problem.code().name()
                : cause.getClass().getName();
    }

    /** Returns what a task's failure means for the application until a retry succeeds. */
    static String consequence(TaskStatus.Kind kind) {
        return switch (kind) {
            case REGISTRATION -> "this instance may be missing from discovery, or listed with old values";
            case LEASE -> "the lease may expire";
            case CANDIDACY, LEADER_LOOP -> "this process may be unable to act as the leader";
            case LOCK -> "this process may be unable to acquire or keep the lock";
            case SHARD_OWNER -> "some of this worker's shards may be unserved";
            case SHARD_ROUTER -> "its routes may be stale";
            case WATCH, EVENT_DISPATCHER -> "its events are delayed";
            case INFORMER, SERVICE_CACHE, LIVE_CONFIG -> "its data may be stale";
            case CONFIG_REPORTER -> "the output of omnirelay mesh config status may be out of date for this instance";
            case CREDENTIAL_MONITOR -> "the credential may expire without renewal or warning";
            case CERTIFICATE_KEEPER -> "the current certificate stays in use, and may expire";
        };
    }

    static String nextStep(RegistryException problem) {
        String hint = problem.detail().getHint();
        if (!hint.isEmpty()) {
            return hint;
        }
        return switch (problem.code()) {
            case UNAUTHENTICATED -> "Renew or replace the credential.";
            case FORBIDDEN -> "Grant the access with omnirelay mesh access grant NAME --as KIND --context-out DIR.";
            default -> "Check the quorum with omnirelay doctor.";
        };
    }
}
