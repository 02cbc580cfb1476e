package io.meshkit.server.runtime.config;

import static io.meshkit.server.runtime.config.Setting.choice;
import static io.meshkit.server.runtime.config.Setting.number;

import java.util.List;

/**
 * Declares the {@code leases.*} settings, which control how peers' leases expire and when departed peers are removed,
 * and reads their values into {@link ServerConfig.Leases}.
 */
final class LeasesSettings {
    private LeasesSettings() {}

    static final List<Setting> ALL = List.of(
            number(
                            "leases.suspect-grace-ms",
                            "ms",
                            30_000,
                            1_000,
                            86_400_000,
                            "How long a peer stays suspect after its lease's TTL before its status becomes left. The"
                                    + " leader's setting applies.")
                    .hazard("low: a restart of a peer or a short partition changes its status to left")
                    .reloadable(),
            number(
                            "leases.checkpoint-interval-ms",
                            "ms",
                            5_000,
                            500,
                            600_000,
                            "How often the remaining time of a silent lease is written to the log, so that a leader"
                                    + " change does not reset it. A lease is silent after half its TTL without a"
                                    + " keep-alive.")
                    .hazard("too high: a lease can outlive its holder by this long per leader change")
                    .reloadable(),
            number(
                            "leases.expiry-guard-percent",
                            "%",
                            30,
                            0,
                            100,
                            "Share of the peers that may stop renewing together before the mass-expiry guard keeps"
                                    + " them from becoming suspect.")
                    .zeroMeans("no guard")
                    .reloadable(),
            number(
                            "leases.expiry-guard-count-min",
                            "peers",
                            10,
                            1,
                            1_000_000,
                            "Lower bound of leases.expiry-guard-percent, as a number of peers.")
                    .reloadable(),
            number(
                            "leases.expiry-guard-window-ms",
                            "ms",
                            30_000,
                            1_000,
                            3_600_000,
                            "How long peers get to reconnect after an outage of the registry. An unlimited hold"
                                    + " counts the expiries within this window.")
                    .reloadable(),
            number(
                            "leases.expiry-guard-hold-max-ms",
                            "ms",
                            3_600_000,
                            0,
                            604_800_000,
                            "How long the mass-expiry guard holds peers while no keep-alive reaches the registry.")
                    .zeroMeans("an unlimited hold whenever too many peers stop renewing")
                    .hazard("0: dead peers get calls and no cluster fails over until an operator acts")
                    .reloadable(),
            choice(
                            "leases.remove-left-peers",
                            "auto",
                            List.of("auto", "true", "false"),
                            "Whether peers with the status left are removed after a time. With auto they are, unless"
                                    + " the quorum was"
                                    + " created by release 0.2.0 or earlier. The leader's setting applies.")
                    .reloadable(),
            number(
                            "leases.remove-left-peers-after-ms",
                            "ms",
                            86_400_000,
                            1_000,
                            31_536_000_000L,
                            "How long a peer with the status left is kept after its last change.")
                    .reloadable());

    static ServerConfig.Leases of(ResolvedSettings values) {
        return new ServerConfig.Leases(
                values.number("leases.suspect-grace-ms"),
                values.number("leases.checkpoint-interval-ms"),
                (int) values.number("leases.expiry-guard-percent"),
                (int) values.number("leases.expiry-guard-count-min"),
                values.number("leases.expiry-guard-window-ms"),
                values.number("leases.expiry-guard-hold-max-ms"),
                values.text("leases.remove-left-peers"),
                values.number("leases.remove-left-peers-after-ms"));
    }
}
