package io.meshkit.server.runtime.config;

import static io.meshkit.server.runtime.config.Section.KIB;
import static io.meshkit.server.runtime.config.Section.MIB;

import io.meshkit.raft.RaftLimits;
import io.meshkit.raft.RaftTimeouts;
import io.meshkit.raft.SnapshotPolicy;
import java.time.Duration;
import java.util.List;

/**
 * Declares the {@code raft.*} settings (timeouts, batching, snapshots and log retention), and converts their values to
 * the types that the Raft replica takes.
 */
public final class RaftSettings {

    /** The largest log entry that Ratis accepts. */
    private static final int LOG_ENTRY_BYTES_MAX = 4 * MIB;

    static final Section ALL = new Section();

    public static final Setting<Long> ELECTION_TIMEOUT_MIN_MS = ALL.number(
                    "raft.election-timeout-min-ms", "ms", 1_000, 50, 60_000)
            .means("Lower bound of the random election timeout: time without a leader after which a member may start"
                    + " an election.")
            .hazard("below about 500 ms, load or a JVM pause causes leader elections");
    public static final Setting<Long> ELECTION_TIMEOUT_MAX_MS = ALL.number(
                    "raft.election-timeout-max-ms", "ms", 2_000, 100, 120_000)
            .means("Upper bound of the random election timeout; a leader that is cut off for this long steps down.");
    public static final Setting<Long> FIRST_ELECTION_TIMEOUT_MIN_MS = ALL.number(
                    "raft.first-election-timeout-min-ms", "ms", 300, 50, 60_000)
            .means("Lower bound of the election timeout after startup, until the member hears from a leader.");
    public static final Setting<Long> FIRST_ELECTION_TIMEOUT_MAX_MS = ALL.number(
                    "raft.first-election-timeout-max-ms", "ms", 600, 100, 120_000)
            .means("Upper bound of the first election timeout.");
    public static final Setting<Boolean> EARLY_ELECTION = ALL.toggle("raft.early-election", true)
            .means("Start an election without waiting for the timeout when a majority confirms that the leader's"
                    + " process is gone.");
    public static final Setting<Boolean> LINKS = ALL.toggle("raft.links", true)
            .means("Replicate to up-to-date members over a direct link on the Raft port instead of gRPC. Off: slower,"
                    + " and only TLS on that port.");
    public static final Setting<Long> REQUEST_TIMEOUT_MS = ALL.number(
                    "raft.request-timeout-ms", "ms", 5_000, 100, 60_000)
            .means("Timeout of one Raft call between members.");
    public static final Setting<Long> READ_ROUND_TIMEOUT_MS = ALL.number(
                    "raft.read-round-timeout-ms", "ms", 1_000, 50, 60_000)
            .means("How long a linearizable read waits for a member to confirm the leader's term.");
    public static final Setting<Integer> ENTRY_COMMANDS_MAX = ALL.integer(
                    "raft.entry-commands-max", "commands", 256, 1, 8_192)
            .means("Maximum mutations batched into one log entry.");
    public static final Setting<Integer> ENTRY_BYTES_MAX = ALL.integer(
                    "raft.entry-bytes-max", "bytes", 512 * KIB, KIB, 2 * MIB)
            .means("Size at which no more mutations are added to a log entry.");
    public static final Setting<Integer> ENTRIES_IN_FLIGHT_MAX = ALL.integer(
                    "raft.entries-in-flight-max", "entries", 1, 1, 64)
            .means("Maximum log entries that are proposed but not yet applied. See also raft.pipelining.")
            .hazard("a higher value results in smaller entries and more overhead on a fast network");
    public static final Setting<Boolean> PIPELINING = ALL.toggle("raft.pipelining", true)
            .means("If raft.entries-in-flight-max is 1, let the leader raise that limit to as much as 16 while entries"
                    + " wait for the network. Needs raft.links.");
    public static final Setting<Integer> QUEUE_COMMANDS_MAX = ALL.integer(
                    "raft.queue-commands-max", "commands", 8_192, 1, 1_000_000)
            .means("Maximum mutations queued for the log; further mutations get OVERLOADED.");
    public static final Setting<Long> QUEUE_BYTES_MAX = ALL.number(
                    "raft.queue-bytes-max", "bytes", 64 * MIB, 4 * MIB, 1024 * MIB)
            .means("Maximum size of the mutations queued for the log.");
    public static final Setting<Long> FREE_SPACE_BYTES_MIN = ALL.number(
                    "raft.free-space-bytes-min", "bytes", 256 * MIB, 0, 1024L * 1024 * MIB)
            .means("Free disk space that the node needs to start.")
            .zeroMeans("not checked")
            .hazard("a full disk stops the log until a restart");
    public static final Setting<Long> SNAPSHOT_THRESHOLD_ENTRIES = ALL.number(
                    "raft.snapshot-threshold-entries", "entries", 100_000, 1, 100_000_000)
            .means("Log entries between two snapshots.")
            .hazard("high: long replay at start; low: frequent flushes");
    public static final Setting<Long> SNAPSHOT_THRESHOLD_BYTES = ALL.number(
                    "raft.snapshot-threshold-bytes", "bytes", 2 * MIB, KIB, 1024L * 1024 * MIB)
            .means("Log bytes between two snapshots; triggers a snapshot at most every 30 s.")
            .hazard("high: long replay after a crash");
    public static final Setting<Long> SNAPSHOT_INTERVAL_MS = ALL.number(
                    "raft.snapshot-interval-ms", "ms", 600_000, 1_000, 86_400_000)
            .means("Longest time that a log entry stays without a snapshot that covers it.");
    public static final Setting<Long> LOG_ENTRIES_KEPT = ALL.number(
                    "raft.log-entries-kept", "entries", 200_000, 0, 1_000_000_000)
            .means("Log entries kept for members that lag.")
            .zeroMeans("none: a member that lags at all fetches a checkpoint");
    public static final Setting<Long> LOG_BYTES_KEPT = ALL.number(
                    "raft.log-bytes-kept", "bytes", 128 * MIB, MIB, 1024L * 1024 * MIB)
            .means("Maximum size of the log entries kept for members that lag; ignored if only raft.log-entries-kept"
                    + " is set.")
            .hazard("too high: slow startup, which reads the whole log");
    public static final Setting<Long> LOG_ENTRIES_HELD_MAX = ALL.number(
                    "raft.log-entries-held-max", "entries", 1_000_000, 0, 1_000_000_000)
            .means("Additional log entries that a leader keeps for a reachable member that is catching up.")
            .zeroMeans("none: under load, a member that returns may fetch checkpoints for ever")
            .hazard("the additional entries take disk space on the leader");
    public static final Setting<Long> LOG_SEGMENT_BYTES_MAX = ALL.number(
                    "raft.log-segment-bytes-max", "bytes", 16 * MIB, 8 * KIB, 1024 * MIB)
            .means("Size of a log segment file. The log is purged in whole segments, and the newest ones are also kept"
                    + " in memory.");

