package io.meshkit.jepsen.workload;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import io.meshkit.api.RegistryException;
import io.meshkit.jepsen.client.NodeClient;
import io.meshkit.jepsen.client.Outcome;
import io.meshkit.jepsen.generator.Op;
import io.meshkit.jepsen.history.EventType;
import io.meshkit.v1.ConfigServiceGrpc;
import io.meshkit.v1.DeleteConfigRequest;
import io.meshkit.v1.GetConfigResponse;
import io.meshkit.v1.MutationOptions;

/**
 * Executes the register operations of fault-test workloads (read, write, cas and delete) on config documents.
 *
 * <p>The registry compares etags, not values. A cas (compare-and-set) therefore reads the document and, if it has the
 * expected value, writes it on the condition that the etag is unchanged. Otherwise it fails without effect.
 */
final class Registers {
    private Registers() {}

    static Completion execute(Op op, NodeClient client) {
        // As in Jepsen, f is the name of the operation.
        return switch (op.f()) {
            case "read" -> read(op, client);
            case "write" -> write(op, client);
            case "cas" -> cas(op, client);
            case "delete" -> delete(op, client);
            default -> throw new IllegalArgumentException("unknown operation: " + op);
        };
    }

    private static String key(Op op) {
        String key = op.key();
        if (key == null) {
            throw new IllegalArgumentException("the operation has no key: " + op);
        }
        return key;
    }

    /** Returns mutation options with the operation's request id, which is its detail "idem" (idempotency key). */
    static MutationOptions.Builder options(Op op) {
        return MutationOptions.newBuilder()
                .setRequestId(op.details().get("idem").getAsString());
    }

    private static Completion read(Op op, NodeClient client) {
        GetConfigResponse response = DocumentRegisters.get(client, key(op));
        return response == null
                ? new Completion(EventType.OK, JsonNull.INSTANCE)
                : new Completion(EventType.OK, DocumentRegisters.value(response.getConfig()))
                        .withDetail("rev", response.getReadInfo().getRevision());
    }

    private static Completion write(Op op, NodeClient client) {
        return Completion.succeeded(
                op.value(),
                client.call(
                                ConfigServiceGrpc.getPatchConfigMethod(),
                                DocumentRegisters.patch(
                                        key(op), op.value(), options(op).build()))
                        .getResult());
    }

    private static Completion cas(Op op, NodeClient client) {
        JsonArray expectedAndNew = op.value().getAsJsonArray();
        GetConfigResponse response;
        try {
            response = DocumentRegisters.get(client, key(op));
        } catch (RegistryException e) {
            return Completion.failed(op.value(), Outcome.errorName(e)); // Only reads were sent so far.
        }
        JsonElement currentValue = response == null ? JsonNull.INSTANCE : DocumentRegisters.value(response.getConfig());
        if (response == null || !currentValue.equals(expectedAndNew.get(0))) {
            return Completion.failed(op.value(), "another value");
        }
        return Completion.succeeded(
                op.value(),
                client.call(
                                ConfigServiceGrpc.getPatchConfigMethod(),
                                DocumentRegisters.patch(
                                        key(op),
                                        expectedAndNew.get(1),
                                        options(op)
                                                .setIfMatch(response.getEtag())
                                                .build()))
                        .getResult());
    }

    private static Completion delete(Op op, NodeClient client) {
        return Completion.succeeded(
                op.value(),
                client.call(
                                ConfigServiceGrpc.getDeleteConfigMethod(),
                                DeleteConfigRequest.newBuilder()
                                        .setOptions(options(op))
                                        .setName(DocumentRegisters.PREFIX + key(op))
                                        .build())
                        .getResult());
    }
}
