package io.meshkit.server;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.raft.StartupException;
import io.meshkit.server.config.ConfigException;
import io.meshkit.v1.ErrorDetail;
import io.omnirelay.internal.files.FileErrors;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Creates the errors of the server's command line and of the recovery tool. */
final class ServerErrors {
    private static final String OTHER_SOURCE_HINT = "Recover from another member's data directory, or from a backup.";

    private ServerErrors() {}

    // Command line and startup

    static ConfigException missingValue(String flag) {
        return new ConfigException(List.of(flag + " needs a value"));
    }

    static ConfigException unknownFlag(String flag) {
        return new ConfigException(List.of("unknown flag " + flag));
    }

    static ConfigException missingConfig() {
        return new ConfigException(List.of("--config FILE is required"));
    }

    static ConfigException unknownFormat(String format) {
        return new ConfigException(List.of("--format must be text or json, but is '" + format + "'"));
    }

    static StartupException logDirectoryNotWritable(Path directory, IOException cause) {
        return new StartupException(
                "log.directory: " + directory + " cannot be written: " + FileErrors.describe(cause),
                "Give this process write access to the directory, or set log.directory to another one.",
                cause);
    }

    // Disaster recovery

    static StartupException sourceInUse(Path source) {
        return new StartupException(
                "the data directory " + source + " is in use by a running node",
                "Stop that node, then repeat the command.");
    }

    static StartupException sourceEmpty(String source) {
        return new StartupException(source + " holds no data", OTHER_SOURCE_HINT);
    }

    static StartupException sourceIncomplete(String source) {
        return new StartupException(
                "the quorum was lost during a restore, so the records in " + source + " are incomplete",
                "Recover from a backup.");
    }

    static ErrorDetail sourceUnusable(StartupException e) {
        return RegistryException.detail(
                        ErrorCode.PRECONDITION_FAILED,
                        e.reason(),
                        e.hint().equals(StartupException.LOST_DATA_HINT) ? OTHER_SOURCE_HINT : e.hint())
                .build();
    }

    static ErrorDetail recoveryFailed(Exception cause) {
        return RegistryException.detail(
                        ErrorCode.PRECONDITION_FAILED,
                        "the recovery failed: " + cause,
                        "Check the source and the free disk space, or recover from another source.")
                .build();
    }
}
