package io.meshkit.server.api.watch;

import io.meshkit.domain.access.Visibility;
import io.meshkit.domain.rows.PositionTokens;
import io.meshkit.domain.rows.PositionTokens.Purpose;
import io.meshkit.domain.summaries.RecordSummaries;
import io.meshkit.domain.visibility.VisibleChanges;
import io.meshkit.domain.watch.WatchFilter;
import io.meshkit.domain.watch.WatchTopics;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.StateSummary;
import io.meshkit.v1.WatchChange;
import io.meshkit.v1.WatchEvent;
import io.meshkit.v1.WatchEventType;
import io.meshkit.v1.WatchResponse;
import io.omnirelay.transport.EncodedMessage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * One revision from the journal (the change history) in the buffer from which watches are served. It caches its encoded
 * watch messages, so that it is not encoded again for each watcher.
 *
 * <p>Watchers with the same filter share the whole message, for up to {@link #SHARED_MAX} filters per revision.
 * Watchers with different filters that match the same events share the body, which is everything except the resume
 * token; that token is signed for one filter. Thread-safe.
 */
final class FeedItem {
    private static final int SHARED_MAX = 4;
    private static final byte[] NO_KEY = new byte[0];

    private final AuditEntry entry;
    /** Computed on first use, because a node may have no watchers. */
    private volatile @Nullable Set<String> topics;

    private final AtomicReferenceArray<@Nullable CachedMessage> cachedMessages = new AtomicReferenceArray<>(SHARED_MAX);
    private final AtomicInteger cachedMessageCount = new AtomicInteger();
    /** The cached bodies, by {@link EventParts#index}. */
    private final AtomicReferenceArray<@Nullable CachedBody> bodies =
            new AtomicReferenceArray<>(EventParts.COMBINATIONS);

    private record CachedMessage(byte[] filter, EventParts parts, EncodedMessage message) {}

    private record CachedBody(List<WatchEventType> types, EncodedBody encoded) {}

    FeedItem(AuditEntry entry) {
        this.entry = entry;
    }

    long revision() {
        return entry.getRevision();
    }

    /** Returns the topics of its changes: the keys by which interested watchers are looked up. */
    Set<String> topics() {
        Set<String> known = topics;
        if (known == null) {
            known = new HashSet<>();
            for (RecordChange change : entry.getChangesList()) {
                known.addAll(WatchTopics.of(change));
            }
            topics = known;
        }
        return known;
    }

    /** Returns the message with the changes that match the filter, or null if none does. */
    @Nullable
    EncodedMessage message(WatchFilter filter, byte[] filterHash, PositionTokens tokens, EventParts parts) {
        if (!filter.mayMatch(topics())) {
            return null;
        }
        int cachedCount = Math.min(cachedMessageCount.get(), SHARED_MAX);
        for (int i = 0; i < cachedCount; i++) {
            CachedMessage candidate = cachedMessages.get(i);
            if (candidate != null && candidate.parts().equals(parts) && Arrays.equals(candidate.filter(), filterHash)) {
                return candidate.message();
            }
        }
        List<WatchEventType> types = eventTypes(filter);
        if (types == null) {
            return null;
        }
        String token = tokens.sign(Purpose.RESUME, revision(), filterHash, NO_KEY);
        EncodedMessage message = body(filter, types, parts).withToken(token);
        int slot = cachedMessageCount.getAndUpdate(count -> Math.min(count + 1, SHARED_MAX));
        if (slot < SHARED_MAX) {
            cachedMessages.set(slot, new CachedMessage(filterHash, parts, message));
        }
        return message;
    }

    /** Returns each change's event type under the filter (UNSPECIFIED for no match), or null if none matches. */
    private @Nullable List<WatchEventType> eventTypes(WatchFilter filter) {
        List<WatchEventType> types = new ArrayList<>(entry.getChangesCount());
        boolean hasMatch = false;
        for (RecordChange change : entry.getChangesList()) {
            WatchEventType type = filter.eventOf(change);
            hasMatch |= type != WatchEventType.WATCH_EVENT_TYPE_UNSPECIFIED;
            types.add(type);
        }
        return hasMatch ? types : null;
    }

    private EncodedBody body(WatchFilter filter, List<WatchEventType> types, EventParts parts) {
        if (filter.isReplicated()) {
            return bodyForReplication(types);
        }
        if (filter.visibility() != null) {
            // The same events can have different content for callers with different rights.
            return EncodedBody.of(response(types, parts, filter.visibility()), "change");
        }
        CachedBody cached = bodies.get(parts.index());
        if (cached != null && cached.types().equals(types)) {
            return cached.encoded();
        }
        EncodedBody encoded = EncodedBody.of(response(types, parts, null), "change");
        bodies.set(parts.index(), new CachedBody(types, encoded));
        return encoded;
    }

    /** Returns the body for another region's replication watch, which also needs the change's origin. */
    private EncodedBody bodyForReplication(List<WatchEventType> types) {
        WatchResponse.Builder response = response(types, EventParts.NONE, null).toBuilder();
        if (entry.hasOrigin()) {
            response.getChangeBuilder().setOrigin(entry.getOrigin());
        }
        return EncodedBody.of(response.build(), "change");
    }

    private WatchResponse response(List<WatchEventType> types, EventParts parts, @Nullable Visibility visibility) {
        WatchChange.Builder change = WatchChange.newBuilder()
                .setTime(entry.getTime())
                .setActor(entry.getActor())
                .setVerb(entry.getVerb())
                .setReason(entry.getReason())
                .setChangeTicket(entry.getChangeTicket())
                .setRequestId(entry.getRequestId());
        for (int i = 0; i < types.size(); i++) {
            if (types.get(i) != WatchEventType.WATCH_EVENT_TYPE_UNSPECIFIED) {
                RecordChange whole = entry.getChanges(i);
                RecordChange visible = visibility == null ? whole : VisibleChanges.of(visibility, whole);
                change.addEvents(event(types.get(i), visible, i, parts));
            }
        }
        return WatchResponse.newBuilder()
                .setRevision(revision())
                .setChange(change)
                .build();
    }

    private static WatchEvent event(WatchEventType type, RecordChange change, int position, EventParts parts) {
        WatchEvent.Builder event = WatchEvent.newBuilder()
                .setType(type)
                .setKind(change.getKind())
                .setName(change.getName())
                .setPosition(position);
        if (change.hasAfter()) {
            event.setRecord(change.getAfter());
            StateSummary summary = parts.summary() ? RecordSummaries.of(change.getAfter()) : null;
            if (summary != null) {
                event.setSummary(summary);
            }
        }
        if (change.hasBefore() && (parts.previous() || !change.hasAfter())) {
            event.setPrevious(change.getBefore());
        }
        return event.build();
    }
}
