package io.meshkit.jepsen.workload;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.RegistryRecord;
import org.jspecify.annotations.Nullable;

/**
 * Maps the registry records that a fault-test workload writes to the keys and values of its history. The runner uses it
 * to record watch events, the audit log and the final state in a form that checkers can compare with the clients'
 * operations.
 */
public interface RecordMapping {
    /** For workloads whose records are not read at the end. */
    RecordMapping NONE = new RecordMapping() {
        @Override
        public boolean isChecked() {
            return false;
        }

        @Override
        public @Nullable String key(String kind, String name) {
            return null;
        }

        @Override
        public JsonElement value(RegistryRecord record) {
            throw new IllegalStateException("this workload does not map records to checked values");
        }
    };

    /** Returns true if the audit log and the state must be read at the end of the run. */
    boolean isChecked();

    /**
     * Returns a record's key in the history, or null if it does not belong to the workload.
     *
     * @param kind the kind's name in the audit log: peer, cluster, shard or config
     */
    @Nullable
    String key(String kind, String name);

    /** Returns a record's value in the history. */
    JsonElement value(RegistryRecord record);

    /** Returns the keys and new values that an audit entry changed. The value is null for a deletion. */
    default JsonArray changes(AuditEntry entry) {
        JsonArray changes = new JsonArray();
        for (RecordChange change : entry.getChangesList()) {
            String key = key(change.getKind(), change.getName());
            if (key != null) {
                JsonObject changeJson = new JsonObject();
                changeJson.addProperty("key", key);
                changeJson.add("value", change.hasAfter() ? value(change.getAfter()) : JsonNull.INSTANCE);
                changes.add(changeJson);
            }
        }
        return changes;
    }
}
