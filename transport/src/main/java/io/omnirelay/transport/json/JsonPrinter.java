package io.omnirelay.transport.json;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.FieldMask;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.ListValue;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.Struct;
import com.google.protobuf.Timestamp;
import com.google.protobuf.Value;
import com.google.protobuf.util.Durations;
import com.google.protobuf.util.FieldMaskUtil;
import com.google.protobuf.util.Timestamps;
import io.omnirelay.transport.internal.ValidTimes;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.core.JsonGenerator;

/**
 * Writes a protobuf message to a Jackson generator, for {@link ProtoJson}. The output is proto3 JSON, except that
 * 64-bit integers are numbers, enums have their short names, and {@code Any} holds base64. Fields are ordered by number
 * and map keys are sorted, so the output is deterministic.
 */
record JsonPrinter(JsonGenerator json, boolean printDefaults) {
    /** 2^53. Whole doubles below it are printed without a fraction. */
    private static final double EXACT_INTEGER_MAX = 9_007_199_254_740_992.0;

    void writeMessage(MessageOrBuilder message) {
        switch (WellKnown.of(message.getDescriptorForType())) {
            case TIMESTAMP -> json.writeString(formatTimestamp(toGenerated(message, Timestamp.getDefaultInstance())));
            case DURATION ->
                json.writeString(
                        Durations.toString(ValidTimes.nearest(toGenerated(message, Duration.getDefaultInstance()))));
            case FIELD_MASK ->
                json.writeString(FieldMaskUtil.toJsonString(toGenerated(message, FieldMask.getDefaultInstance())));
            case STRUCT -> writeStruct(toGenerated(message, Struct.getDefaultInstance()));
            case VALUE -> writeValue(toGenerated(message, Value.getDefaultInstance()));
            case LIST_VALUE -> writeList(toGenerated(message, ListValue.getDefaultInstance()));
            case ANY -> {
                json.writeStartObject();
                writeMember(message, "type_url", "@type");
                writeMember(message, "value", "value");
                json.writeEndObject();
            }
            case WRAPPER -> {
                FieldDescriptor field = message.getDescriptorForType().findFieldByNumber(1);
                writeSingle(field, message.getField(field));
            }
            case NONE -> writeObject(withEncodedFieldsParsed(message));
        }
    }

    /**
     * Parses the fields that a service has passed on in serialized form, which are stored as unknown fields. Parsing
     * each message just before it is printed keeps only one of them in memory in parsed form.
     */
    private static MessageOrBuilder withEncodedFieldsParsed(MessageOrBuilder message) {
        return message instanceof Message builtMessage
                        && builtMessage.getUnknownFields().getSerializedSize() > 0
                ? reparse(builtMessage, builtMessage)
                : message;
    }

    private void writeObject(MessageOrBuilder message) {
        json.writeStartObject();
        for (MessageFields.NamedField namedField :
                MessageFields.of(message.getDescriptorForType()).inOrder()) {
            FieldDescriptor field = namedField.field();
            if (field.isRepeated()) {
                if (printDefaults || message.getRepeatedFieldCount(field) > 0) {
                    json.writeName(namedField.name());
                    writeRepeated(field, message.getField(field));
                }
            } else if (message.hasField(field) || (printDefaults && !field.hasPresence())) {
                json.writeName(namedField.name());
                writeSingle(field, message.getField(field));
            }
        }
        json.writeEndObject();
    }

    private void writeRepeated(FieldDescriptor field, Object elements) {
        if (field.isMapField()) {
            writeMap(field, (List<?>) elements);
            return;
        }
        json.writeStartArray();
        for (Object element : (List<?>) elements) {
            writeSingle(field, element);
        }
        json.writeEndArray();
    }

    private void writeMap(FieldDescriptor field, List<?> entries) {
        FieldDescriptor key = field.getMessageType().findFieldByNumber(1);
        FieldDescriptor value = field.getMessageType().findFieldByNumber(2);
        Map<String, Object> sortedEntries = new TreeMap<>();
        for (Object entry : entries) {
            sortedEntries.put(mapKey(key, ((Message) entry).getField(key)), ((Message) entry).getField(value));
        }
        json.writeStartObject();
        for (Map.Entry<String, Object> entry : sortedEntries.entrySet()) {
            json.writeName(entry.getKey());
            writeSingle(value, entry.getValue());
        }
        json.writeEndObject();
    }

