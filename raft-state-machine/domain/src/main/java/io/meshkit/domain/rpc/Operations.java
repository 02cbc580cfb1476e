package io.meshkit.domain.rpc;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Message;
import io.meshkit.v1.Command;
import io.meshkit.v1.Credential;
import java.util.TreeMap;

/**
 * Puts a request, called the operation, into a {@link Command} of the Raft log, and takes it out again. Handlers use
 * this class directly; other code uses {@code Commands}, which documents these methods.
 */
public final class Operations {
    private static final OneofDescriptor OPERATION =
            Command.getDescriptor().getOneofs().getFirst();
    private static final TreeMap<String, FieldDescriptor> OPERATION_FIELDS = fieldsByMessageName(OPERATION);

    private Operations() {}

    public static boolean isMutation(Descriptor request) {
        return OPERATION_FIELDS.containsKey(request.getFullName());
    }

    public static Command wrapAsSystem(Message request, String principal) {
        return wrap(
                request,
                new Caller(
                        principal,
                        Credential.newBuilder().setMethod(Caller.SYSTEM).build()));
    }

    public static Command wrap(Message request, Caller caller) {
        return wrap(request, caller.principal()).toBuilder()
                .setCredential(caller.credential())
                .build();
    }

    public static Command wrap(Message request, String principal) {
        FieldDescriptor field =
                OPERATION_FIELDS.get(request.getDescriptorForType().getFullName());
        if (field == null) {
            throw new IllegalArgumentException(
                    "not a mutation: " + request.getDescriptorForType().getFullName());
        }
        return Command.newBuilder()
                .setPrincipal(principal)
                .setField(field, request)
                .build();
    }

    public static Message operation(Command command) {
        return (Message) command.getField(operationField(command));
    }

    /** Returns the command's field that holds the operation; its number is stable and never reused. */
    public static FieldDescriptor operationField(Command command) {
        FieldDescriptor field = command.getOneofFieldDescriptor(OPERATION);
        if (field == null) {
            throw new IllegalStateException("the command has no operation that this version knows; unknown fields: "
                    + command.getUnknownFields().asMap().keySet());
        }
        return field;
    }

    private static TreeMap<String, FieldDescriptor> fieldsByMessageName(OneofDescriptor oneof) {
        TreeMap<String, FieldDescriptor> fields = new TreeMap<>();
        for (FieldDescriptor field : oneof.getFields()) {
            fields.put(field.getMessageType().getFullName(), field);
        }
        return fields;
    }
}
