package io.meshkit.server.api;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Duration;
import com.google.protobuf.ListValue;
import com.google.protobuf.Message;
import com.google.protobuf.Struct;
import com.google.protobuf.Timestamp;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.Value;
import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;
import io.meshkit.v1.RegistryRecord;
import io.omnirelay.transport.internal.MessageNesting;
import io.omnirelay.transport.internal.ValidTimes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Recursively validates a protobuf message. It discards unknown fields, and rejects or repairs values that cannot be
 * represented in JSON, such as invalid timestamps, unknown enum numbers and non-finite numbers.
 *
 * <p>A clean message is returned as it is, without being copied. Thread-safe.
 */
final class MessageSanitizer {
    /** For each type, the fields that can hold an invalid value or an unknown field. */
    private static final Map<Descriptor, FieldDescriptor[]> FIELDS_TO_CHECK = new ConcurrentHashMap<>();

    /** Decides what happens to an invalid time or enum number. */
    enum Mode {
        REFUSE,
        /** Like REFUSE, but accepts unknown enum numbers, which have a meaning in the legacy API's filters. */
        REFUSE_EXCEPT_ENUMS,
        /** Replaces a time by the nearest valid one, and an enum number by the default. */
        REPAIR
    }

    /** Can replace a message that contains an invalid value. */
    interface Fallback {
        /** Returns a valid replacement of the message, or throws the exception. */
        Message replace(Message message, InvalidValueException problem);
    }

    static final MessageSanitizer REPAIRING = new MessageSanitizer(Mode.REPAIR, (message, problem) -> {
        throw problem;
    });

    private final Mode mode;
    private final Fallback fallback;

    MessageSanitizer(Mode mode, Fallback fallback) {
        this.mode = mode;
        this.fallback = fallback;
    }

    /**
     * Returns the message without unknown fields.
     *
     * @throws InvalidValueException for the first invalid value
     */
    Message clean(Message message) {
        return switch (message) {
            case Timestamp time
            when !Timestamps.isValid(time) -> {
                throwUnlessRepairing(InvalidValueException.of(time));
                yield ValidTimes.nearest(time);
            }
            case Duration duration
            when !Durations.isValid(duration) -> {
                throwUnlessRepairing(InvalidValueException.of(duration));
                yield ValidTimes.nearest(duration);
            }
            case Struct document -> cleanStruct(document, 1);
            // Only a restore sends whole records. Leave them unchanged, so that it restores exactly what the backup
            // holds.
            case RegistryRecord record -> requireRestorable(record);
            default -> {
                try {
                    yield cleanFields(message);
                } catch (InvalidValueException e) {
                    yield fallback.replace(message, e);
                }
            }
        };
    }

    private void throwUnlessRepairing(InvalidValueException problem) {
        if (mode != Mode.REPAIR) {
            throw problem;
        }
    }

    private static Message requireRestorable(RegistryRecord record) {
        if (!MessageNesting.isRestorable(record)) {
            throw InvalidValueException.tooDeepToRestore();
        }
        return record;
    }

    // The same instance means that nothing was changed, which avoids comparing the content.
    @SuppressWarnings("ReferenceEquality")
    private Message cleanFields(Message message) {
        Message.Builder builder = hasUnknownFields(message)
                ? message.toBuilder().setUnknownFields(UnknownFieldSet.getDefaultInstance())
                : null;
        for (FieldDescriptor field :
                FIELDS_TO_CHECK.computeIfAbsent(message.getDescriptorForType(), MessageSanitizer::fieldsToCheck)) {
            if (field.isRepeated() ? message.getRepeatedFieldCount(field) == 0 : isAbsent(message, field)) {
                continue;
            }
            Object value = message.getField(field);
            Object cleanedValue;
            try {
                cleanedValue = field.isRepeated() ? cleanElements(field, (List<?>) value) : cleanSingleValue(value);
            } catch (InvalidValueException e) {
                throw e.prependField(field.getJsonName());
            }
            if (cleanedValue != value) {
                builder = (builder == null ? message.toBuilder() : builder).setField(field, cleanedValue);
            }
        }
        return builder == null ? message : builder.build();
    }

    private static boolean isAbsent(Message message, FieldDescriptor field) {
        return field.hasPresence() && !message.hasField(field);
    }

    @SuppressWarnings("ReferenceEquality")
    private List<?> cleanElements(FieldDescriptor field, List<?> elements) {
        List<Object> cleanedElements = null;
        for (int i = 0; i < elements.size(); i++) {
            Object element = elements.get(i);
            Object cleanedValue;
            try {
                cleanedValue = field.isMapField() ? cleanMapEntry((Message) element) : cleanSingleValue(element);
            } catch (InvalidValueException e) {
                throw field.isMapField() ? e : e.prependIndex(i);
            }
            if (cleanedValue != element) {
                cleanedElements = cleanedElements == null ? new ArrayList<>(elements) : cleanedElements;
                cleanedElements.set(i, cleanedValue);
            }
        }
        return cleanedElements == null ? elements : cleanedElements;
    }

