package io.meshkit.server.runtime.config;

import static io.meshkit.server.runtime.config.Section.KIB;
import static io.meshkit.server.runtime.config.Section.MIB;

import io.meshkit.domain.budget.Budget;
import io.meshkit.domain.usage.StorageLimits;
import io.omnirelay.transport.http3.Http3Options;
import java.util.List;
import java.util.Locale;

/** The {@code limits.*} and {@code http3.*} settings, which limit requests, connections and streams. */
public final class LimitsSettings {

    /** The largest journal entry must fit. */
    private static final long JOURNAL_BYTES_PER_HOUR_MIN = 2 * Budget.CHANGED_BYTES_MAX;

    static final Section ALL = new Section();

    public static final Setting<Integer> REQUEST_BYTES_MAX = ALL.integer(
                    "limits.request-bytes-max", "bytes", MIB, KIB, 2 * MIB)
            .means("Largest request.")
            .hazard("a log entry holds at most 4 MiB");
    public static final Setting<Long> REQUEST_TIMEOUT_MS = ALL.number(
                    "limits.request-timeout-ms", "ms", 10_000, 100, 600_000)
            .means("Default and maximum deadline of a call.")
            .reloadable();
    public static final Setting<Long> LEADER_WAIT_MS = ALL.number("limits.leader-wait-ms", "ms", 3_000, 0, 60_000)
            .means("How long a call waits for a leader to be elected.")
            .zeroMeans("fail at once with NO_LEADER")
            .hazard("below the election timeout, every failover becomes visible to clients")
            .reloadable();
    public static final Setting<Long> SLOW_REQUEST_MS = ALL.number("limits.slow-request-ms", "ms", 1_000, 0, 600_000)
            .means("A call that takes longer is logged as a warning.")
            .zeroMeans("never")
            .reloadable();
    public static final Setting<Long> CHECKPOINT_BYTES_PER_SECOND = ALL.number(
                    "limits.checkpoint-bytes-per-second", "bytes/s", 64 * MIB, 0, 10L * 1024 * MIB)
            .means("Maximum rate at which a checkpoint is sent to another member.")
            .zeroMeans("no limit")
            .hazard("without a limit, a transfer can starve the Raft log of disk and network bandwidth")
            .reloadable();
    public static final Setting<Long> SHUTDOWN_TIMEOUT_MS = ALL.number(
                    "limits.shutdown-timeout-ms", "ms", 10_000, 0, 300_000)
            .means("How long a shutdown waits for calls in flight.")
            .zeroMeans("cancel them immediately")
            .reloadable();
    public static final Setting<Integer> CONNECTIONS_MAX = ALL.integer(
                    "limits.connections-max", "connections", 10_000, 1, MIB)
            .means("Authenticated connections per listener.")
            .hazard("each connection takes a file descriptor, so raise the process's limit too");
    public static final Setting<Integer> HANDSHAKES_PER_ADDRESS = ALL.integer(
                    "limits.handshakes-per-address", "handshakes", 0, 0, MIB)
            .means("TLS handshakes that one IP address can have in flight on each TCP port, or an eighth of its"
                    + " connections older than 20 s if that is more. Others wait for their turn.")
            .zeroMeans("eight for each CPU core");
    public static final Setting<Long> PEERS_MAX = ALL.number("limits.peers-max", "peers", 0, 1_000, 1_000_000)
            .means("Peers that the registry holds. It holds twice as many leases, and four times as many certificates."
                    + " The leader's setting applies, and the quorum stores it.")
            .zeroMeans("keep the quorum's limit, which is 100,000 at first")
            .reloadable();
    public static final Setting<Long> PRINCIPAL_RECORD_BYTES_MAX = ALL.number(
                    "limits.principal-record-bytes-max",
                    "bytes",
                    StorageLimits.DEFAULTS.recordBytesMax(),
                    1 << 20,
                    StorageLimits.BYTES_MAX)
            .means("Size of the records that one principal may store. The leader's setting applies.")
            .reloadable();
    public static final Setting<Long> PRINCIPAL_JOURNAL_BYTES_PER_HOUR = ALL.number(
                    "limits.principal-journal-bytes-per-hour",
                    "bytes",
                    0,
                    JOURNAL_BYTES_PER_HOUR_MIN,
                    StorageLimits.BYTES_MAX)
            .means("Bytes that one principal may add to the journal per hour. The leader's setting applies.")
            .zeroMeans("a quarter of journal.bytes-max, and at least 16 MiB")
            .reloadable();
    public static final Setting<Integer> STREAMS_PER_CONNECTION_MAX = ALL.integer(
                    "limits.streams-per-connection-max", "streams", 256, 1, 64 * KIB)
            .means("Concurrent requests of one HTTP/2 or HTTP/3 connection; a further stream is refused or waits.");
    public static final Setting<Integer> REQUESTS_IN_FLIGHT_MAX = ALL.integer(
                    "limits.requests-in-flight-max", "requests", 8_192, 1, MIB)
            .means("Maximum REST requests and gRPC calls in flight on the HTTPS port, and the same number of session"
                    + " calls; further ones get OVERLOADED.");
    public static final Setting<Integer> SESSION_CALLS_MAX = ALL.integer(
                    "limits.session-calls-max", "calls", 1_024, 1, 64 * KIB)
            .means("Maximum calls in flight on one session; further calls get OVERLOADED.");
    public static final Setting<Integer> SESSION_FRAME_CALLS_MAX = ALL.integer(
                    "limits.session-frame-calls-max", "calls", 256, 1, 64 * KIB)
            .means("Maximum calls in one frame of a session; a frame with more closes the session.");
    public static final Setting<Long> IDLE_TIMEOUT_MS = ALL.number(
                    "limits.idle-timeout-ms", "ms", 60_000, 1_000, 86_400_000)
            .means("Time without a request after which an HTTPS connection (TCP or QUIC) is closed.");
    public static final Setting<Boolean> HTTP3_ENABLED =
            ALL.toggle("http3.enabled", true).means("Whether HTTP/3 is served, on the UDP port of listen.https-port.");
    public static final Setting<Integer> HTTP3_STREAM_WINDOW_BYTES = ALL.integer(
                    "http3.stream-window-bytes", "bytes", 256 * KIB, 16 * KIB, 16 * MIB)
            .means("HTTP/3 flow-control window of one stream.")
            .hazard("low: slow uploads over long distances");
    public static final Setting<Integer> HTTP3_CONNECTION_WINDOW_BYTES = ALL.integer(
                    "http3.connection-window-bytes", "bytes", 4 * MIB, 16 * KIB, 64 * MIB)
            .means("HTTP/3 flow-control window of a whole connection; at least http3.stream-window-bytes.")
            .hazard("callers can fill this much memory, multiplied by limits.connections-max");
    public static final Setting<String> HTTP3_CONGESTION_CONTROL = ALL.choice(
                    "http3.congestion-control", "bbr", List.of("bbr", "cubic"))
            .means("How HTTP/3 decides how fast to send. bbr is far faster where packets are lost at random; cubic can"
                    + " be faster for large responses on a local network.");
    public static final Setting<Integer> HTTP3_RESETS_MAX = ALL.integer(
                    "http3.resets-max", "streams", 10_000, 10, 1_000_000)
            .means("Streams that a caller may reset on one connection before it must reconnect.");
    public static final Setting<Integer> HTTP3_RETRY_TOKEN_SECONDS = ALL.integer(
                    "http3.retry-token-seconds", "s", 10, 1, 300)
            .means("Lifetime of a QUIC retry token, which validates a caller's address.")
            .hazard("too high: an intercepted token can be used for longer");

