package io.meshkit.server.runtime.config;

import static io.meshkit.server.runtime.config.Section.DAY_MS;

import java.nio.file.Path;

/**
 * Declares the {@code probes.*} settings, for a node's periodic self-checks, and {@code chaos.enabled}, which permits
 * fault injection. Reads the probe settings into {@link ServerConfig.Probes}.
 */
public final class ProbeSettings {

    static final Section ALL = new Section();

    public static final Setting<Long> INTERVAL_MS = ALL.number("probes.interval-ms", "ms", 60_000, 0, DAY_MS)
            .means("Interval of the built-in probes `quorum`, `disk` and `certificates`.")
            .zeroMeans("they do not run");
    public static final Setting<Long> CANARY_INTERVAL_MS = ALL.number("probes.canary-interval-ms", "ms", 0, 0, DAY_MS)
            .means("How often the leader changes the config document `meshkit-canary`, which agents follow.")
            .zeroMeans("never")
            .hazard("each change is a revision in the audit history");
    public static final Setting<Path> FILE = ALL.path("probes.file", "")
            .means("YAML file with more probes, read at startup; a probe with the name of a built-in one replaces it.");
    public static final Setting<Boolean> CHAOS_ENABLED = ALL.toggle("chaos.enabled", false)
            .means("Whether the node takes part in chaos experiments, which need it on all members. Turning it off"
                    + " stops a running experiment.")
            .hazard("an administrator can slow down or restart this node")
            .reloadable();

    private ProbeSettings() {}

    static ServerConfig.Probes read(ResolvedSettings values) {
        return new ServerConfig.Probes(values.get(INTERVAL_MS), values.get(CANARY_INTERVAL_MS), values.getOrNull(FILE));
    }
}
