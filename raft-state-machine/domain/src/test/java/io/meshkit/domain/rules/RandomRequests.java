package io.meshkit.domain.rules;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.meshkit.domain.CommandHandlers;
import io.meshkit.domain.Commands;
import io.meshkit.domain.Make;
import io.meshkit.domain.RegistryStateMachine;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.domain.rpc.Requests;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.v1.Command;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.TransactRequest;
import io.meshkit.v1.TransactionOperation;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Makes requests of any mutation from its descriptor, so that a new RPC is generated without further code. */
final class RandomRequests {
    /** An empty request of each mutation that clients can send. */
    static final List<Message> PROTOTYPES = Command.getDescriptor().getOneofs().getFirst().getFields().stream()
            .map(field -> (Message) Command.getDefaultInstance().getField(field))
            .filter(prototype -> RpcRule.of(prototype) != null)
            .toList();

    private static final int ATTEMPTS_MAX = 20;

    private final Random random;
    private final Vocabulary vocabulary;

    RandomRequests(Random random, Collection<RegistryRecord> records) {
        this.random = random;
        this.vocabulary = new Vocabulary(random, records);
    }

    static Message prototypeOf(String rpcName) {
        return PROTOTYPES.stream()
                .filter(prototype -> Requests.rpcName(prototype).equals(rpcName))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the kind of record that the RPC returns, or "". */
    static String kindOf(Message request) {
        return CommandHandlers.forRequest(request).responsePrototype().getDescriptorForType().getFields().stream()
                .map(FieldDescriptor::getName)
                .filter(RecordKinds.names()::contains)
                .findFirst()
                .orElse("");
    }

    /** Returns a valid request, unless the vocabulary cannot make one. */
    Message next(Message prototype) {
        Message request;
        int attempts = 0;
        do {
            MutationOptions options = random.nextInt(5) == 0 ? MutationOptions.getDefaultInstance() : Make.TICKET;
            request = Requests.withOptions(fill(prototype.newBuilderForType(), kindOf(prototype)), options);
        } while (RegistryStateMachine.validate(Commands.wrap(request, "a")).isPresent() && ++attempts < ATTEMPTS_MAX);
        return request;
    }

    private Message fill(Message.Builder message, String kind) {
        if (message instanceof TransactRequest.Builder transaction) {
            List<FieldDescriptor> fields = TransactionOperation.getDescriptor().getFields();
            for (int i = random.nextInt(2); i >= 0; i--) {
                FieldDescriptor field = fields.get(random.nextInt(fields.size()));
                transaction.addOperationsBuilder().setField(field, next((Message)
                        TransactionOperation.getDefaultInstance().getField(field)));
            }
        }
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            Object value = vocabulary.valueOf(field, kind);
            if (value instanceof List<?> values) {
                message.setField(field, values);
            } else if (value != null && field.isRepeated()) {
                message.addRepeatedField(field, convert(message, field, value, kind));
            } else if (value != null) {
                message.setField(field, convert(message, field, value, kind));
            }
        }
        return message.build();
    }

    private Object convert(Message.Builder parent, FieldDescriptor field, Object value, String kind) {
        if (value instanceof Map.Entry<?, ?> entry) {
            return parent.newBuilderForField(field)
                    .setField(field.getMessageType().findFieldByName("key"), entry.getKey())
                    .setField(field.getMessageType().findFieldByName("value"), entry.getValue())
                    .build();
        }
        if (field.getJavaType() == FieldDescriptor.JavaType.ENUM) {
            return field.getEnumType().findValueByName((String) value);
        }
        return value.equals(Vocabulary.NESTED) ? fill(parent.newBuilderForField(field), kind) : value;
    }
}
