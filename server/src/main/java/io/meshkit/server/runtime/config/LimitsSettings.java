package io.meshkit.server.runtime.config;

import static io.meshkit.server.runtime.config.Setting.choice;
import static io.meshkit.server.runtime.config.Setting.number;
import static io.meshkit.server.runtime.config.Setting.toggle;

import io.meshkit.domain.usage.StorageLimits;
import io.omnirelay.transport.http3.Http3Options;
import java.util.List;
import java.util.Locale;

/**
 * Declares the {@code limits.*} and {@code http3.*} settings, which limit requests, connections and streams, and reads
 * their values into {@link ServerConfig}.
 *
 * <p>The arguments of {@code number} are the key, unit, default, minimum, maximum and description, and {@code hazard}
 * documents the risk of a bad value. A session is a gRPC stream that multiplexes unary calls, a checkpoint is a copy of
 * the store for a lagging member, and a peer is a registered service instance.
 */
final class LimitsSettings {
    private static final int KIB = 1024;
    private static final int MIB = 1024 * KIB;

    private LimitsSettings() {}

    static final List<Setting> ALL = List.of(
            number("limits.request-bytes-max", "bytes", MIB, KIB, 2 * MIB, "Largest request.")
                    .hazard("a log entry holds at most 4 MiB"),
            number("limits.request-timeout-ms", "ms", 10_000, 100, 600_000, "Default and maximum deadline of a call.")
                    .reloadable(),
            number("limits.leader-wait-ms", "ms", 3_000, 0, 60_000, "How long a call waits for a leader to be elected.")
                    .zeroMeans("fail at once with NO_LEADER")
                    .hazard("below the election timeout, every failover becomes visible to clients")
                    .reloadable(),
            number(
                            "limits.slow-request-ms",
                            "ms",
                            1_000,
                            0,
                            600_000,
                            "A call that takes longer is logged as a warning.")
                    .zeroMeans("never")
                    .reloadable(),
            number(
                            "limits.checkpoint-bytes-per-second",
                            "bytes/s",
                            64 * MIB,
                            0,
                            10L * 1024 * MIB,
                            "Maximum rate at which a checkpoint is sent to another member.")
                    .zeroMeans("no limit")
                    .hazard("without a limit, a transfer can starve the Raft log of disk and network bandwidth")
                    .reloadable(),
            number(
                            "limits.shutdown-timeout-ms",
                            "ms",
                            10_000,
                            0,
                            300_000,
                            "How long a shutdown waits for calls in flight.")
                    .zeroMeans("cancel them immediately")
                    .reloadable(),
            number("limits.connections-max", "connections", 10_000, 1, MIB, "Authenticated connections per listener.")
                    .hazard("each connection takes a file descriptor, so raise the process's limit too"),
            number(
                            "limits.handshakes-per-address",
                            "handshakes",
                            0,
                            0,
                            MIB,
                            "TLS handshakes that one IP address can have in flight on each TCP port, or an eighth"
                                    + " of its"
                                    + " connections older than 20 s if that is more. Others wait for their turn.")
                    .zeroMeans("eight for each CPU core"),
            number(
                            "limits.peers-max",
                            "peers",
                            0,
                            1_000,
                            1_000_000,
                            "Peers that the registry holds. It holds twice as many leases, and four times as many"
                                    + " certificates. The leader's setting applies, and the quorum stores it.")
                    .zeroMeans("keep the quorum's limit, which is 100,000 at first")
                    .reloadable(),
            number(
                            "limits.principal-record-bytes-max",
                            "bytes",
                            StorageLimits.DEFAULTS.recordBytesMax(),
                            1 << 20,
                            StorageLimits.BYTES_MAX,
                            "Size of the records that one principal may store. The leader's setting applies.")
                    .reloadable(),
            number(
                            "limits.principal-journal-bytes-per-hour",
                            "bytes",
                            0,
                            ServerConfig.Limits.JOURNAL_BYTES_PER_HOUR_MIN,
                            StorageLimits.BYTES_MAX,
                            "Bytes that one principal may add to the journal per hour. The leader's setting applies.")
                    .zeroMeans("a quarter of journal.bytes-max, and at least 16 MiB")
                    .reloadable(),
            number(
                    "limits.streams-per-connection-max",
                    "streams",
                    256,
                    1,
                    64 * KIB,
                    "Concurrent requests of one HTTP/2 or HTTP/3 connection; a further stream is refused or waits."),
            number(
                    "limits.requests-in-flight-max",
                    "requests",
                    8_192,
                    1,
                    MIB,
                    "Maximum REST requests and gRPC calls in flight on the HTTPS port, and the same number of session"
                            + " calls; further ones get OVERLOADED."),
            number(
                    "limits.session-calls-max",
                    "calls",
                    1_024,
                    1,
                    64 * KIB,
                    "Maximum calls in flight on one session; further calls get OVERLOADED."),
            number(
                    "limits.session-frame-calls-max",
                    "calls",
                    256,
                    1,
                    64 * KIB,
                    "Maximum calls in one frame of a session; a frame with more closes the session."),
            number(
                    "limits.idle-timeout-ms",
                    "ms",
                    60_000,
                    1_000,
                    86_400_000,
                    "Time without a request after which an HTTPS connection (TCP or QUIC) is closed."),
            toggle("http3.enabled", true, "Whether HTTP/3 is served, on the UDP port of listen.https-port."),
            number(
                            "http3.stream-window-bytes",
                            "bytes",
                            256 * KIB,
                            16 * KIB,
                            16 * MIB,
                            "HTTP/3 flow-control window of one stream.")
                    .hazard("low: slow uploads over long distances"),
            number(
                            "http3.connection-window-bytes",
                            "bytes",
                            4 * MIB,
                            16 * KIB,
                            64 * MIB,
                            "HTTP/3 flow-control window of a whole connection; at least http3.stream-window-bytes.")
                    .hazard("callers can fill this much memory, multiplied by limits.connections-max"),
            choice(
                    "http3.congestion-control",
                    "bbr",
                    List.of("bbr", "cubic"),
                    "How HTTP/3 decides how fast to send. bbr is far faster where packets are lost at random; cubic can"
                            + " be faster for large responses on a local network."),
            number(
                    "http3.resets-max",
                    "streams",
                    10_000,
                    10,
                    1_000_000,
                    "Streams that a caller may reset on one connection before it must reconnect."),
            number(
                            "http3.retry-token-seconds",
                            "s",
                            10,
                            1,
                            300,
                            "Lifetime of a QUIC retry token, which validates a caller's address.")
                    .hazard("too high: an intercepted token can be used for longer"));

