package io.meshkit.server.runtime.config;

/** The {@code admission.*} settings, which limit the calls and memory that clients may use on a node. */
public final class AdmissionSettings {

    static final Section ALL = new Section();

    public static final Setting<Long> IDENTITY_OPS_PER_SECOND = ALL.number(
                    "admission.identity-ops-per-second", "calls/s", 50_000, 0, 1_000_000)
            .means("Sustained calls per second of one identity on this node; further calls get OVERLOADED with a retry"
                    + " delay.")
            .zeroMeans("any number")
            .hazard("too low: a busy client is throttled although the node has spare capacity")
            .reloadable();
    public static final Setting<Long> IDENTITY_BURST_OPS = ALL.number(
                    "admission.identity-burst-ops", "calls", 100_000, 1, 10_000_000)
            .means("Burst size: calls that an identity may send at once after being idle.")
            .reloadable();
    public static final Setting<Integer> IDENTITY_CALLS_MAX = ALL.integer(
                    "admission.identity-calls-max", "calls", 4_096, 1, 1_000_000)
            .means("Maximum calls in flight per identity on this node, over all transports; watches do not count.")
            .reloadable();
    public static final Setting<Integer> CALLS_MAX = ALL.integer("admission.calls-max", "calls", 8_192, 1, 1_000_000)
            .means("Maximum calls in flight on this node, for all identities together.")
            .hazard("each call holds memory for its request and its response")
            .reloadable();
    public static final Setting<Integer> RESERVED_PERCENT = ALL.integer("admission.reserved-percent", "%", 10, 0, 90)
            .means("Share of admission.calls-max that is reserved for keep-alives and administrators. They may also"
                    + " exceed the other limits on calls, streams and memory by this share.")
            .zeroMeans("none: under load leases may expire although their holders are alive")
            .reloadable();
    public static final Setting<Integer> LISTS_MAX = ALL.integer("admission.lists-max", "lists", 0, 0, 10_000)
            .means("Lists that this node reads and encodes at the same time. Others wait for their turn, or get"
                    + " OVERLOADED if that would take more than half of their remaining time.")
            .zeroMeans("half of the CPU cores, and at least one")
            .hazard("as many as there are cores: large lists delay keep-alives and small calls")
            .reloadable();
    public static final Setting<Long> MEMORY_BYTES_MAX = ALL.number(
                    "admission.memory-bytes-max", "bytes", 0, 1L << 20, 1L << 40)
            .means("Heap for requests and for the state of calls, watches and xDS streams. Above this limit, calls get"
                    + " OVERLOADED unless reserved capacity covers them.")
            .zeroMeans("a sixth of the heap")
            .hazard("too high: clients can exhaust the node's memory")
            .reloadable();
    public static final Setting<Long> RESPONSE_BYTES_MAX = ALL.number(
                    "admission.response-bytes-max", "bytes", 64L << 20, 1L << 20, 1L << 40)
            .means("Bytes of large list responses that their callers have not received yet. Above this limit, calls"
                    + " get OVERLOADED unless reserved capacity covers them.")
            .reloadable();
    public static final Setting<Long> UNSENT_BYTES_MAX = ALL.number(
                    "admission.unsent-bytes-max", "bytes", 0, 1L << 20, 1L << 40)
            .means("Bytes of all responses and stream messages that their callers have not received yet. Above this"
                    + " limit, calls get OVERLOADED unless reserved capacity covers them.")
            .zeroMeans("a sixth of the heap")
            .hazard("too high: clients that do not read can exhaust the node's memory")
            .reloadable();
    public static final Setting<Long> REGISTRATION_LINGER_MS = ALL.number(
                    "admission.registration-linger-ms", "ms", 500, 0, 750)
            .means("While many TLS handshakes are pending, a registration on a new connection waits about this long,"
                    + " so that it can share a log entry with others.")
            .zeroMeans("no wait: a starting fleet needs more CPU time")
            .reloadable();

    private AdmissionSettings() {}
}
