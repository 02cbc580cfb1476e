package io.meshkit.jepsen.workload;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.RegistryRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Maps the registry's records that a workload makes to keys and values of the history. */
public interface Records {
    /** For workloads without records to read at the end. */
    Records NONE = new Records() {
        @Override
        public boolean areJudged() {
            return false;
        }

        @Override
        public @Nullable String key(String kind, String name) {
            return null;
        }

        @Override
        public JsonElement value(RegistryRecord record) {
            throw new IllegalStateException("not judged");
        }

        @Override
        public List<RegistryRecord> all(Reader reader) {
            return List.of();
        }
    };

    /** Calls reads on one node. */
    @FunctionalInterface
    interface Reader {
        <Q extends Message, R extends Message> R call(MethodDescriptor<Q, R> method, Q request);
    }

    /** Whether to read the audit log and the state after the run has healed. */
    boolean areJudged();

    /**
     * The key of a record.
     *
     * @param kind as in the audit log: peer, cluster, shard or config
     * @return null if the record is not one of this workload's
     */
    @Nullable
    String key(String kind, String name);

    /** The value of a record that has a key. */
    JsonElement value(RegistryRecord record);

    /** All records of the kinds that the workload makes. */
    List<RegistryRecord> all(Reader reader);

    /** What the entry did to these records, for the history: key and value, which is null after a deletion. */
    default JsonArray changes(AuditEntry entry) {
        JsonArray changes = new JsonArray();
        for (RecordChange change : entry.getChangesList()) {
            String key = key(change.getKind(), change.getName());
            if (key != null) {
                JsonObject one = new JsonObject();
                one.addProperty("key", key);
                one.add("value", change.hasAfter() ? value(change.getAfter()) : JsonNull.INSTANCE);
                changes.add(one);
            }
        }
        return changes;
    }
}
