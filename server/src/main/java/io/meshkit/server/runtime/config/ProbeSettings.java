package io.meshkit.server.runtime.config;

import java.util.List;

/**
 * Declares the {@code probes.*} settings, for a node's periodic self-checks, and {@code chaos.enabled}, which permits
 * fault injection. Reads the probe settings into {@link ServerConfig.Probes}.
 */
final class ProbeSettings {
    private static final long DAY_MS = 86_400_000;

    private ProbeSettings() {}

    static final List<Setting> ALL = List.of(
            Setting.number(
                            "probes.interval-ms",
                            "ms",
                            60_000,
                            0,
                            DAY_MS,
                            "Interval of the built-in probes `quorum`, `disk` and `certificates`.")
                    .zeroMeans("they do not run"),
            Setting.number(
                            "probes.canary-interval-ms",
                            "ms",
                            0,
                            0,
                            DAY_MS,
                            "How often the leader changes the config document `meshkit-canary`, which agents follow.")
                    .zeroMeans("never")
                    .hazard("each change is a revision in the audit history"),
            Setting.path(
                    "probes.file",
                    "",
                    "YAML file with more probes, read at startup; a probe with the name of a built-in one replaces"
                            + " it."),
            Setting.toggle(
                            "chaos.enabled",
                            false,
                            "Whether the node takes part in chaos experiments, which need it on all members. Turning it"
                                    + " off stops a running experiment.")
                    .hazard("an administrator can slow down or restart this node")
                    .reloadable());

    static ServerConfig.Probes read(ResolvedSettings values) {
        return new ServerConfig.Probes(
                values.number("probes.interval-ms"),
                values.number("probes.canary-interval-ms"),
                values.text("probes.file").isEmpty() ? null : values.path("probes.file"));
    }
}
