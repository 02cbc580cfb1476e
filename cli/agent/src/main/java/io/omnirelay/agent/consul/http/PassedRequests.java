package io.omnirelay.agent.consul.http;

import com.google.common.base.Ascii;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Counts the requests that only the old Consul agent could answer, by their kind. Thread-safe. */
public final class PassedRequests {
    private static final int KINDS_MAX = 200;
    private static final int TEXT_CHARS_MAX = 512;

    /** The rest of a path is left out, because it can be the id of a token or a session. */
    private static final Pattern ENDPOINT =
            Pattern.compile("/v1/(kv/[^/]*|(catalog|health)/.*|[a-z-]+(/[a-z-]+(?=/|$)){0,2})");

    /** One kind of request, with the reason and the time of the last one. */
    public record Usage(String kind, String reason, long count, int open, Instant last) {}

    private final Map<String, Usage> byKind = new TreeMap<>();

    public static String kindOf(Request request) {
        Matcher endpoint = ENDPOINT.matcher(request.path());
        return request.method() + " " + (endpoint.lookingAt() ? endpoint.group() : "/");
    }

    public synchronized Call begin(String kind, String reason) {
        String key = Ascii.truncate(kind, TEXT_CHARS_MAX, "...");
        Call call = new Call(
                byKind.size() < KINDS_MAX || byKind.containsKey(key) ? key : "Others",
                Ascii.truncate(reason, TEXT_CHARS_MAX, "..."));
        byKind.merge(
                call.kind,
                new Usage(call.kind, call.reason, 1, 1, Instant.now()),
                (old, _) -> new Usage(old.kind, old.reason, old.count + 1, old.open + 1, old.last));
        return call;
    }

    /** Returns the kinds that have an open request, or have had one after the given time. */
    public synchronized List<Usage> since(Instant time) {
        return byKind.values().stream()
                .filter(usage -> usage.open > 0 || usage.last.isAfter(time))
                .toList();
    }

    private synchronized void end(Call call) {
        byKind.computeIfPresent(
                call.kind,
                (kind, old) -> call.discarded
                        ? new Usage(kind, old.reason, old.count - 1, old.open - 1, old.last)
                        : new Usage(kind, call.reason, old.count, old.open - 1, Instant.now()));
        byKind.computeIfPresent(call.kind, (_, usage) -> usage.count == 0 ? null : usage);
    }

    /** A request that Consul has not answered yet. */
    public final class Call implements AutoCloseable {
        private final String kind;
        private final String reason;
        private boolean discarded;

        private Call(String kind, String reason) {
            this.kind = kind;
            this.reason = reason;
        }

        /** Does not count the request, because Consul had no answer to it either. */
        public void discard() {
            discarded = true;
        }

        @Override
        public void close() {
            end(this);
        }
    }
}
