package io.meshkit.probes;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;

/** Creates the errors for invalid and unknown probes. */
final class ProbeErrors {
    private ProbeErrors() {}

    static RegistryException invalidSpec(String name, IllegalArgumentException problem) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "probe '" + name + "': " + problem.getMessage(),
                "For the probe kinds and their fields, see docs/operations/probes.md");
    }

    static RegistryException notFound(String source, String name) {
        return RegistryException.of(
                ErrorCode.NOT_FOUND,
                source + " has no probe " + name,
                "To list the probes, run: omnirelay mesh probes list");
    }
}
