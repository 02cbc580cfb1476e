package io.meshkit.server.runtime.config;

import static io.meshkit.server.runtime.config.Section.KIB;
import static io.meshkit.server.runtime.config.Section.MIB;

/** The {@code journal.*} and {@code watch.*} settings. The journal is the audit history, and feeds watches. */
public final class JournalSettings {

    static final Section ALL = new Section();

    public static final Setting<Integer> WATCH_WATCHERS_MAX = ALL.integer(
                    "watch.watchers-max", "watches", 10_000, 1, 1_000_000)
            .means("Maximum open watches on this node, not counting reserved capacity. One identity may use all of"
                    + " them.")
            .reloadable();
    public static final Setting<Integer> WATCH_BUFFER_REVISIONS_MAX = ALL.integer(
                    "watch.buffer-revisions-max", "revisions", 4_096, 1, 1_000_000)
            .means("Newest revisions kept in memory for all watches; a watch that is further behind reads the journal.")
            .hazard("too low: slightly slow watches have to read the store");
    public static final Setting<Long> WATCH_BUFFER_BYTES_MAX = ALL.number(
                    "watch.buffer-bytes-max", "bytes", 32 * MIB, 64 * KIB, 4L * 1024 * MIB)
            .means("Maximum size of the watch buffer, in journal bytes; the encoded forms take up to four times as"
                    + " much. The node uses at most a 32nd of the heap, whatever this says.")
            .reloadable();
    public static final Setting<Integer> WATCH_CATCH_UPS_MAX = ALL.integer("watch.catch-ups-max", "watches", 4, 1, 256)
            .means("Maximum watches that catch up from the store at the same time.");
    public static final Setting<Long> WATCH_BOOKMARK_INTERVAL_MS = ALL.number(
                    "watch.bookmark-interval-ms", "ms", 10_000, 100, 30_000)
            .means("Longest time without a message on a watch.")
            .hazard("too high: connections that look idle are closed by intermediaries")
            .reloadable();
    public static final Setting<Long> REVISIONS_MAX = ALL.number(
                    "journal.revisions-max", "revisions", 10_000_000, 0, 1_000_000_000_000L)
            .means("Maximum revisions kept in the journal, which is the audit history and the change feed. The"
                    + " leader's setting applies.")
            .zeroMeans("any number")
            .hazard("too low: watches that resume get COMPACTED and must start over")
            .reloadable();
    public static final Setting<Long> BYTES_MAX = ALL.number("journal.bytes-max", "bytes", 8L * 1024 * MIB, 0, 1L << 50)
            .means("Maximum size of the journal.")
            .zeroMeans("any size")
            .reloadable();
    public static final Setting<Long> AGE_MAX_MS = ALL.number(
                    "journal.age-max-ms", "ms", 90L * 24 * 3_600_000, 0, 100L * 365 * 24 * 3_600_000)
            .means("Age at which a journal entry is compacted.")
            .zeroMeans("never")
            .reloadable();
    public static final Setting<Long> CHECK_INTERVAL_MS = ALL.number(
                    "journal.check-interval-ms", "ms", 1_000, 10, 3_600_000)
            .means(
                    "How often the leader checks whether the journal needs compaction, or a release of a config document its next step.")
            .reloadable();

    private JournalSettings() {}
}
