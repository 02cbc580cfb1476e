package io.meshkit.jepsen.checker.registry;

import io.meshkit.jepsen.checker.Checker;
import io.meshkit.jepsen.checker.Findings;
import io.meshkit.jepsen.history.Event;
import io.meshkit.jepsen.history.History;
import java.util.TreeMap;

/**
 * Checks the watch events that a fault test recorded against the registry's audit log, which lists every change and is
 * read at the end. A {@link WatchProgress} does this for each watch. A watch must deliver every matching change
 * completely, in order and exactly once, even across reconnects, unless it reports compaction. A bookmark (a progress
 * notification) must not be ahead of the delivered changes.
 */
public final class WatchChecker extends Checker {
    static final String EVENTS = "watch events";
    private static final String WATCH_PROCESS_PREFIX = "watch-";

    public WatchChecker() {
        super("watch", EVENTS);
    }

    @Override
    public boolean appliesTo(History history) {
        return history.events().stream().anyMatch(WatchChecker::isWatchEvent)
                && !FinalReads.parse(history).longestAudit().isEmpty();
    }

    @Override
    protected void check(History history, Findings findings) {
        // Use the copy of the audit log that reaches the highest revision.
        TreeMap<Long, AuditRow> audit = FinalReads.parse(history).longestAudit();
        if (audit.isEmpty()) {
            findings.markUnknown("no audit log was read at the end");
            return;
        }
        TreeMap<String, WatchProgress> watches = new TreeMap<>();
        for (Event event : history.events()) {
            if (isWatchEvent(event)) {
                watches.computeIfAbsent(event.process(), process -> new WatchProgress(findings, audit))
                        .accept(event);
            }
        }
        findings.count("watches", watches.size());
    }

    private static boolean isWatchEvent(Event event) {
        return event.process().startsWith(WATCH_PROCESS_PREFIX);
    }
}