    private LimitsSettings() {}

    static Http3Options readHttp3Options(ResolvedSettings values, List<String> problems) {
        int streamWindowBytes = values.get(HTTP3_STREAM_WINDOW_BYTES);
        int connectionWindowBytes = values.get(HTTP3_CONNECTION_WINDOW_BYTES);
        if (connectionWindowBytes < streamWindowBytes) {
            problems.add("http3.connection-window-bytes must be at least http3.stream-window-bytes ("
                    + streamWindowBytes + "), but is " + connectionWindowBytes);
        }
        return new Http3Options(
                values.get(HTTP3_ENABLED),
                streamWindowBytes,
                Math.max(streamWindowBytes, connectionWindowBytes),
                values.get(HTTP3_RESETS_MAX),
                values.get(HTTP3_RETRY_TOKEN_SECONDS),
                Http3Options.CongestionControl.valueOf(
                        values.get(HTTP3_CONGESTION_CONTROL).toUpperCase(Locale.ROOT)));
    }

    /** Returns what each principal may store. */
    public static StorageLimits forPrincipals(ServerConfig config) {
        long journalBytes = config.get(JournalSettings.BYTES_MAX);
        long share = journalBytes == 0
                ? StorageLimits.BYTES_MAX
                : Math.clamp(journalBytes / 4, JOURNAL_BYTES_PER_HOUR_MIN, StorageLimits.BYTES_MAX);
        long perHour = config.get(PRINCIPAL_JOURNAL_BYTES_PER_HOUR);
        return new StorageLimits(config.get(PRINCIPAL_RECORD_BYTES_MAX), perHour == 0 ? share : perHour);
    }
}
