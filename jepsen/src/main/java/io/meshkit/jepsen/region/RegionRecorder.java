package io.meshkit.jepsen.region;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.meshkit.jepsen.history.EventType;
import io.meshkit.jepsen.history.HistoryWriter;
import io.meshkit.jepsen.history.JsonObjects;
import io.meshkit.jepsen.workload.DocumentRegisters;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.AuditServiceGrpc;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigServiceGrpc;
import io.meshkit.v1.ListAuditRequest;
import io.meshkit.v1.ListAuditResponse;
import io.meshkit.v1.ListConfigRequest;
import io.meshkit.v1.ListConfigResponse;
import io.meshkit.v1.ListLostChangesRequest;
import io.meshkit.v1.ListLostChangesResponse;
import io.meshkit.v1.PageRequest;
import io.meshkit.v1.Replication;
import io.meshkit.v1.ReplicationPosition;
import java.io.IOException;

/**
 * Writes the multi-region fault test's events to the test history, the event log that the replication checkers verify
 * afterwards. The events are promotions of a region to primary, samples of a region's config documents, its audit log,
 * and the changes that it lost in a forced failover. The package {@code history} describes the format.
 */
final class RegionRecorder {
    private static final int PAGE_SIZE = 500;

    private final HistoryWriter history;

    RegionRecorder(HistoryWriter history) {
        this.history = history;
    }

    private void append(String eventName, TestRegion region, JsonElement value) {
        history.append("regions", EventType.INFO, eventName, region.name(), value);
    }

    /** Records that a promotion is about to be requested. */
    void recordPromotionRequest(TestRegion region, String scenario) {
        append("promote", region, new JsonPrimitive(scenario));
    }

    void recordPromotion(TestRegion region, Replication replication) {
        JsonObject value = new JsonObject();
        value.addProperty("epoch", replication.getEpochsList().getLast().getEpoch());
        value.addProperty("forced", replication.getFailover().getForced());
        append("promoted", region, value);
    }

    /** Records the changes that a former primary lists as lost, and returns its count of lost records. */
    long recordLostChanges(TestRegion region) throws IOException, InterruptedException {
        JsonArray entries = new JsonArray();
        ListLostChangesRequest.Builder request = ListLostChangesRequest.newBuilder();
        ListLostChangesResponse page;
        do {
            page = RegionPoller.retry(
                    "the lost changes", () -> region.admin().replication().lostChanges(request.build()));
            for (AuditEntry entry : page.getEntriesList()) {
                entries.add(toJson(entry));
                request.setAfterSequence(entry.getOrigin().getAfter().getSequence());
            }
        } while (page.getEntriesCount() > 0);
        append("lost", region, JsonObjects.of("records", page.getLostRecords(), "entries", entries));
        return page.getLostRecords();
    }

    /**
     * Records the region's config documents. {@code isFinal} means that writes have stopped and the region has caught
     * up.
     */
    void recordDocuments(TestRegion region, boolean isFinal) throws IOException, InterruptedException {
        ListConfigRequest request = ListConfigRequest.newBuilder()
                .setPage(PageRequest.newBuilder().setSize(RegionWriters.KEYS))
                .build();
        ListConfigResponse page = RegionPoller.retry(
                "the records of " + region.name(),
                () -> region.admin().call(ConfigServiceGrpc.getListConfigMethod(), request));
        JsonObject state = new JsonObject();
        for (ConfigDocument document : page.getConfigsList()) {
            state.add(
                    document.getName().substring(DocumentRegisters.PREFIX.length()), DocumentRegisters.value(document));
        }
        JsonObject value = JsonObjects.of("rev", page.getReadInfo().getRevision(), "state", state);
        append(isFinal ? "last-records" : "records", region, value);
    }

    /** Records the region's audit entries for replicated changes, which have an origin, and for rejoins. */
    void recordAuditLog(TestRegion region) {
        ListAuditRequest request = ListAuditRequest.newBuilder()
                .setPage(PageRequest.newBuilder().setSize(PAGE_SIZE))
                .build();
        for (ListAuditResponse page : region.admin().pages(AuditServiceGrpc.getListAuditMethod(), request)) {
            JsonArray entries = new JsonArray();
            page.getEntriesList().stream()
                    .filter(entry -> entry.hasOrigin() || entry.getVerb().equals("RejoinRegion"))
                    .forEach(entry -> entries.add(toJson(entry)));
            append("log", region, entries);
        }
    }

    private static JsonObject toJson(AuditEntry entry) {
        JsonObject json = JsonObjects.of("rev", entry.getRevision());
        if (entry.hasOrigin()) {
            // The region that wrote the change, and the replication positions before and after it.
            json.addProperty("origin", entry.getOrigin().getRegion());
            json.add("before", toJson(entry.getOrigin().getBefore()));
            json.add("after", toJson(entry.getOrigin().getAfter()));
            json.addProperty("request", entry.getRequestId());
            json.add("changes", DocumentRegisters.RECORDS.changes(entry));
        }
        return json;
    }

    private static JsonArray toJson(ReplicationPosition position) {
        JsonArray json = new JsonArray();
        json.add(position.getEpoch());
        json.add(position.getSequence());
        return json;
    }
}
