package io.meshkit.client.internal.supervision;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;

/** The errors that all kinds of background task share. */
public final class TaskErrors {
    private TaskErrors() {}

    /**
     * Returns the problem for an exception from the application's code.
     *
     * @param code describes that code, such as "the listener"
     */
    public static RegistryException thrownBy(String code, Throwable thrown) {
        if (thrown instanceof RegistryException error) {
            return RegistryException.of(
                    error.code(),
                    code + " threw an exception: " + error.detail().getMessage(),
                    error.detail().getHint(),
                    error);
        }
        return RegistryException.of(
                ErrorCode.INTERNAL,
                code + " threw " + describe(thrown),
                "Fix the application's code that threw the exception; the stack trace shows where.",
                thrown);
    }

    static String describe(Throwable thrown) {
        try {
            return thrown.toString();
        } catch (RuntimeException | Error e) {
            // An exception's getMessage() is the application's code too.
            return thrown.getClass().getName();
        }
    }
}
