package io.meshkit.server.runtime.config;

import static io.meshkit.server.runtime.config.Setting.number;

import java.util.List;

/**
 * Declares the {@code journal.*} and {@code watch.*} settings, and reads their values into {@link ServerConfig}. The
 * journal is the stored history of changes, which serves as the audit history and feeds watches.
 *
 * <p>A setting is declared with its key, unit, default, minimum, maximum and description. {@code hazard} documents the
 * risk of a bad value, and {@code reloadable} means that a change needs no restart.
 */
final class JournalSettings {
    private static final int KIB = 1024;
    private static final int MIB = 1024 * KIB;

    private JournalSettings() {}

    static final List<Setting> ALL = List.of(
            number(
                            "watch.watchers-max",
                            "watches",
                            10_000,
                            1,
                            1_000_000,
                            "Maximum open watches on this node, not counting reserved capacity."
                                    + " One identity may use all of them.")
                    .reloadable(),
            number(
                            "watch.buffer-revisions-max",
                            "revisions",
                            4_096,
                            1,
                            1_000_000,
                            "Newest revisions kept in memory for all watches; a watch that is further behind reads the"
                                    + " journal.")
                    .hazard("too low: slightly slow watches have to read the store"),
            number(
                            "watch.buffer-bytes-max",
                            "bytes",
                            32 * MIB,
                            64 * KIB,
                            4L * 1024 * MIB,
                            "Maximum size of the watch buffer, in journal bytes; the encoded forms take up to four"
                                    + " times as much. The node uses at most a 32nd of the heap, whatever this says.")
                    .reloadable(),
            number(
                    "watch.catch-ups-max",
                    "watches",
                    4,
                    1,
                    256,
                    "Maximum watches that catch up from the store at the" + " same time."),
            number(
                            "watch.bookmark-interval-ms",
                            "ms",
                            10_000,
                            100,
                            30_000,
                            "Longest time without a message on a watch.")
                    .hazard("too high: connections that look idle are closed by intermediaries")
                    .reloadable(),
            number(
                            "journal.revisions-max",
                            "revisions",
                            10_000_000,
                            0,
                            1_000_000_000_000L,
                            "Maximum revisions kept in the journal, which is the audit history and the change feed. The"
                                    + " leader's setting applies.")
                    .zeroMeans("any number")
                    .hazard("too low: watches that resume get COMPACTED and must start over")
                    .reloadable(),
            number("journal.bytes-max", "bytes", 8L * 1024 * MIB, 0, 1L << 50, "Maximum size of the journal.")
                    .zeroMeans("any size")
                    .reloadable(),
            number(
                            "journal.age-max-ms",
                            "ms",
                            90L * 24 * 3_600_000,
                            0,
                            100L * 365 * 24 * 3_600_000,
                            "Age at which a journal entry is compacted.")
                    .zeroMeans("never")
                    .reloadable(),
            number(
                            "journal.check-interval-ms",
                            "ms",
                            1_000,
                            10,
                            3_600_000,
                            "How often the leader checks whether the journal needs compaction.")
                    .reloadable());

    static ServerConfig.Watch readWatch(ResolvedSettings values) {
        return new ServerConfig.Watch(
                (int) values.number("watch.watchers-max"),
                (int) values.number("watch.buffer-revisions-max"),
                values.number("watch.buffer-bytes-max"),
                (int) values.number("watch.catch-ups-max"),
                values.number("watch.bookmark-interval-ms"));
    }

    static ServerConfig.Journal readJournal(ResolvedSettings values) {
        return new ServerConfig.Journal(
                values.number("journal.revisions-max"),
                values.number("journal.bytes-max"),
                values.number("journal.age-max-ms"),
                values.number("journal.check-interval-ms"));
    }
}
