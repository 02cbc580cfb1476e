package io.meshkit.server.runtime.config;

import static io.meshkit.server.runtime.config.Setting.number;

import java.util.List;

/**
 * Declares the {@code admission.*} settings, which limit the calls and memory that clients may use on a node, and reads
 * their values into {@link ServerConfig.Admission}. An identity is an authenticated client. The reserves are extra
 * capacity beyond a limit, for other identities, keep-alives and administrators.
 */
final class AdmissionSettings {
    private AdmissionSettings() {}

    /** The arguments of {@code number} are the key, unit, default, minimum, maximum and description. */
    static final List<Setting> ALL = List.of(
            number(
                            "admission.identity-ops-per-second",
                            "calls/s",
                            50_000,
                            0,
                            1_000_000,
                            "Sustained calls per second of one identity on this node; further calls get OVERLOADED with"
                                    + " a retry delay.")
                    .zeroMeans("any number")
                    .hazard("too low: a busy client is throttled although the node has spare capacity")
                    .reloadable(),
            number(
                            "admission.identity-burst-ops",
                            "calls",
                            100_000,
                            1,
                            10_000_000,
                            "Burst size: calls that an identity may send at once after being idle.")
                    .reloadable(),
            number(
                            "admission.identity-calls-max",
                            "calls",
                            4_096,
                            1,
                            1_000_000,
                            "Maximum calls in flight per identity on this node, over all transports; watches do not"
                                    + " count.")
                    .reloadable(),
            number(
                            "admission.calls-max",
                            "calls",
                            8_192,
                            1,
                            1_000_000,
                            "Maximum calls in flight on this node, for all" + " identities together.")
                    .hazard("each call holds memory for its request and its response")
                    .reloadable(),
            number(
                            "admission.reserved-percent",
                            "%",
                            10,
                            0,
                            90,
                            "Share of admission.calls-max that is reserved for keep-alives and administrators. They may"
                                    + " also exceed the other limits on calls, streams and memory by this share.")
                    .zeroMeans("none: under load leases may expire although their holders are alive")
                    .reloadable(),
            number(
                            "admission.lists-max",
                            "lists",
                            0,
                            0,
                            10_000,
                            "Lists that this node reads and encodes at the same time. Others wait for their turn,"
                                    + " or get"
                                    + " OVERLOADED if that would take more than half of their remaining time.")
                    .zeroMeans("half of the CPU cores, and at least one")
                    .hazard("as many as there are cores: large lists delay keep-alives and small calls")
                    .reloadable(),
            number(
                            "admission.memory-bytes-max",
                            "bytes",
                            0,
                            1L << 20,
                            1L << 40,
                            "Heap for requests and for the state of calls, watches and xDS streams."
                                    + " Above this limit, calls get OVERLOADED unless reserved capacity covers them.")
                    .zeroMeans("a sixth of the heap")
                    .hazard("too high: clients can exhaust the node's memory")
                    .reloadable(),
            number(
                            "admission.response-bytes-max",
                            "bytes",
                            64L << 20,
                            1L << 20,
                            1L << 40,
                            "Bytes of large list responses that their callers have not received yet."
                                    + " Above this limit, calls get OVERLOADED unless reserved capacity covers them.")
                    .reloadable(),
            number(
                            "admission.unsent-bytes-max",
                            "bytes",
                            0,
                            1L << 20,
                            1L << 40,
                            "Bytes of all responses and stream messages that their callers have not"
                                    + " received yet. Above this limit,"
                                    + " calls get OVERLOADED unless reserved capacity covers them.")
                    .zeroMeans("a sixth of the heap")
                    .hazard("too high: clients that do not read can exhaust the node's memory")
                    .reloadable(),
            number(
                            "admission.registration-linger-ms",
                            "ms",
                            500,
                            0,
                            750,
                            "While many TLS handshakes are pending, a registration on a new connection waits about"
                                    + " this long, so that it can share a log entry with others.")
                    .zeroMeans("no wait: a starting fleet needs more CPU time")
                    .reloadable());

    static ServerConfig.Admission of(ResolvedSettings values) {
        return new ServerConfig.Admission(
                values.number("admission.identity-ops-per-second"),
                values.number("admission.identity-burst-ops"),
                (int) values.number("admission.identity-calls-max"),
                (int) values.number("admission.calls-max"),
                (int) values.number("admission.reserved-percent"),
                (int) values.number("admission.lists-max"),
                values.number("admission.memory-bytes-max"),
                values.number("admission.response-bytes-max"),
                values.number("admission.unsent-bytes-max"),
                values.number("admission.registration-linger-ms"));
    }
}
