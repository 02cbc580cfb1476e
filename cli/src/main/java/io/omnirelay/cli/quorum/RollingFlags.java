package io.omnirelay.cli.quorum;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.omnirelay.transport.json.WellKnownReader;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The picocli options of {@code quorum restart} and {@code quorum upgrade}, which restart one member at a time. */
final class RollingFlags {
    @Option(
            names = "--exec",
            paramLabel = "COMMAND",
            description = "For members on their own hosts: the sh command that restarts each. It gets the member's"
                    + " host in $$OMNIRELAY_HOST and its id in $$OMNIRELAY_NODE.")
    @Nullable
    String exec;

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            description = "How long a member may take until it serves again. Default: ${DEFAULT-VALUE}.")
    int waitSeconds = 120;

    @Option(
            names = "--since",
            paramLabel = "TIME",
            description = "Skip members that have started since this time. Resumes an interrupted run, which printed"
                    + " the time.")
    @Nullable
    String since;

    Duration timeout() {
        return Duration.ofSeconds(waitSeconds);
    }

    /**
     * Returns {@code --since}, or else {@code now}.
     *
     * @throws RegistryException INVALID_REQUEST for an invalid time
     */
    Instant runStartTime(Instant now) {
        try {
            return since == null ? now : Instant.parse(WellKnownReader.withStandardOffset(since));
        } catch (DateTimeParseException e) {
            throw RegistryException.of(
                    ErrorCode.INVALID_REQUEST,
                    "--since: '" + since + "' is not a valid time",
                    "Specify a time such as 2026-12-18T20:15:30Z.",
                    e);
        }
    }
}
