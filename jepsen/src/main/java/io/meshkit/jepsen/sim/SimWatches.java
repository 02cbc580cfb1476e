package io.meshkit.jepsen.sim;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import io.meshkit.domain.kernel.Journal;
import io.meshkit.jepsen.history.EventType;
import io.meshkit.jepsen.history.JsonObjects;
import io.meshkit.v1.AuditEntry;
import java.util.ArrayList;
import java.util.List;

/**
 * The watches of the simulated registry cluster, each of which subscribes to all changes. A watch receives changes as
 * its node applies them, and catches up from the journal (the stored change history) when it resumes at another node.
 * All deliveries are recorded in the history. Not thread-safe.
 */
final class SimWatches {
    private static final int NO_NODE = -1;

    private static final class Watch {
        private final String process;
        private int node = NO_NODE;
        private boolean started;
        /** Everything up to and including this revision was delivered. */
        private long position;

        Watch(int watchIndex) {
            process = "watch-" + watchIndex;
        }
    }

    private final SimHistory history;
    private final List<Watch> watches = new ArrayList<>();

    SimWatches(int count, SimHistory history) {
        this.history = history;
        for (int i = 0; i < count; i++) {
            watches.add(new Watch(i));
        }
    }

    int count() {
        return watches.size();
    }

    /** Starts or resumes the watch at a running node. */
    void attach(int watchIndex, SimNode node) {
        Watch watch = watches.get(watchIndex);
        recordEvent(watch, watch.started ? "watch-resume" : "watch-start", "from", watch.position);
        watch.started = true;
        watch.node = node.id;
        watch.position = Math.max(watch.position, node.watchResumeRevision(watch.position));
        catchUp(watch, node);
    }

    /** Advances the watch to its node's current revision without an event, like a Kubernetes watch bookmark. */
    void bookmark(int watchIndex, SimNode node) {
        Watch watch = watches.get(watchIndex);
        if (watch.node == node.id && node.state.revision() >= watch.position) {
            watch.position = node.state.revision();
            recordEvent(watch, "watch-bookmark", "rev", watch.position);
        }
    }

    /** Returns the watch's node, or −1 if it has none. */
    int node(int watchIndex) {
        return watches.get(watchIndex).node;
    }

    void onApplied(SimNode node, List<AuditEntry> entries) {
        for (Watch watch : watches) {
            if (watch.node == node.id) {
                entries.forEach(entry -> deliver(watch, entry));
            }
        }
    }

    /** Delivers the revisions that the node skipped by installing a snapshot. */
    void onSnapshotInstalled(SimNode node) {
        for (Watch watch : watches) {
            if (watch.node == node.id) {
                catchUp(watch, node);
            }
        }
    }

    void onCrashed(SimNode node) {
        for (Watch watch : watches) {
            if (watch.node == node.id) {
                watch.node = NO_NODE;
            }
        }
    }

    private void catchUp(Watch watch, SimNode node) {
        for (long revision = watch.position + 1; revision <= node.state.revision(); revision++) {
            AuditEntry entry = Journal.get(node.state.view(), revision);
            if (entry != null) {
                deliver(watch, entry);
            }
        }
    }

    private void deliver(Watch watch, AuditEntry entry) {
        if (entry.getRevision() > watch.position) {
            watch.position = entry.getRevision();
            history.add(
                    watch.process,
                    EventType.INFO,
                    "watch-event",
                    null,
                    SimHistory.auditEntryToJson(entry),
                    new JsonObject());
        }
    }

    private void recordEvent(Watch watch, String eventName, String fieldName, long revision) {
        JsonElement eventValue = revision < 0 ? JsonNull.INSTANCE : JsonObjects.of(fieldName, revision);
        history.add(watch.process, EventType.INFO, eventName, null, eventValue, new JsonObject());
    }
}
