package io.meshkit.jepsen.client;

import io.meshkit.api.RegistryException;
import io.meshkit.jepsen.history.EventType;

/**
 * Classifies a failed call for the history of a fault test. As in Jepsen, FAIL means that the call certainly had no
 * effect, and INFO that its outcome is unknown.
 */
public final class Outcome {
    private Outcome() {}

    /** Returns FAIL for a read, or if the registry reported that nothing was applied, and otherwise INFO. */
    public static EventType classify(Throwable failure, boolean readOnly) {
        return readOnly ? EventType.FAIL : classifyWrite(failure);
    }

    /** Returns FAIL if the write was certainly not applied, and otherwise INFO. */
    public static EventType classifyWrite(Throwable failure) {
        if (failure instanceof RegistryException registryError) {
            return switch (registryError.detail().getApplied()) {
                case APPLIED_NO -> EventType.FAIL;
                case APPLIED_UNKNOWN, APPLIED_UNSPECIFIED, UNRECOGNIZED -> EventType.INFO;
            };
        }
        // Any other failure, including an interrupt or a bug in the test, has an unknown outcome.
        return EventType.INFO;
    }

    /** Returns the registry's error code, or otherwise the exception's class name. */
    public static String errorName(Throwable failure) {
        return failure instanceof RegistryException registryError
                ? registryError.detail().getCode()
                : failure.getClass().getSimpleName();
    }
}
