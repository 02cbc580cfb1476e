package io.meshkit.server.runtime.config;

import java.util.List;

/** The {@code leases.*} settings: how peers' leases expire, and when departed peers are removed. */
public final class LeasesSettings {

    static final Section ALL = new Section();

    public static final Setting<Long> SUSPECT_GRACE_MS = ALL.number(
                    "leases.suspect-grace-ms", "ms", 30_000, 1_000, 86_400_000)
            .means("How long a peer stays suspect after its lease's TTL before its status becomes left. The leader's"
                    + " setting applies.")
            .hazard("low: a restart of a peer or a short partition changes its status to left")
            .reloadable();
    public static final Setting<Long> CHECKPOINT_INTERVAL_MS = ALL.number(
                    "leases.checkpoint-interval-ms", "ms", 5_000, 500, 600_000)
            .means("How often the remaining time of a silent lease is written to the log, so that a leader change does"
                    + " not reset it. A lease is silent after half its TTL without a keep-alive.")
            .hazard("too high: a lease can outlive its holder by this long per leader change")
            .reloadable();
    public static final Setting<Integer> EXPIRY_GUARD_PERCENT = ALL.integer(
                    "leases.expiry-guard-percent", "%", 30, 0, 100)
            .means("Share of the peers that may stop renewing together before the mass-expiry guard keeps them from"
                    + " becoming suspect.")
            .zeroMeans("no guard")
            .reloadable();
    public static final Setting<Integer> EXPIRY_GUARD_COUNT_MIN = ALL.integer(
                    "leases.expiry-guard-count-min", "peers", 10, 1, 1_000_000)
            .means("Lower bound of leases.expiry-guard-percent, as a number of peers.")
            .reloadable();
    public static final Setting<Long> EXPIRY_GUARD_WINDOW_MS = ALL.number(
                    "leases.expiry-guard-window-ms", "ms", 30_000, 1_000, 3_600_000)
            .means("How long peers get to reconnect after an outage of the registry. An unlimited hold counts the"
                    + " expiries within this window.")
            .reloadable();
    public static final Setting<Long> EXPIRY_GUARD_HOLD_MAX_MS = ALL.number(
                    "leases.expiry-guard-hold-max-ms", "ms", 3_600_000, 0, 604_800_000)
            .means("How long the mass-expiry guard holds peers while no keep-alive reaches the registry.")
            .zeroMeans("an unlimited hold whenever too many peers stop renewing")
            .hazard("0: dead peers get calls and no cluster fails over until an operator acts")
            .reloadable();
    public static final Setting<String> REMOVE_LEFT_PEERS = ALL.choice(
                    "leases.remove-left-peers", "auto", List.of("auto", "true", "false"))
            .means("Whether peers with the status left are removed after a time. With auto they are, unless the quorum"
                    + " was created by release 0.2.0 or earlier. The leader's setting applies.")
            .reloadable();
    public static final Setting<Long> REMOVE_LEFT_PEERS_AFTER_MS = ALL.number(
                    "leases.remove-left-peers-after-ms", "ms", 86_400_000, 1_000, 31_536_000_000L)
            .means("How long a peer with the status left is kept after its last change.")
            .reloadable();

    private LeasesSettings() {}
}
