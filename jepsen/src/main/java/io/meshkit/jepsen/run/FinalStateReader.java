package io.meshkit.jepsen.run;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.meshkit.jepsen.client.NodeClient;
import io.meshkit.jepsen.history.EventType;
import io.meshkit.jepsen.history.HistoryWriter;
import io.meshkit.jepsen.history.JsonObjects;
import io.meshkit.jepsen.workload.DocumentRegisters;
import io.meshkit.jepsen.workload.RecordMapping;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.AuditServiceGrpc;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigServiceGrpc;
import io.meshkit.v1.GetStateHashRequest;
import io.meshkit.v1.GetStateHashResponse;
import io.meshkit.v1.ListAuditRequest;
import io.meshkit.v1.ListAuditResponse;
import io.meshkit.v1.ListConfigRequest;
import io.meshkit.v1.ListConfigResponse;
import io.meshkit.v1.QuorumServiceGrpc;
import io.meshkit.v1.ReadLevel;
import io.meshkit.v1.ReadOptions;
import java.time.Duration;
import java.util.List;

/**
 * Reads one node's final state at the end of a fault test, after all faults are healed, and writes it to the test
 * history for the checkers. It always reads the state hashes, with which the nodes are compared. If the workload's
 * checkers need them, it also reads all registry records and the audit log.
 */
final class FinalStateReader {
    private static final String PROCESS = "final";
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration SAME_REVISION_TIMEOUT = Duration.ofSeconds(30);
    private static final int PAGE_SIZE = 500;

    private final NodeClient client;
    private final ReadOptions readOptions;
    private final HistoryWriter history;
    /** Maps the workload's registry records to the keys and values that its history uses. */
    private final RecordMapping recordMapping;

    /** @param revision the revision that the node must have reached */
    FinalStateReader(NodeClient client, long revision, HistoryWriter history, RecordMapping recordMapping) {
        this.client = client;
        this.readOptions = ReadOptions.newBuilder()
                .setLevel(ReadLevel.READ_LEVEL_AT_LEAST)
                .setMinRevision(revision)
                .build();
        this.history = history;
        this.recordMapping = recordMapping;
    }

    /**
     * Records the state hashes of all nodes. Hashes are comparable only at the same revision, and the registry still
     * makes changes of its own, such as expiring leases, so this retries for a while until the revisions agree.
     */
    static void recordHashes(List<FinalStateReader> nodes) {
        long startNanos = System.nanoTime();
        while (true) {
            List<GetStateHashResponse> hashes =
                    nodes.stream().map(FinalStateReader::readHash).toList();
            boolean comparable = hashes.stream()
                            .map(hash -> hash.getReadInfo().getRevision())
                            .distinct()
                            .count()
                    == 1;
            if (comparable || System.nanoTime() - startNanos > SAME_REVISION_TIMEOUT.toNanos()) {
                for (int i = 0; i < hashes.size(); i++) {
                    nodes.get(i).append(hashes.get(i));
                }
                return;
            }
        }
    }

    void recordStateAndAudit() {
        if (recordMapping.isChecked()) {
            // Read the state first. The registry still makes changes of its own, and the audit log must reach at least
            // the state's revision.
            recordState();
            recordAuditLog();
        }
    }

    private GetStateHashResponse readHash() {
        return client.call(
                QuorumServiceGrpc.getGetStateHashMethod(),
                GetStateHashRequest.newBuilder().setRead(readOptions).build(),
                CALL_TIMEOUT);
    }

    private void append(GetStateHashResponse hash) {
        JsonObject value = new JsonObject();
        value.addProperty("rev", hash.getReadInfo().getRevision());
        value.addProperty("chain", hash.getChainHash());
        value.addProperty("state", hash.getContentHash());
        append("hash", value, 0);
    }

    private void recordAuditLog() {
        ListAuditRequest.Builder request = ListAuditRequest.newBuilder().setRead(readOptions);
        request.getPageBuilder().setSize(PAGE_SIZE);
        ListAuditResponse page;
        do {
            page = client.call(AuditServiceGrpc.getListAuditMethod(), request.build(), CALL_TIMEOUT);
            JsonArray entries = new JsonArray();
            page.getEntriesList().forEach(entry -> entries.add(toJson(entry)));
            append("audit", entries, 0);
            request.getPageBuilder().setCursor(page.getNextCursor());
        } while (!page.getNextCursor().isEmpty());
    }

    private JsonObject toJson(AuditEntry entry) {
        JsonObject json = new JsonObject();
        json.addProperty("rev", entry.getRevision());
        json.addProperty("request", entry.getRequestId());
        json.addProperty("actor", entry.getActor());
        json.add("changes", recordMapping.changes(entry));
        return json;
    }

    private void recordState() {
        JsonObject state = new JsonObject();
        ListConfigRequest.Builder request = ListConfigRequest.newBuilder().setRead(readOptions);
        request.getPageBuilder().setSize(PAGE_SIZE);
        ListConfigResponse page;
        do {
            page = client.call(ConfigServiceGrpc.getListConfigMethod(), request.build(), CALL_TIMEOUT);
            for (ConfigDocument document : page.getConfigsList()) {
                String key = recordMapping.key("config", document.getName());
                if (key != null) {
                    state.add(key, DocumentRegisters.value(document));
                }
            }
            request.getPageBuilder().setCursor(page.getNextCursor());
        } while (!page.getNextCursor().isEmpty());
        append("state", state, page.getReadInfo().getRevision());
    }

    /** Adds an event to the history. A revision of 0 is omitted. */
    private void append(String eventName, JsonElement value, long revision) {
        JsonObject details = JsonObjects.of("node", client.node());
        if (revision > 0) {
            details.addProperty("rev", revision);
        }
        history.append(PROCESS, EventType.INFO, eventName, null, value, details);
    }
}
