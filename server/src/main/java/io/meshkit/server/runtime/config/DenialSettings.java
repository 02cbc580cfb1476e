package io.meshkit.server.runtime.config;

/** The {@code denials.*} settings, which control how denied calls are batched into the audit history. */
public final class DenialSettings {

    static final Section ALL = new Section();

    public static final Setting<Long> FLUSH_INTERVAL_MS = ALL.number(
                    "denials.flush-interval-ms", "ms", 10_000, 0, 3_600_000)
            .means("How often a node writes denied attempts to the audit history, batched in one entry.")
            .zeroMeans("never; they appear only in the node's log and metrics")
            .hazard("too low: denied callers fill the audit history; too high: more attempts are lost when a node"
                    + " fails")
            .reloadable();
    public static final Setting<Integer> ROWS_PER_FLUSH_MAX = ALL.integer(
                    "denials.rows-per-flush-max", "rows", 32, 2, 64)
            .means("Maximum rows per audit entry, one for each principal, credential, RPC and code; further rows wait"
                    + " for the next entry.")
            .reloadable();
    public static final Setting<Integer> ROWS_HELD_MAX = ALL.integer("denials.rows-held-max", "rows", 256, 1, 100_000)
            .means("Maximum rows that a node buffers; further attempts are counted in one row without an actor.")
            .reloadable();

    private DenialSettings() {}
}