    @SuppressWarnings("ReferenceEquality")
    private Message cleanMapEntry(Message entry) {
        Descriptor type = entry.getDescriptorForType();
        Object value = entry.getField(mapValue(type));
        try {
            Object cleanedValue = cleanSingleValue(value);
            return cleanedValue == value
                    ? entry
                    : entry.toBuilder().setField(mapValue(type), cleanedValue).build();
        } catch (InvalidValueException e) {
            // In a map entry, field 1 is the key and field 2 the value.
            throw e.prependField(entry.getField(type.findFieldByNumber(1)).toString());
        }
    }

    private Object cleanSingleValue(Object value) {
        if (!(value instanceof EnumValueDescriptor constant)) {
            return clean((Message) value);
        }
        if (mode == Mode.REFUSE_EXCEPT_ENUMS || constant.getType().findValueByNumber(constant.getNumber()) != null) {
            return constant;
        }
        throwUnlessRepairing(InvalidValueException.of(constant));
        return constant.getType().getValues().getFirst();
    }

    // JSON documents (Struct) use the generated accessors, because access by descriptor would copy each of their maps.

    @SuppressWarnings("ReferenceEquality")
    private static Struct cleanStruct(Struct struct, int depth) {
        requireDepth(depth);
        Struct.Builder builder =
                hasUnknownFields(struct) ? Struct.newBuilder().putAllFields(struct.getFieldsMap()) : null;
        for (Map.Entry<String, Value> member : struct.getFieldsMap().entrySet()) {
            Value cleanedValue;
            try {
                // The depth grows by two, because the map entry counts as a nested message too.
                cleanedValue = cleanValue(member.getValue(), depth + 2);
            } catch (InvalidValueException e) {
                throw e.prependField(member.getKey());
            }
            if (cleanedValue != member.getValue()) {
                builder = (builder == null ? struct.toBuilder() : builder).putFields(member.getKey(), cleanedValue);
            }
        }
        return builder == null ? struct : builder.build();
    }

    @SuppressWarnings("ReferenceEquality")
    private static ListValue cleanList(ListValue list, int depth) {
        requireDepth(depth);
        ListValue.Builder builder =
                hasUnknownFields(list) ? ListValue.newBuilder().addAllValues(list.getValuesList()) : null;
        for (int i = 0; i < list.getValuesCount(); i++) {
            Value cleanedValue;
            try {
                cleanedValue = cleanValue(list.getValues(i), depth + 1);
            } catch (InvalidValueException e) {
                throw e.prependIndex(i);
            }
            if (cleanedValue != list.getValues(i)) {
                builder = (builder == null ? list.toBuilder() : builder).setValues(i, cleanedValue);
            }
        }
        return builder == null ? list : builder.build();
    }

    @SuppressWarnings("ReferenceEquality")
    private static Value cleanValue(Value original, int depth) {
        requireDepth(depth);
        Value value = hasUnknownFields(original)
                ? original.toBuilder()
                        .setUnknownFields(UnknownFieldSet.getDefaultInstance())
                        .build()
                : original;
        return switch (value.getKindCase()) {
            case STRUCT_VALUE -> {
                Struct cleanedValue = cleanStruct(value.getStructValue(), depth + 1);
                yield cleanedValue == value.getStructValue()
                        ? value
                        : Value.newBuilder().setStructValue(cleanedValue).build();
            }
            case LIST_VALUE -> {
                ListValue cleanedValue = cleanList(value.getListValue(), depth + 1);
                yield cleanedValue == value.getListValue()
                        ? value
                        : Value.newBuilder().setListValue(cleanedValue).build();
            }
            case NUMBER_VALUE -> {
                if (!Double.isFinite(value.getNumberValue())) {
                    throw InvalidValueException.notFinite(value.getNumberValue());
                }
                yield value;
            }
            // Any enum number of a null value means null, so normalize it to 0.
            case NULL_VALUE ->
                value.getNullValueValue() == 0
                        ? value
                        : Value.newBuilder().setNullValueValue(0).build();
            case STRING_VALUE, BOOL_VALUE -> value;
            case KIND_NOT_SET -> throw InvalidValueException.withoutKind();
        };
    }

    private static void requireDepth(int depth) {
        if (depth > MessageNesting.DOCUMENT_MESSAGES_MAX) {
            throw InvalidValueException.tooDeep();
        }
    }

    private static boolean hasUnknownFields(Message message) {
        return !message.getUnknownFields().isEmpty();
    }

    private static FieldDescriptor[] fieldsToCheck(Descriptor type) {
        return type.getFields().stream()
                .filter(field -> {
                    JavaType valueType = (field.isMapField() ? mapValue(field.getMessageType()) : field).getJavaType();
                    return valueType == JavaType.MESSAGE || valueType == JavaType.ENUM;
                })
                .toArray(FieldDescriptor[]::new);
    }

    private static FieldDescriptor mapValue(Descriptor entry) {
        return entry.findFieldByNumber(2);
    }
}
