package io.meshkit.server.compat;

import static io.meshkit.server.rpc.validation.RequestErrors.invalid;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;

/** Creates the errors of the legacy control API. */
final class CompatErrors {
    private CompatErrors() {}

    static RegistryException tooManyItems(int max, String hint) {
        return RegistryException.of(
                ErrorCode.LIMIT_EXCEEDED, "the response would have more than " + max + " elements", hint);
    }

    static RegistryException unknownStatus(String text) {
        return invalid(
                "status",
                "unknown status: " + (text.length() > 64 ? text.substring(0, 64) + "…" : text),
                "Use active, draining, paused or disabled.");
    }
}