    private static String mapKey(FieldDescriptor field, Object key) {
        return switch (field.getType()) {
            case UINT32, FIXED32 -> Integer.toUnsignedString((Integer) key);
            case UINT64, FIXED64 -> Long.toUnsignedString((Long) key);
            default -> key.toString();
        };
    }

    private void writeSingle(FieldDescriptor field, Object value) {
        switch (field.getType()) {
            case INT32, SINT32, SFIXED32 -> json.writeNumber((Integer) value);
            case INT64, SINT64, SFIXED64 -> json.writeNumber((Long) value);
            case UINT32, FIXED32 -> json.writeNumber(Integer.toUnsignedLong((Integer) value));
            case UINT64, FIXED64 -> {
                long bits = (Long) value;
                if (bits >= 0) {
                    json.writeNumber(bits);
                } else {
                    json.writeNumber(new BigInteger(Long.toUnsignedString(bits)));
                }
            }
            case BOOL -> json.writeBoolean((Boolean) value);
            case STRING -> json.writeString((String) value);
            case BYTES -> json.writeString(Base64.getEncoder().encodeToString(((ByteString) value).toByteArray()));
            case DOUBLE -> writeNumber((Double) value);
            case FLOAT -> writeNumber((Float) value);
            case ENUM -> writeEnum((EnumValueDescriptor) value);
            case MESSAGE, GROUP -> writeMessage((Message) value);
        }
    }

    private void writeEnum(EnumValueDescriptor value) {
        if (value.getType().getFullName().equals("google.protobuf.NullValue")) {
            json.writeNull();
            return;
        }
        String label = EnumNames.of(value.getType()).label(value.getNumber());
        if (label == null) {
            json.writeNumber(value.getNumber());
        } else {
            json.writeString(label);
        }
    }

    private void writeNumber(double value) {
        if (Double.isNaN(value) || Double.isInfinite(value)) {
            json.writeString(Double.toString(value));
        } else if (value == Math.rint(value) && Math.abs(value) < EXACT_INTEGER_MAX && !isNegativeZero(value)) {
            json.writeNumber((long) value);
        } else {
            json.writeNumber(value);
        }
    }

    private void writeNumber(float value) {
        if (Float.isNaN(value) || Float.isInfinite(value) || value == Math.rint(value)) {
            writeNumber((double) value);
        } else {
            json.writeNumber(value);
        }
    }

    private static boolean isNegativeZero(double value) {
        return value == 0 && 1 / value < 0;
    }

    private void writeMember(MessageOrBuilder message, String field, String name) {
        FieldDescriptor descriptor = message.getDescriptorForType().findFieldByName(field);
        json.writeName(name);
        writeSingle(descriptor, message.getField(descriptor));
    }

    private void writeStruct(Struct struct) {
        json.writeStartObject();
        for (Map.Entry<String, Value> field : new TreeMap<>(struct.getFieldsMap()).entrySet()) {
            json.writeName(field.getKey());
            writeValue(field.getValue());
        }
        json.writeEndObject();
    }

    private void writeList(ListValue list) {
        json.writeStartArray();
        for (Value element : list.getValuesList()) {
            writeValue(element);
        }
        json.writeEndArray();
    }

    private void writeValue(Value value) {
        switch (value.getKindCase()) {
            case NUMBER_VALUE -> writeNumber(value.getNumberValue());
            case STRING_VALUE -> json.writeString(value.getStringValue());
            case BOOL_VALUE -> json.writeBoolean(value.getBoolValue());
            case STRUCT_VALUE -> writeStruct(value.getStructValue());
            case LIST_VALUE -> writeList(value.getListValue());
            case NULL_VALUE, KIND_NOT_SET -> json.writeNull();
        }
    }

    /** Converts a well-known message, which may be a {@code DynamicMessage}, to its generated class. */
    @SuppressWarnings("unchecked")
    private static <T extends Message> T toGenerated(MessageOrBuilder message, T type) {
        if (type.getClass().isInstance(message)) {
            return (T) message;
        }
        Message builtMessage = message instanceof Message m ? m : ((Message.Builder) message).buildPartial();
        return (T) reparse(builtMessage, type);
    }

    private static Message reparse(Message message, Message type) {
        try {
            return type.getParserForType().parseFrom(message.toByteString());
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Formats like {@link Timestamps#toString}, which is avoided because it creates a formatter per virtual thread. */
    private static String formatTimestamp(Timestamp timestamp) {
        // Clamp to the range of times that protobuf allows.
        Timestamp time = ValidTimes.nearest(timestamp);
        return Instant.ofEpochSecond(time.getSeconds(), time.getNanos()).toString();
    }
}
