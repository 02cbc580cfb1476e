package io.meshkit.server.runtime.config;

import static io.meshkit.server.runtime.config.Setting.number;
import static io.meshkit.server.runtime.config.Setting.toggle;

import io.meshkit.raft.RaftLimits;
import io.meshkit.raft.RaftTimeouts;
import io.meshkit.raft.SnapshotPolicy;
import java.time.Duration;
import java.util.List;

/**
 * Declares the {@code raft.*} settings (timeouts, batching, snapshots and log retention), and converts their values to
 * the types that the Raft replica takes.
 */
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
                            "Lower bound of the random election timeout: time without a leader after which a member may"
                                    + " start an election.")
                    .hazard("below about 500 ms, load or a JVM pause causes leader elections"),
            number(
                    "raft.election-timeout-max-ms",
                    "ms",
                    2_000,
                    100,
                    120_000,
                    "Upper bound of the random election timeout; a leader that is cut off for this long steps down."),
            number(
                    "raft.first-election-timeout-min-ms",
                    "ms",
                    300,
                    50,
                    60_000,
                    "Lower bound of the election timeout after startup, until the member hears from a leader."),
            number(
                    "raft.first-election-timeout-max-ms",
                    "ms",
                    600,
                    100,
                    120_000,
                    "Upper bound of the first election timeout."),
            toggle(
                    "raft.early-election",
                    true,
                    "Start an election without waiting for the timeout when a majority confirms that the leader's"
                            + " process is gone."),
            toggle(
                    "raft.links",
                    true,
                    "Replicate to up-to-date members over a direct link on the Raft port instead of gRPC. Off: slower,"
                            + " and only TLS on that port."),
            number("raft.request-timeout-ms", "ms", 5_000, 100, 60_000, "Timeout of one Raft call between members."),
            number(
                    "raft.read-round-timeout-ms",
                    "ms",
                    1_000,
                    50,
                    60_000,
                    "How long a linearizable read waits for a member to confirm the leader's term."),
            number(
                    "raft.entry-commands-max",
                    "commands",
                    256,
                    1,
                    8_192,
                    "Maximum mutations batched into one log" + " entry."),
            number(
                    "raft.entry-bytes-max",
                    "bytes",
                    512 * KIB,
                    KIB,
                    2 * MIB,
                    "Size at which no more mutations are added" + " to a log entry."),
            number(
                            "raft.entries-in-flight-max",
                            "entries",
                            1,
                            1,
                            64,
                            "Maximum log entries that are proposed but not yet applied. See also raft.pipelining.")
                    .hazard("a higher value results in smaller entries and more overhead on a fast network"),
            toggle(
                    "raft.pipelining",
                    true,
                    "If raft.entries-in-flight-max is 1, let the leader raise that limit to as much as 16 while"
                            + " entries wait for the network. Needs raft.links."),
            number(
                    "raft.queue-commands-max",
                    "commands",
                    8_192,
                    1,
                    1_000_000,
                    "Maximum mutations queued for the log; further mutations get OVERLOADED."),
            number(
                    "raft.queue-bytes-max",
                    "bytes",
                    64 * MIB,
                    4 * MIB,
                    1024 * MIB,
                    "Maximum size of the mutations" + " queued for the log."),
            number(
                            "raft.free-space-bytes-min",
                            "bytes",
                            256 * MIB,
                            0,
                            1024L * 1024 * MIB,
                            "Free disk space that the node needs to start.")
                    .zeroMeans("not checked")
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
                            "Log bytes between two snapshots; triggers a snapshot at most every 30 s.")
                    .hazard("high: long replay after a crash"),
            number(
                    "raft.snapshot-interval-ms",
                    "ms",
                    600_000,
                    1_000,
                    86_400_000,
                    "Longest time that a log entry stays without a snapshot that covers it."),
            number(
                            "raft.log-entries-kept",
                            "entries",
                            200_000,
                            0,
                            1_000_000_000,
                            "Log entries kept for members that lag.")
                    .zeroMeans("none: a member that lags at all fetches a checkpoint"),
            number(
                            "raft.log-bytes-kept",
                            "bytes",
                            128 * MIB,
                            MIB,
                            1024L * 1024 * MIB,
                            "Maximum size of the log entries kept for members that lag; ignored if only"
                                    + " raft.log-entries-kept is set.")
                    .hazard("too high: slow startup, which reads the whole log"),
            number(
                            "raft.log-entries-held-max",
                            "entries",
                            1_000_000,
                            0,
                            1_000_000_000,
                            "Additional log entries that a leader keeps for a reachable member that is catching up.")
                    .zeroMeans("none: under load, a member that returns may fetch checkpoints for ever")
                    .hazard("the additional entries take disk space on the leader"),
            number(
                    "raft.log-segment-bytes-max",
                    "bytes",
                    16 * MIB,
                    8 * KIB,
                    1024 * MIB,
                    "Size of a log segment file. The log is purged in whole segments, and the newest ones are also kept"
                            + " in memory."));

    /** The largest log entry that Ratis accepts. */
    private static final int LOG_ENTRY_BYTES_MAX = 4 * MIB;

    static ServerConfig.Raft read(ResolvedSettings values, List<String> problems) {
        return new ServerConfig.Raft(
                values.isEnabled("raft.early-election"),
                values.isEnabled("raft.links"),
                timeouts(values, problems),
                new RaftLimits(
                        (int) values.number("limits.request-bytes-max"),
                        (int) values.number("raft.entry-commands-max"),
                        (int) values.number("raft.entry-bytes-max"),
                        entriesInFlightMax(values),
                        (int) values.number("raft.queue-commands-max"),
                        values.number("raft.queue-bytes-max"),
                        LOG_ENTRY_BYTES_MAX,
                        values.number("raft.free-space-bytes-min")),
                new SnapshotPolicy(
                        values.number("raft.snapshot-threshold-entries"),
                        duration(values, "snapshot-interval"),
                        values.number("raft.log-entries-kept"),
                        values.number("raft.log-entries-held-max"),
                        values.number("raft.log-segment-bytes-max"),
                        values.number("raft.snapshot-threshold-bytes"),
                        logBytesKept(values)));
    }

    /** Disables the default byte limit if the operator has set only the number of entries to retain. */
    private static long logBytesKept(ResolvedSettings values) {
        return values.isDefault("raft.log-bytes-kept") && !values.isDefault("raft.log-entries-kept")
                ? Long.MAX_VALUE
                : values.number("raft.log-bytes-kept");
    }

    private static RaftTimeouts timeouts(ResolvedSettings values, List<String> problems) {
        boolean ordered =
                isOrdered(values, "election-timeout", problems) & isOrdered(values, "first-election-timeout", problems);
        // The & above evaluates both checks, so that both problems are reported. The defaults are then only a
        // placeholder.
        return !ordered
                ? RaftTimeouts.defaults()
                : new RaftTimeouts(
                        duration(values, "election-timeout-min"),
                        duration(values, "election-timeout-max"),
                        duration(values, "first-election-timeout-min"),
                        duration(values, "first-election-timeout-max"),
                        duration(values, "request-timeout"),
                        duration(values, "read-round-timeout"));
    }

    private static boolean isOrdered(ResolvedSettings values, String name, List<String> problems) {
        boolean ordered = duration(values, name + "-min").compareTo(duration(values, name + "-max")) < 0;
        if (!ordered) {
            problems.add("raft." + name + "-min-ms must be less than raft." + name
                    + "-max-ms, so that randomized timeouts can resolve split votes");
        }
        return ordered;
    }

    private static int entriesInFlightMax(ResolvedSettings values) {
        int configuredMax = (int) values.number("raft.entries-in-flight-max");
        return configuredMax == 1 && values.isEnabled("raft.pipelining") ? RaftLimits.ADAPTIVE : configuredMax;
    }

    private static Duration duration(ResolvedSettings values, String name) {
        return Duration.ofMillis(values.number("raft." + name + "-ms"));
    }
}
