package io.meshkit.server.api.compat;

import com.google.protobuf.Timestamp;
import io.meshkit.v1.Leadership;
import io.meshkit.v1.WatchChange;
import io.meshkit.v1.WatchEvent;
import io.meshkit.v1.WatchEventType;
import io.meshkit.v1.WatchResponse;
import io.omnirelay.mesh.control.v1.LeadershipEvent;
import io.omnirelay.mesh.control.v1.LeadershipEventKind;
import io.omnirelay.mesh.control.v1.LeadershipToken;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Translates a watch of leaderships (the application's leader elections) into the events of the legacy OmniRelay
 * control API: who was elected, and how the previous leadership ended.
 *
 * <p>A new fencing token means an election. Other changes, such as a new candidate, produce no event. Stateless.
 */
final class LeadershipFeed implements WatchTranslator<LeadershipEvent> {
    private static final String NO_CORRELATION = new UUID(0, 0).toString();

    private final ScopeFilter filter;

    LeadershipFeed(ScopeFilter filter) {
        this.filter = filter;
    }

    @Override
    public List<LeadershipEvent> translate(WatchResponse message) {
        List<LeadershipEvent> events = new ArrayList<>();
        message.getState().getRecordsList().stream()
                .map(record -> record.getLeadership())
                .filter(leadership -> hasLeader(leadership) && filter.matches(leadership))
                .map(leadership -> event(
                        LeadershipEventKind.LEADERSHIP_EVENT_KIND_SNAPSHOT,
                        leadership,
                        "snapshot",
                        NO_CORRELATION,
                        leadership.getIssuedAt()))
                .forEach(events::add);
        message.getChange().getEventsList().stream()
                .filter(event -> filter.matches(event.getRecord().getLeadership())
                        || filter.matches(event.getPrevious().getLeadership()))
                .forEach(event -> addEvents(message.getChange(), event, events));
        return events;
    }

    static boolean hasLeader(Leadership leadership) {
        return !leadership.getLeaderId().isEmpty();
    }

    private static void addEvents(WatchChange change, WatchEvent event, List<LeadershipEvent> events) {
        Leadership before = event.getPrevious().getLeadership();
        Leadership after = event.getRecord().getLeadership();
        boolean isDeleted = event.getType() == WatchEventType.WATCH_EVENT_TYPE_DELETE;
        boolean elected = !isDeleted && hasLeader(after) && after.getFencingToken() != before.getFencingToken();
        String correlation = correlationId(change.getRequestId());
        if (hasLeader(before) && (elected || isDeleted || !hasLeader(after))) {
            events.add(event(endKind(change.getVerb()), before, change.getReason(), correlation, change.getTime()));
        }
        if (elected) {
            events.add(event(
                    LeadershipEventKind.LEADERSHIP_EVENT_KIND_ELECTED,
                    after,
                    change.getReason(),
                    correlation,
                    change.getTime()));
        }
    }

    /** Maps the RPC that ended a leadership to an event kind. SettleLeases is the command that expires leases. */
    private static LeadershipEventKind endKind(String verb) {
        return switch (verb) {
            case "Resign" -> LeadershipEventKind.LEADERSHIP_EVENT_KIND_STEPPED_DOWN;
            case "SettleLeases" -> LeadershipEventKind.LEADERSHIP_EVENT_KIND_EXPIRED;
            default -> LeadershipEventKind.LEADERSHIP_EVENT_KIND_LOST;
        };
    }

    private static LeadershipEvent event(
            LeadershipEventKind kind, Leadership leadership, String reason, String correlation, Timestamp time) {
        return LeadershipEvent.newBuilder()
                .setKind(kind)
                .setScope(leadership.getScope())
                .setLeaderId(leadership.getLeaderId())
                .setToken(token(leadership))
                .setReason(reason)
                .setCorrelationId(correlation)
                .setOccurredAt(time)
                .build();
    }

    static LeadershipToken token(Leadership leadership) {
        return LeadershipToken.newBuilder()
                .setScope(leadership.getScope())
                .setScopeKind(leadership.getKind())
                .setLeaderId(leadership.getLeaderId())
                .setTerm(leadership.getTerm())
                .setFenceToken(leadership.getFencingToken())
                .setIssuedAt(leadership.getIssuedAt())
                .setExpiresAt(leadership.getExpiresAt())
                .putAllLabels(leadership.getLeaderLabelsMap())
                .build();
    }

    /** Derives a UUID from the request id, because legacy clients expect one. */
    private static String correlationId(String requestId) {
        return UUID.nameUUIDFromBytes(requestId.getBytes(StandardCharsets.UTF_8))
                .toString();
    }
}
