package io.meshkit.jepsen.checker.registry;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.meshkit.jepsen.checker.Findings;
import io.meshkit.jepsen.checker.JsonFields;
import io.meshkit.jepsen.history.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks the recorded events of one watch, in order, against the audit log of a fault test. It tracks the revision that
 * the watch has reached (its position), and reports changes that were skipped, repeated or altered. A bookmark is a
 * progress notification that carries only a revision. Not thread-safe.
 */
final class WatchProgress {
    /**
     * Marks the position as unknown: the watch started without an explicit revision, or was cancelled by compaction.
     */
    private static final long UNKNOWN_POSITION = -1;

    private final Findings findings;
    private final TreeMap<Long, AuditRow> audit;
    /** The watched key, or empty if the watch covers all keys. */
    private String key = "";
    /** The watch has delivered everything up to and including this revision. */
    private long position = UNKNOWN_POSITION;
    /** The event that set the position. */
    private @Nullable Event positionEvent;

    WatchProgress(Findings findings, TreeMap<Long, AuditRow> audit) {
        this.findings = findings;
        this.audit = audit;
    }

    void accept(Event event) {
        switch (event.opName()) {
            case "watch-start" -> {
                key = event.key() == null ? "" : event.key();
                moveTo(startRevision(event), event);
            }
            case "watch-resume" -> onResume(event);
            case "watch-event" -> onChange(event);
            case "watch-bookmark" -> onBookmark(event);
            case "watch-compacted" -> onCompacted(event);
            case "watch-end" -> {}
            // An unrecognized event type makes the verdict unknown.
            default -> findings.markUnknown("unknown type of watch event: " + event.opName());
        }
    }

    private static long startRevision(Event event) {
        JsonElement from = event.value() instanceof JsonObject value ? value.get("from") : null;
        Long revision = JsonFields.asNumber(from);
        return revision == null ? UNKNOWN_POSITION : revision;
    }

    /** Handles a reconnect. A watch may resume from an earlier position, and then repeated changes are expected. */
    private void onResume(Event event) {
        findings.count("watch resumptions", 1);
        long from = startRevision(event);
        if (position != UNKNOWN_POSITION && from > position) {
            findings.markUnknown(
                    event.process() + " resumed after a revision that it had not received, at index " + event.index());
        }
        moveTo(from, event);
    }

    private void onChange(Event event) {
        findings.count(WatchChecker.EVENTS, 1);
        AuditRow receivedRow = AuditRow.parse(event.value(), event);
        if (position != UNKNOWN_POSITION && receivedRow.revision() <= position) {
            reportViolation(
                    "a watch delivered a revision again, or out of order",
                    event,
                    "everything up to revision " + position + " had already been delivered");
            return;
        }
        checkNothingMissed(receivedRow.revision() - 1, event);
        AuditRow row = audit.get(receivedRow.revision());
        if (row == null) {
            if (receivedRow.revision() < audit.firstKey() || receivedRow.revision() > audit.lastKey()) {
                findings.markUnknown("the audit log ends before revision " + receivedRow.revision());
            } else {
                reportViolation(
                        "a watch delivered a revision that never existed", event, "the audit log does not have it");
            }
        } else if (!row.changesForWatchOn(key).equals(receivedRow.changes())) {
            reportViolation(
                    "a watch delivered a revision incompletely or incorrectly", event, "the audit log has " + row);
        }
        moveTo(receivedRow.revision(), event);
    }

    private void onBookmark(Event event) {
        findings.count("watch bookmarks", 1);
        long revision = JsonFields.number(JsonFields.object(event.value()), "rev");
        checkNothingMissed(revision, event);
        if (position != UNKNOWN_POSITION && revision < position) {
            reportViolation(
                    "a watch bookmark has an older revision than an earlier event",
                    event,
                    "everything up to revision " + position + " had been delivered");
            return;
        }
        moveTo(revision, event);
    }

    private void onCompacted(Event event) {
        findings.count("watches told of compaction", 1);
        long oldestRetainedRevision = JsonFields.number(JsonFields.object(event.value()), "rev");
        if (position != UNKNOWN_POSITION && oldestRetainedRevision <= position + 1) {
            reportViolation(
                    "a watch was cancelled unnecessarily",
                    event,
                    "revision " + (position + 1) + ", which it needed next, had not been compacted");
        }
        moveTo(UNKNOWN_POSITION, event);
    }

    /** Checks that every change for this watch in (position, to] was delivered. */
    private void checkNothingMissed(long to, Event event) {
        if (position == UNKNOWN_POSITION || to <= position) {
            return;
        }
        for (AuditRow row : audit.subMap(position, false, to, true).values()) {
            if (!row.changesForWatchOn(key).isEmpty()) {
                reportViolation("a watch skipped a change", event, "it never delivered " + row);
                return;
            }
        }
    }

    private void moveTo(long revision, Event event) {
        position = revision;
        positionEvent = event;
    }

    private void reportViolation(String description, Event event, String conclusion) {
        List<Event> events = new ArrayList<>();
        if (positionEvent != null) {
            events.add(positionEvent);
        }
        events.add(event);
        findings.violation(description, events, conclusion);
    }
}
