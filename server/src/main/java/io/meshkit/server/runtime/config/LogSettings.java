package io.meshkit.server.runtime.config;

import static io.meshkit.server.runtime.config.Setting.choice;
import static io.meshkit.server.runtime.config.Setting.number;
import static io.meshkit.server.runtime.config.Setting.path;

import java.util.List;

/** Declares the {@code log.*} settings of the server's log file (not the Raft log), and reads their values. */
final class LogSettings {
    private static final int KIB = 1024;
    private static final int MIB = 1024 * KIB;

    private LogSettings() {}

    static final List<Setting> ALL = List.of(
            choice(
                            "log.level",
                            "info",
                            List.of("error", "warn", "info", "debug", "trace"),
                            "Minimum level that is" + " logged.")
                    .reloadable(),
            path("log.directory", "log", "Directory of the log file server.jsonl."),
            number(
                    "log.file-bytes-max",
                    "bytes",
                    64 * MIB,
                    MIB,
                    1024 * MIB,
                    "Size at which a log file is rolled; also applies to console output that is appended to a file in"
                            + " log.directory."),
            number("log.files-max", "files", 8, 1, 20, "Rolled files to keep."));

    static ServerConfig.Log of(ResolvedSettings values) {
        return new ServerConfig.Log(
                values.text("log.level"), values.path("log.directory"), values.number("log.file-bytes-max"), (int)
                        values.number("log.files-max"));
    }
}
