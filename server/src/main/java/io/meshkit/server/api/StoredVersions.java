package io.meshkit.server.api;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.options.VerbKind;
import io.meshkit.server.runtime.calls.Deadline;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Looks up the stored version of a record that a request contains, by calling its {@code Get} RPC with the caller's
 * permissions. Request validation uses this to tolerate an invalid value that is already stored.
 */
final class StoredVersions {
    private static final Map<String, Rpc> READ_RPCS = Contract.rpcs().stream()
            .filter(rpc -> rpc.kind() == VerbKind.VERB_KIND_READ)
            .collect(Collectors.toUnmodifiableMap(Rpc::name, rpc -> rpc));

    private static final Set<ErrorCode> CODES_MEANING_ABSENT =
            Set.of(ErrorCode.NOT_FOUND, ErrorCode.FORBIDDEN, ErrorCode.INVALID_REQUEST);

    private StoredVersions() {}

    /**
     * Returns the stored record, or empty if there is none or the caller may not read it.
     *
     * @throws RegistryException if the read fails for another reason
     */
    static Optional<Message> find(Reads reads, Message record, Deadline deadline) {
        Descriptor type = record.getDescriptorForType();
        Rpc getRpc = READ_RPCS.get("Get" + type.getName());
        if (getRpc == null) {
            return Optional.empty();
        }
        Message.Builder request = getRpc.requestPrototype().newBuilderForType();
        for (String name : List.of("id", "name", "namespace", "shard_id")) {
            FieldDescriptor recordField = type.findFieldByName(name);
            FieldDescriptor requestField = request.getDescriptorForType().findFieldByName(name);
            if (recordField != null && requestField != null) {
                request.setField(requestField, record.getField(recordField));
            }
        }
        try {
            return reads.execute(request.build(), getRpc.responsePrototype(), deadline).getAllFields().values().stream()
                    .filter(record.getClass()::isInstance)
                    .map(Message.class::cast)
                    .findFirst();
        } catch (RegistryException e) {
            if (CODES_MEANING_ABSENT.contains(e.code())) {
                return Optional.empty();
            }
            throw e;
        }
    }
}
