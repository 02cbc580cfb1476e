package io.meshkit.server.security.admission;

/**
 * The limited resources that admission control charges to each client identity. Each constant carries the texts and the
 * retry delay of the OVERLOADED error that a caller gets when the resource is exhausted.
 */
enum Resource {
    CALLS("node", "calls in flight", "Send fewer concurrent calls, or raise admission.calls-max.", 50),
    WATCHES("watches", "open watches", "Use another node, or raise watch.watchers-max.", 1_000),
    XDS_STREAMS("xds", "xDS streams", "Use another node, or raise xds.streams-max.", 1_000),
    PROBE_STREAMS("probes", "WatchProbes streams", "Close unused WatchProbes streams.", 1_000),
    /** Bytes of heap for requests, and for the state of calls and streams. */
    MEMORY(
            "memory",
            "memory for requests and streams",
            "Send fewer or smaller requests at a time, or raise admission.memory-bytes-max.",
            100),
    /** Bytes of responses that their clients have not received. */
    RESPONSES(
            "unsent",
            "unsent responses",
            "Read the pending responses first, or raise admission.unsent-bytes-max.",
            100),
    /** The part of those bytes that belongs to large lists. */
    LIST_RESPONSES(
            "bytes",
            "large responses in flight",
            "Read the pending list responses first, or raise admission.response-bytes-max.",
            100);

    /** The value of the {@code limit} label in the metric that counts rejected calls. */
    final String label;

    final String description;
    final String hint;
    final long retryMs;

    Resource(String label, String description, String hint, long retryMs) {
        this.label = label;
        this.description = description;
        this.hint = hint;
        this.retryMs = retryMs;
    }
}