    private RaftSettings() {}

    static ServerConfig.Raft read(ResolvedSettings values, List<String> problems) {
        return new ServerConfig.Raft(
                values.get(EARLY_ELECTION),
                values.get(LINKS),
                timeouts(values, problems),
                new RaftLimits(
                        values.get(LimitsSettings.REQUEST_BYTES_MAX),
                        values.get(ENTRY_COMMANDS_MAX),
                        values.get(ENTRY_BYTES_MAX),
                        entriesInFlightMax(values),
                        values.get(QUEUE_COMMANDS_MAX),
                        values.get(QUEUE_BYTES_MAX),
                        LOG_ENTRY_BYTES_MAX,
                        values.get(FREE_SPACE_BYTES_MIN)),
                new SnapshotPolicy(
                        values.get(SNAPSHOT_THRESHOLD_ENTRIES),
                        duration(values, SNAPSHOT_INTERVAL_MS),
                        values.get(LOG_ENTRIES_KEPT),
                        values.get(LOG_ENTRIES_HELD_MAX),
                        values.get(LOG_SEGMENT_BYTES_MAX),
                        values.get(SNAPSHOT_THRESHOLD_BYTES),
                        logBytesKept(values)));
    }

    /** Disables the default byte limit if the operator has set only the number of entries to retain. */
    private static long logBytesKept(ResolvedSettings values) {
        return values.isDefault(LOG_BYTES_KEPT) && !values.isDefault(LOG_ENTRIES_KEPT)
                ? Long.MAX_VALUE
                : values.get(LOG_BYTES_KEPT);
    }

    private static RaftTimeouts timeouts(ResolvedSettings values, List<String> problems) {
        boolean ordered = isOrdered(values, ELECTION_TIMEOUT_MIN_MS, ELECTION_TIMEOUT_MAX_MS, problems)
                & isOrdered(values, FIRST_ELECTION_TIMEOUT_MIN_MS, FIRST_ELECTION_TIMEOUT_MAX_MS, problems);
        // The & above evaluates both checks, so that both problems are reported. The defaults are then only a
        // placeholder.
        return !ordered
                ? RaftTimeouts.defaults()
                : new RaftTimeouts(
                        duration(values, ELECTION_TIMEOUT_MIN_MS),
                        duration(values, ELECTION_TIMEOUT_MAX_MS),
                        duration(values, FIRST_ELECTION_TIMEOUT_MIN_MS),
                        duration(values, FIRST_ELECTION_TIMEOUT_MAX_MS),
                        duration(values, REQUEST_TIMEOUT_MS),
                        duration(values, READ_ROUND_TIMEOUT_MS));
    }

    private static boolean isOrdered(
            ResolvedSettings values, Setting<Long> min, Setting<Long> max, List<String> problems) {
        boolean ordered = values.get(min) < values.get(max);
        if (!ordered) {
            problems.add(min.key() + " must be less than " + max.key()
                    + ", so that randomized timeouts can resolve split votes");
        }
        return ordered;
    }

    private static int entriesInFlightMax(ResolvedSettings values) {
        int configuredMax = values.get(ENTRIES_IN_FLIGHT_MAX);
        return configuredMax == 1 && values.get(PIPELINING) ? RaftLimits.ADAPTIVE : configuredMax;
    }

    private static Duration duration(ResolvedSettings values, Setting<Long> setting) {
        return Duration.ofMillis(values.get(setting));
    }
}
