package io.meshkit.server.security.access;

import com.google.protobuf.Timestamp;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.DeniedAttempt;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Buffers denied calls until {@link DenialRecorder} writes them to the audit history. Denials are aggregated into one
 * row per principal, credential, RPC and error code, so that a flood of them stays small.
 *
 * <p>Unauthenticated attempts are not distinguished by RPC, so that callers without a credential cannot fill the
 * history. When the buffer is full, attempts that match no row are counted in an overflow row without an actor.
 * Thread-safe.
 */
public final class DenialBuffer {
    private final String node;
    private final IntSupplier rowsMax;
    private final LongSupplier clockMs;
    private final LinkedHashMap<Key, Row> rows = new LinkedHashMap<>();
    private @Nullable Row overflow;

    private record Key(String actor, String credential, String verb, ErrorCode code) {}

    private static final class Row {
        private final long firstMs;
        private long lastMs;
        private long count;
        private String verb = "";
        private String message = "";

        Row(long firstMs) {
            this.firstMs = firstMs;
        }

        void add(long nowMs, String lastVerb, String lastMessage) {
            count++;
            lastMs = nowMs;
            verb = lastVerb;
            message = lastMessage;
        }
    }

    /**
     * Creates an empty buffer.
     *
     * @param node the id of this node
     * @param rowsMax the maximum number of rows, ≥ 1
     * @param clockMs returns the current Unix time in milliseconds
     */
    public DenialBuffer(String node, IntSupplier rowsMax, LongSupplier clockMs) {
        this.node = node;
        this.rowsMax = rowsMax;
        this.clockMs = clockMs;
    }

    /**
     * Records a denial. Returns false if it was only counted in the overflow row.
     *
     * @param actor the caller's principal
     * @param verb the name of the RPC
     */
    public synchronized boolean add(ErrorCode code, String actor, String credential, String verb, String message) {
        long nowMs = clockMs.getAsLong();
        Key key = new Key(actor, credential, code == ErrorCode.UNAUTHENTICATED ? "" : verb, code);
        Row row = rows.get(key);
        if (row == null && rows.size() < rowsMax.getAsInt()) {
            row = new Row(nowMs);
            rows.put(key, row);
        }
        if (row != null) {
            row.add(nowMs, verb, message);
            return true;
        }
        if (overflow == null) {
            overflow = new Row(nowMs);
        }
        overflow.add(
                nowMs,
                "",
                "further denied attempts, not listed individually because denials.rows-held-max was reached");
        return false;
    }

    /** Removes and returns at most {@code max} (≥ 2) rows: the oldest ones, then the overflow row, if any. */
    public synchronized List<DeniedAttempt> take(int max) {
        List<DeniedAttempt> attempts = new ArrayList<>();
        Iterator<Map.Entry<Key, Row>> iterator = rows.entrySet().iterator();
        int regularRowsMax = overflow == null ? max : max - 1;
        while (iterator.hasNext() && attempts.size() < regularRowsMax) {
            Map.Entry<Key, Row> next = iterator.next();
            Key key = next.getKey();
            attempts.add(attempt(key.actor(), key.credential(), key.code().name(), next.getValue()));
            iterator.remove();
        }
        if (overflow != null) {
            attempts.add(attempt("", "", "", overflow));
            overflow = null;
        }
        return attempts;
    }

    private DeniedAttempt attempt(String actor, String credential, String code, Row row) {
        return DeniedAttempt.newBuilder()
                .setActor(sanitize(actor, DomainLimits.PRINCIPAL_BYTES_MAX))
                .setCredential(sanitize(credential, DomainLimits.PRINCIPAL_BYTES_MAX))
                .setVerb(sanitize(row.verb, DomainLimits.TEXT_BYTES_MAX))
                .setCode(code)
                .setMessage(sanitize(row.message, DomainLimits.DENIAL_MESSAGE_BYTES_MAX))
                .setCount(row.count)
                .setFirstAt(time(row.firstMs))
                .setLastAt(time(row.lastMs))
                .setNode(node)
                .build();
    }

    private static Timestamp time(long ms) {
        return Times.timestamp(ms);
    }

    /** Replaces control characters with spaces and truncates the text to {@code bytesMax} bytes of UTF-8. */
    static String sanitize(String text, int bytesMax) {
        StringBuilder clipped = new StringBuilder();
        int bytes = 0;
        for (int offset = 0; offset < text.length(); offset += Character.charCount(text.codePointAt(offset))) {
            int codePoint = text.codePointAt(offset);
            if (Character.isISOControl(codePoint) || Character.getType(codePoint) == Character.SURROGATE) {
                codePoint = ' ';
            }
            bytes += codePoint < 0x80 ? 1 : codePoint < 0x800 ? 2 : codePoint < 0x10000 ? 3 : 4;
            if (bytes > bytesMax) {
                break;
            }
            clipped.appendCodePoint(codePoint);
        }
        return clipped.toString();
    }
}
