package io.meshkit.server.security.access;

import io.meshkit.domain.StateMeta;
import io.meshkit.domain.access.TokenKind;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.RecordTokenUseRequest;
import io.meshkit.v1.RecordTokenUseRequest.TokenUse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Tracks when each access token was last presented to this node, until {@link TokenUseRecorder} writes that to the Raft
 * log. A token's use is written at most once an hour, so that read-only callers cause almost no writes.
 *
 * <p>Only valid tokens are tracked, which bounds the memory. Any thread may call {@link #recordUse}; the other methods must
 * be called by a single thread.
 */
public final class TokenUses {
    /** The recorded last use may be this much earlier than the real one. */
    static final long RECORD_INTERVAL_MS = TimeUnit.HOURS.toMillis(1);
    /** A use this soon after the previous one is ignored, to keep frequent calls cheap. */
    private static final long DEBOUNCE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final LongSupplier nanoClock;
    private final LongSupplier clockMs;
    /** The time of each token's last use, by token id, on the monotonic clock. */
    private final ConcurrentHashMap<String, Long> lastUseNanos = new ConcurrentHashMap<>();
    /** The time until which a token's use need not be written again, by token id. */
    private final Map<String, Long> skipUntilNanos = new HashMap<>();

    /**
     * @param nanoClock a monotonic clock
     * @param clockMs returns the current Unix time in milliseconds
     */
    public TokenUses(LongSupplier nanoClock, LongSupplier clockMs) {
        this.nanoClock = nanoClock;
        this.clockMs = clockMs;
    }

    /** Records that a valid token has just been presented. */
    public void recordUse(String id) {
        long now = nanoClock.getAsLong();
        Long previousUseNanos = lastUseNanos.get(id);
        if (previousUseNanos == null || now - previousUseNanos >= DEBOUNCE_NANOS) {
            lastUseNanos.put(id, now);
        }
    }

    /** A request that records token uses, with the time of each use (monotonic, in ns) by token id. */
    record Batch(RecordTokenUseRequest request, Map<String, Long> uses) {}

    /**
     * Returns the uses to write, split into requests that each fit into one command. Returns none while access
     * control has never been configured.
     */
    List<Batch> dueBatches(StoreView view) {
        long now = nanoClock.getAsLong();
        skipUntilNanos.values().removeIf(until -> until - now <= 0);
        List<Batch> due = new ArrayList<>();
        if (StateMeta.accessRevision(view) == 0) {
            return due;
        }
        RecordTokenUseRequest.Builder request = RecordTokenUseRequest.newBuilder();
        Map<String, Long> uses = new HashMap<>();
        for (Map.Entry<String, Long> use : lastUseNanos.entrySet()) {
            String id = use.getKey();
            if (skipUntilNanos.containsKey(id) || wasRecordedRecently(view, id, now)) {
                continue;
            }
            uses.put(id, use.getValue());
            request.addUses(TokenUse.newBuilder()
                    .setTokenId(id)
                    .setAgoMs(Math.max(0, TimeUnit.NANOSECONDS.toMillis(now - use.getValue()))));
            if (uses.size() == DomainLimits.TOKEN_USES_PER_COMMAND_MAX) {
                due.add(new Batch(request.build(), uses));
                request = RecordTokenUseRequest.newBuilder();
                uses = new HashMap<>();
            }
        }
        if (!uses.isEmpty()) {
            due.add(new Batch(request.build(), uses));
        }
        return due;
    }

    /** Returns true if any node has written a use of the token within the last hour. */
    private boolean wasRecordedRecently(StoreView view, String id, long now) {
        long writtenMs = TokenKind.lastUsedMs(view, id);
        long sinceMs = clockMs.getAsLong() - writtenMs;
        if (writtenMs == 0 || sinceMs >= RECORD_INTERVAL_MS) {
            return false;
        }
        // sinceMs is negative if this node's clock is behind. Clamp it, so that the wait never exceeds the interval.
        skipUntilNanos.put(id, now + TimeUnit.MILLISECONDS.toNanos(RECORD_INTERVAL_MS - Math.max(0, sinceMs)));
        return true;
    }

    /** Marks these uses as written. */
    void markRecorded(Batch batch) {
        long until = nanoClock.getAsLong() + TimeUnit.MILLISECONDS.toNanos(RECORD_INTERVAL_MS);
        batch.uses().forEach((id, use) -> {
            lastUseNanos.remove(id, use);
            skipUntilNanos.put(id, until);
        });
    }
}
