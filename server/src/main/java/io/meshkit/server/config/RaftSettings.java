package io.meshkit.server.config;

import static io.meshkit.server.config.Setting.number;
import static io.meshkit.server.config.Setting.toggle;

import io.meshkit.raft.RaftLimits;
import io.meshkit.raft.RaftTimeouts;
import io.meshkit.raft.SnapshotPolicy;
import java.time.Duration;
import java.util.List;

/** The settings of replication, as the replica's own types. */
final class RaftSettings {
    private static final int KIB = 1024;
    private static final int MIB = 1024 * KIB;

    private RaftSettings() {}

    static final List<Setting> ALL = List.of(
            number(
                            "raft.election-timeout-min-ms",
                            "ms",
                            1_000,
                            50,
                            60_000,
                            "A member that hears no leader for so long may start an election.")
                    .hazard("below about 500 ms, load or a pause of the JVM costs the leader its term"),
            number(
                    "raft.election-timeout-max-ms",
                    "ms",
                    2_000,
                    100,
                    120_000,
                    "Upper end of the random election timeout; a leader cut off for so long steps down."),
            number(
                    "raft.first-election-timeout-min-ms",
                    "ms",
                    300,
                    50,
                    60_000,
                    "The same after a start, until a leader is heard of."),
            number(
                    "raft.first-election-timeout-max-ms",
                    "ms",
                    600,
                    100,
                    120_000,
                    "Upper end of the first election timeout."),
            toggle(
                    "raft.early-election",
                    true,
                    "Stand for election at once, without the timeout, when the leader's process is gone and a majority"
                            + " says so."),
            toggle(
                    "raft.links",
                    true,
                    "Reach members that are up to date without gRPC, on the same port. Off: slower, and only TLS on that port."),
            number(
                    "raft.request-timeout-ms",
                    "ms",
                    5_000,
                    100,
                    60_000,
                    "Longest wait for one Raft call between members."),
            number(
                    "raft.read-round-timeout-ms",
                    "ms",
                    1_000,
                    50,
                    60_000,
                    "A member that does not confirm the leader's term by then does not count."),
            number("raft.entry-commands-max", "commands", 256, 1, 8_192, "Mutations packed into one log entry."),
            number("raft.entry-bytes-max", "bytes", 512 * KIB, KIB, 2 * MIB, "Packing stops at this size."),
            number("raft.entries-in-flight-max", "entries", 1, 1, 64, "Entries proposed and not yet applied.")
                    .hazard("more makes the entries smaller, not the throughput larger"),
            number(
                    "raft.queue-commands-max",
                    "commands",
                    8_192,
                    1,
                    1_000_000,
                    "Mutations waiting for a place in an entry; beyond it OVERLOADED."),
            number("raft.queue-bytes-max", "bytes", 64 * MIB, 4 * MIB, 1024 * MIB, "The same in bytes."),
            number(
                            "raft.free-space-bytes-min",
                            "bytes",
                            256 * MIB,
                            0,
                            1024L * 1024 * MIB,
                            "With less free disk the node does not start.")
                    .zero("not checked")
                    .hazard("a full disk stops the log until a restart"),
            number(
                            "raft.snapshot-threshold-entries",
                            "entries",
                            100_000,
                            1,
                            100_000_000,
                            "Log entries between two snapshots.")
                    .hazard("high: long replay at start; low: frequent flushes"),
            number(
                            "raft.snapshot-threshold-bytes",
                            "bytes",
                            2 * MIB,
                            KIB,
                            1024L * 1024 * MIB,
                            "The same in bytes, for a snapshot at most every 30 s.")
                    .hazard("high: long replay after a crash"),
            number(
                    "raft.snapshot-interval-ms",
                    "ms",
                    600_000,
                    1_000,
                    86_400_000,
                    "Longest time with entries that no snapshot covers."),
            number(
                            "raft.log-entries-kept",
                            "entries",
                            200_000,
                            0,
                            1_000_000_000,
                            "Log entries kept for members that lag.")
                    .zero("none: a member that lags at all fetches a checkpoint"),
            number(
                            "raft.log-bytes-kept",
                            "bytes",
                            128 * MIB,
                            MIB,
                            1024L * 1024 * MIB,
                            "Fewer are kept if they are this large, unless only their number is set.")
                    .hazard("high: a long start, which reads all of the log"),
            number(
                            "raft.log-entries-held-max",
                            "entries",
                            1_000_000,
                            0,
                            1_000_000_000,
                            "Log entries that a leader keeps beyond that for a member that answers and is catching up.")
                    .zero("none: under load, a member that returns may fetch checkpoints for ever")
                    .hazard("what is held takes disk on the leader"),
            number(
                    "raft.log-segment-bytes-max",
                    "bytes",
                    16 * MIB,
                    8 * KIB,
                    1024 * MIB,
                    "Size of a log file; log is dropped by whole files, and the newest are in memory, too."));

    /** The largest log entry that Ratis accepts. */
    private static final int LOG_ENTRY_BYTES_MAX = 4 * MIB;

    static ServerConfig.Raft of(Effective values, List<String> problems) {
        return new ServerConfig.Raft(
                values.on("raft.early-election"),
                values.on("raft.links"),
                timeouts(values, problems),
                new RaftLimits(
                        (int) values.number("limits.request-bytes-max"),
                        (int) values.number("raft.entry-commands-max"),
                        (int) values.number("raft.entry-bytes-max"),
                        (int) values.number("raft.entries-in-flight-max"),
                        (int) values.number("raft.queue-commands-max"),
                        values.number("raft.queue-bytes-max"),
                        LOG_ENTRY_BYTES_MAX,
                        values.number("raft.free-space-bytes-min")),
                new SnapshotPolicy(
                        values.number("raft.snapshot-threshold-entries"),
                        ms(values, "snapshot-interval"),
                        values.number("raft.log-entries-kept"),
                        values.number("raft.log-entries-held-max"),
                        values.number("raft.log-segment-bytes-max"),
                        values.number("raft.snapshot-threshold-bytes"),
                        logBytesKept(values)));
    }

    /** Who has asked for a number of entries gets it. */
    private static long logBytesKept(Effective values) {
        return values.isDefault("raft.log-bytes-kept") && !values.isDefault("raft.log-entries-kept")
                ? Long.MAX_VALUE
                : values.number("raft.log-bytes-kept");
    }

    private static RaftTimeouts timeouts(Effective values, List<String> problems) {
        boolean ordered =
                isOrdered(values, "election-timeout", problems) & isOrdered(values, "first-election-timeout", problems);
        return !ordered
                ? RaftTimeouts.defaults()
                : new RaftTimeouts(
                        ms(values, "election-timeout-min"),
                        ms(values, "election-timeout-max"),
                        ms(values, "first-election-timeout-min"),
                        ms(values, "first-election-timeout-max"),
                        ms(values, "request-timeout"),
                        ms(values, "read-round-timeout"));
    }

    private static boolean isOrdered(Effective values, String name, List<String> problems) {
        boolean ordered = ms(values, name + "-min").compareTo(ms(values, name + "-max")) < 0;
        if (!ordered) {
            problems.add("raft." + name + "-min-ms must be less than raft." + name
                    + "-max-ms: split votes are resolved by the difference");
        }
        return ordered;
    }

    private static Duration ms(Effective values, String name) {
        return Duration.ofMillis(values.number("raft." + name + "-ms"));
    }
}
