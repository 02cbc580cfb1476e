package io.meshkit.jepsen.run;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.meshkit.api.RegistryException;
import io.meshkit.client.ResyncReason;
import io.meshkit.client.WatchListener;
import io.meshkit.jepsen.client.Outcome;
import io.meshkit.jepsen.history.EventType;
import io.meshkit.jepsen.history.HistoryWriter;
import io.meshkit.jepsen.history.JsonObjects;
import io.meshkit.jepsen.workload.RecordMapping;
import io.meshkit.v1.WatchChange;
import io.meshkit.v1.WatchEvent;
import io.meshkit.v1.WatchResponse;
import org.jspecify.annotations.Nullable;

/**
 * Records everything that one watch receives in a fault test's history (its event log), from which a checker later
 * verifies that no change was lost or reordered. Called on the watch's thread, but the position may be read from any
 * thread.
 */
final class WatchRecorder implements WatchListener {
    private static final long NO_POSITION = -1;

    private final String watcherName;
    private final @Nullable String key;
    private final HistoryWriter history;
    private final RecordMapping recordMapping;
    private String node = "";
    private boolean isCompacted;
    private volatile long position = NO_POSITION;
    private volatile boolean ended;
    private volatile String lastError = "";

    /** @param document the only config document that is watched, or empty for all */
    WatchRecorder(String watcherName, String document, HistoryWriter history, RecordMapping recordMapping) {
        this.watcherName = watcherName;
        this.key = document.isEmpty() ? null : recordMapping.key("config", document);
        this.history = history;
        this.recordMapping = recordMapping;
    }

    boolean hasBegun() {
        return position != NO_POSITION;
    }

    boolean hasEnded() {
        return ended;
    }

    /** Returns the revision up to which the watch has received everything. */
    long position() {
        return position;
    }

    @Override
    public void onMessage(WatchResponse message) {
        long revision = message.getRevision();
        switch (message.getEventCase()) {
            case OPENED -> {
                if (isCompacted) {
                    append("watch-compacted", "rev", message.getOpened().getLowWatermarkRevision());
                    isCompacted = false;
                }
                append("watch-start", "from", revision);
            }
            case CHANGE -> append("watch-event", changeToJson(revision, message.getChange()));
            case BOOKMARK, SYNCED -> append("watch-bookmark", "rev", revision);
            case STATE, EVENT_NOT_SET -> {}
        }
        position = Math.max(position, revision);
    }

    private JsonObject changeToJson(long revision, WatchChange change) {
        JsonArray changes = new JsonArray();
        for (WatchEvent event : change.getEventsList()) {
            String name = recordMapping.key(event.getKind(), event.getName());
            if (name != null) {
                JsonObject eventJson = new JsonObject();
                eventJson.addProperty("key", name);
                eventJson.add("value", event.hasRecord() ? recordMapping.value(event.getRecord()) : JsonNull.INSTANCE);
                changes.add(eventJson);
            }
        }
        return JsonObjects.of("rev", revision, "changes", changes);
    }

    @Override
    public void onConnected(String nodeId) {
        node = nodeId;
        if (position != NO_POSITION && !isCompacted) {
            append("watch-resume", "from", position);
        }
    }

    @Override
    public void onDisconnected(RegistryException cause) {
        lastError = Outcome.errorName(cause) + ": " + cause.getMessage();
    }

    /** Compaction is the only legitimate reason for a resync. The checker does not accept any other. */
    @Override
    public void onResync(ResyncReason reason, String detail) {
        if (reason == ResyncReason.COMPACTED) {
            isCompacted = true;
        } else {
            append("watch-lost", new JsonPrimitive(reason + ": " + detail));
        }
    }

    @Override
    public void onClosed(@Nullable RegistryException failure) {
        ended = true;
        if (failure == null) {
            append("watch-end", JsonNull.INSTANCE);
        } else {
            lastError = Outcome.errorName(failure) + ": " + failure.getMessage();
            append("watch-broken", new JsonPrimitive(lastError));
        }
    }

    private void append(String eventName, String fieldName, long number) {
        append(eventName, JsonObjects.of(fieldName, number));
    }

    private void append(String eventName, JsonElement value) {
        history.append(watcherName, EventType.INFO, eventName, key, value, JsonObjects.of("node", node));
    }

    @Override
    public String toString() {
        return watcherName + " is at revision " + position + (lastError.isEmpty() ? "" : ", after " + lastError);
    }
}
