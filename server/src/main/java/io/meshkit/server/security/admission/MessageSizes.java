package io.meshkit.server.security.admission;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.grpc.InternalMetadata;
import io.grpc.Metadata;
import io.omnirelay.transport.EncodedMessage;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Estimates the memory that protobuf messages occupy when encoded, rendered as JSON or parsed, so that admission
 * control can charge it to the caller. A parsed message can take 30 times as much as its encoded form.
 */
public final class MessageSizes {
    /** The estimated size of one object: a message, a string with its array, or a hash table entry. */
    private static final int OBJECT_BYTES = 48;

    /** The estimated bytes of JSON for each byte of protobuf. */
    private static final int JSON_PER_PROTOBUF = 3;
    /** Messages of at least this size are scanned for control characters. */
    private static final int SCANNED_BYTES_MIN = 16 << 10;

    /** The repeated and message-typed fields of each message type. */
    private static final Map<Descriptor, List<FieldDescriptor>> NESTED_FIELDS = new ConcurrentHashMap<>();

    private MessageSizes() {}

    /** Returns the size of the message's protobuf encoding. */
    static long encoded(Object message) {
        return switch (message) {
            case Message parsed -> parsed.getSerializedSize();
            case EncodedMessage encoded -> encoded.bytes();
            case byte[] bytes -> bytes.length;
            default -> throw new IllegalArgumentException("unknown kind of message: " + message.getClass());
        };
    }

    /** Estimates the size in JSON, which adds field names and escapes a control character as six characters. */
    static long inJson(Object message) {
        long bytes = encoded(message);
        if (bytes < SCANNED_BYTES_MIN) {
            return JSON_PER_PROTOBUF * bytes;
        }
        List<byte[]> parts = message instanceof EncodedMessage encoded
                ? encoded.protobuf()
                : List.of(((Message) message).toByteArray());
        long controlBytes = 0;
        for (byte[] part : parts) {
            for (byte value : part) {
                controlBytes += value >= 0 && value < ' ' ? 1 : 0;
            }
        }
        return JSON_PER_PROTOBUF * (bytes + controlBytes);
    }

    /** Estimates the heap that a parsed message uses. A string can take two bytes for each encoded byte. */
    static long inHeap(Object message) {
        return 2 * encoded(message) + (message instanceof Message parsed ? objectOverhead(parsed) : 0);
    }

    /** Estimates the heap that a message uses, excluding the contents of its strings and byte arrays. */
    public static long objectOverhead(Message message) {
        return OBJECT_BYTES * countObjects(message);
    }

    static long ofHeaders(Metadata headers) {
        long bytes = 0;
        for (byte[] part : InternalMetadata.serialize(headers)) {
            // Each part is the name or the value of a header, so a header counts as one object.
            bytes += OBJECT_BYTES / 2 + part.length;
        }
        return bytes;
    }

    private static long countObjects(Message message) {
        if (message instanceof Struct struct) {
            return countObjects(struct);
        }
        long count = 1;
        for (FieldDescriptor field :
                NESTED_FIELDS.computeIfAbsent(message.getDescriptorForType(), MessageSizes::nestedFields)) {
            if (!field.isRepeated()) {
                count += message.hasField(field) ? countObjects((Message) message.getField(field)) : 0;
            } else if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
                count += message.getRepeatedFieldCount(field);
            } else {
                for (Object element : (List<?>) message.getField(field)) {
                    // A map entry counts as three more objects, for its key, its value and its hash table entry.
                    count += countObjects((Message) element) + (field.isMapField() ? 3 : 0);
                }
            }
        }
        return count;
    }

    /**
     * Counts a Struct's objects without protobuf reflection, which would copy every map. The constants approximate the
     * wrapper, map and entry objects.
     */
    private static long countObjects(Struct struct) {
        long count = 2;
        for (Value value : struct.getFieldsMap().values()) {
            count += 3 + countObjects(value);
        }
        return count;
    }

    private static long countObjects(Value value) {
        if (value.hasStructValue()) {
            return 1 + countObjects(value.getStructValue());
        }
        long count = 2;
        for (Value element : value.getListValue().getValuesList()) {
            count += countObjects(element);
        }
        return count;
    }

    private static List<FieldDescriptor> nestedFields(Descriptor type) {
        return type.getFields().stream()
                .filter(field -> field.isRepeated() || field.getJavaType() == FieldDescriptor.JavaType.MESSAGE)
                .toList();
    }
}
