package io.meshkit.server.config;

import static io.meshkit.server.config.Setting.number;

import java.util.List;

/** The settings of admission. */
final class AdmissionSettings {
    private AdmissionSettings() {}

    static final List<Setting> ALL = List.of(
            number(
                            "admission.identity-ops-per-second",
                            "calls/s",
                            50_000,
                            0,
                            1_000_000,
                            "Sustained calls per second of one identity on this node; further calls get OVERLOADED with"
                                    + " a retry delay.")
                    .zero("any number")
                    .hazard("too low: a busy client is throttled although the node has spare capacity")
                    .whileRunning(),
            number(
                            "admission.identity-burst-ops",
                            "calls",
                            100_000,
                            1,
                            10_000_000,
                            "Burst size: calls that an identity may make at once after being idle.")
                    .whileRunning(),
            number(
                            "admission.identity-calls-max",
                            "calls",
                            4_096,
                            1,
                            1_000_000,
                            "Maximum calls in flight per identity on this node, over all transports; watches do not"
                                    + " count.")
                    .whileRunning(),
            number(
                            "admission.calls-max",
                            "calls",
                            8_192,
                            1,
                            1_000_000,
                            "Maximum calls in flight on this node, for all" + " identities together.")
                    .hazard("each call holds memory for its request and its response")
                    .whileRunning(),
            number(
                            "admission.reserved-percent",
                            "%",
                            10,
                            0,
                            90,
                            "Share of admission.calls-max that is reserved for keep-alives and mesh.admin RPCs.")
                    .zero("none: under load leases may expire although their holders are alive")
                    .whileRunning());

    static ServerConfig.Admission of(Effective values) {
        return new ServerConfig.Admission(
                values.number("admission.identity-ops-per-second"),
                values.number("admission.identity-burst-ops"),
                (int) values.number("admission.identity-calls-max"),
                (int) values.number("admission.calls-max"),
                (int) values.number("admission.reserved-percent"));
    }
}