    static ServerConfig.Limits readLimits(ResolvedSettings values) {
        return new ServerConfig.Limits(
                (int) values.number("limits.request-bytes-max"),
                values.number("limits.request-timeout-ms"),
                values.number("limits.leader-wait-ms"),
                values.number("limits.slow-request-ms"),
                values.number("limits.checkpoint-bytes-per-second"),
                values.number("limits.shutdown-timeout-ms"),
                (int) values.number("limits.connections-max"),
                (int) values.number("limits.streams-per-connection-max"),
                (int) values.number("limits.requests-in-flight-max"),
                (int) values.number("limits.session-calls-max"),
                (int) values.number("limits.session-frame-calls-max"),
                values.number("limits.idle-timeout-ms"),
                values.number("limits.peers-max"),
                (int) values.number("limits.handshakes-per-address"),
                values.number("limits.principal-record-bytes-max"),
                values.number("limits.principal-journal-bytes-per-hour"));
    }

    static Http3Options readHttp3Options(ResolvedSettings values, List<String> problems) {
        int streamWindowBytes = (int) values.number("http3.stream-window-bytes");
        int connectionWindowBytes = (int) values.number("http3.connection-window-bytes");
        if (connectionWindowBytes < streamWindowBytes) {
            problems.add("http3.connection-window-bytes must be at least http3.stream-window-bytes ("
                    + streamWindowBytes + "), but is " + connectionWindowBytes);
        }
        return new Http3Options(
                values.isEnabled("http3.enabled"),
                streamWindowBytes,
                Math.max(streamWindowBytes, connectionWindowBytes),
                (int) values.number("http3.resets-max"),
                (int) values.number("http3.retry-token-seconds"),
                Http3Options.CongestionControl.valueOf(
                        values.text("http3.congestion-control").toUpperCase(Locale.ROOT)));
    }
}
