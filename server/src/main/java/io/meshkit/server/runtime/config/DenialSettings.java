package io.meshkit.server.runtime.config;

import static io.meshkit.server.runtime.config.Setting.number;

import java.util.List;

/**
 * Declares the {@code denials.*} settings, which control how calls that fail authentication or authorization are
 * batched into the audit history, and reads their values into {@link ServerConfig.Denials}.
 */
final class DenialSettings {
    private DenialSettings() {}

    static final List<Setting> ALL = List.of(
            number(
                            "denials.flush-interval-ms",
                            "ms",
                            10_000,
                            0,
                            3_600_000,
                            "How often a node writes denied attempts to the audit history, batched in one entry.")
                    .zeroMeans("never; they appear only in the node's log and metrics")
                    .hazard("too low: denied callers fill the audit history; too high: more attempts are lost when a"
                            + " node fails")
                    .reloadable(),
            number(
                            "denials.rows-per-flush-max",
                            "rows",
                            32,
                            2,
                            64,
                            "Maximum rows per audit entry, one for each principal, credential, RPC and code; further"
                                    + " rows wait for the next entry.")
                    .reloadable(),
            number(
                            "denials.rows-held-max",
                            "rows",
                            256,
                            1,
                            100_000,
                            "Maximum rows that a node buffers; further attempts are counted in one row without an"
                                    + " actor.")
                    .reloadable());

    static ServerConfig.Denials of(ResolvedSettings values) {
        return new ServerConfig.Denials(
                values.number("denials.flush-interval-ms"), (int) values.number("denials.rows-per-flush-max"), (int)
                        values.number("denials.rows-held-max"));
    }
}
