package io.meshkit.jepsen.workload;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.jepsen.client.NodeClient;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigServiceGrpc;
import io.meshkit.v1.GetConfigRequest;
import io.meshkit.v1.GetConfigResponse;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.PatchConfigRequest;
import io.meshkit.v1.RegistryRecord;
import org.jspecify.annotations.Nullable;

/**
 * Stores the registers (single read/write values) of fault-test workloads in the registry's config documents. Key
 * {@code k} is the document {@code jepsen.k}, and its value is the number in the field {@code v}.
 */
public final class DocumentRegisters {
    public static final String PREFIX = "jepsen.";
    private static final String VALUE_FIELD = "v";

    private DocumentRegisters() {}

    /** Returns the key's document, or null if it does not exist. */
    static @Nullable GetConfigResponse get(NodeClient client, String key) {
        try {
            return client.call(
                    ConfigServiceGrpc.getGetConfigMethod(),
                    GetConfigRequest.newBuilder().setName(PREFIX + key).build());
        } catch (RegistryException e) {
            if (e.code() == ErrorCode.NOT_FOUND) {
                return null;
            }
            throw e;
        }
    }

    /** Returns a request that writes a number to the key. */
    public static PatchConfigRequest patch(String key, JsonElement value, MutationOptions options) {
        return PatchConfigRequest.newBuilder()
                .setOptions(options)
                .setName(PREFIX + key)
                .setPatch(Struct.newBuilder()
                        .putFields(
                                VALUE_FIELD,
                                Value.newBuilder()
                                        .setNumberValue(value.getAsLong())
                                        .build()))
                .build();
    }

    /** Returns the register's value, or JSON null if the document is null. */
    public static JsonElement value(@Nullable ConfigDocument document) {
        if (document == null) {
            return JsonNull.INSTANCE;
        }
        Value value = document.getDocument().getFieldsOrDefault(VALUE_FIELD, Value.getDefaultInstance());
        if (value.hasNumberValue()) {
            return new JsonPrimitive((long) value.getNumberValue());
        }
        // The document holds no number. Return its text, which can still be compared between nodes.
        return new JsonPrimitive(document.getDocument().toString());
    }

    /**
     * Translates these documents to register keys and values, so that the registry's audit log and final state can be
     * compared with the operations that the test recorded.
     */
    public static final RecordMapping RECORDS = new RecordMapping() {
        @Override
        public boolean isChecked() {
            return true;
        }

        @Override
        public @Nullable String key(String kind, String name) {
            return kind.equals("config") && name.startsWith(PREFIX) ? name.substring(PREFIX.length()) : null;
        }

        @Override
        public JsonElement value(RegistryRecord record) {
            return DocumentRegisters.value(record.getConfig());
        }
    };
}
