package io.meshkit.server.runtime.config;

import static io.meshkit.server.runtime.config.Section.MIB;

import java.nio.file.Path;
import java.util.List;

/** Declares the {@code log.*} settings of the server's log file (not the Raft log), and reads their values. */
public final class LogSettings {

    static final Section ALL = new Section();

    public static final Setting<String> LEVEL = ALL.choice(
                    "log.level", "info", List.of("error", "warn", "info", "debug", "trace"))
            .means("Minimum level that is logged.")
            .reloadable();
    public static final Setting<Path> DIRECTORY =
            ALL.path("log.directory", "log").means("Directory of the log file server.jsonl.");
    public static final Setting<Long> FILE_BYTES_MAX = ALL.number(
                    "log.file-bytes-max", "bytes", 64 * MIB, MIB, 1024 * MIB)
            .means("Size at which a log file is rolled; also applies to console output that is appended to a file in"
                    + " log.directory.");
    public static final Setting<Integer> FILES_MAX =
            ALL.integer("log.files-max", "files", 8, 1, 20).means("Rolled files to keep.");

    private LogSettings() {}

    static ServerConfig.Log of(ResolvedSettings values) {
        return new ServerConfig.Log(
                values.get(LEVEL), values.get(DIRECTORY), values.get(FILE_BYTES_MAX), values.get(FILES_MAX));
    }
}
