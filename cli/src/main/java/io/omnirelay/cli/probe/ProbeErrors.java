package io.omnirelay.cli.probe;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import java.nio.file.Path;

/** The errors of {@code omnirelay probe}. */
final class ProbeErrors {
    private ProbeErrors() {}

    static RegistryException cannotListen(String address, Exception e) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "cannot listen on " + address + ": " + e.getMessage(),
                "Set --listen to HOST:PORT, with an address of this machine and a free port.");
    }

    static RegistryException noProbes(Path configFile) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                configFile + " has no probes",
                "Add at least one probe. For an example, see docs/operations/probes.md");
    }

    static RegistryException directoryInUse(Path directory) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "another probe agent is using the directory " + directory,
                "Stop that agent, or specify another directory with --data.");
    }

    static RegistryException noResults(Path data) {
        return RegistryException.of(
                ErrorCode.NOT_FOUND,
                data + " contains no probe results",
                "Specify the same --data directory as for omnirelay probe run.");
    }

    static RegistryException invalidDay(String day) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "--day: " + day + " is not a valid date",
                "Specify a date such as 2026-12-24.");
    }
}
