package io.meshkit.client.internal.supervision;

import io.meshkit.api.RegistryException;
import io.meshkit.client.TaskStatus;
import java.util.Locale;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/** Converts exceptions to the problems that a task's status shows, and describes them for the log. */
public final class Problems {
    private Problems() {}

    /** Returns the registry's error from a failed call or future, or wraps a local failure. */
    public static RegistryException of(Throwable failure) {
        boolean isWrapper = failure instanceof CompletionException || failure instanceof ExecutionException;
        Throwable cause = isWrapper && failure.getCause() != null ? failure.getCause() : failure;
        return cause instanceof RegistryException error ? error : TaskErrors.callFailed(cause);
    }

    /** Returns a name such as "leader loop billing". */
    public static String title(TaskStatus.Kind kind, String name) {
        return (kind.name().toLowerCase(Locale.ROOT).replace('_', ' ') + " " + name).strip();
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

    static String nextStep(RegistryException problem) {
        String hint = problem.detail().getHint();
        if (!hint.isEmpty()) {
            return hint;
        }
        return switch (problem.code()) {
            case UNAUTHENTICATED -> "Renew or replace the credential.";
            case FORBIDDEN -> "Grant the access with omnirelay mesh access grant.";
            default -> "Check the quorum with omnirelay doctor.";
        };
    }
}
