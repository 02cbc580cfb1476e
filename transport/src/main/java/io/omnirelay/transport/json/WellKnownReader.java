package io.omnirelay.transport.json;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.FieldMask;
import com.google.protobuf.ListValue;
import com.google.protobuf.Message;
import com.google.protobuf.NullValue;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import com.google.protobuf.util.Durations;
import com.google.protobuf.util.FieldMaskUtil;
import com.google.protobuf.util.Timestamps;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.text.ParseException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Parses protobuf's well-known types (timestamps, durations, field masks, {@code Struct}, wrappers and {@code Any})
 * from JSON, or from the text of a query parameter or header.
 *
 * <p>An invalid value throws an IllegalArgumentException whose message is meant to follow the field's name.
 */
public final class WellKnownReader {
    private static final Pattern DURATION_PART = Pattern.compile("(\\d{1,18}(?:\\.\\d{1,9})?)(ms|s|m|h|d)");
    private static final Pattern DURATION_WITH_UNITS = Pattern.compile("(?:" + DURATION_PART + ")++");
    private static final Pattern COMPACT_OFFSET = Pattern.compile("([+-]\\d\\d)(\\d\\d)$");

    private WellKnownReader() {}

    static void read(JsonParser json, WellKnown kind, Message.Builder builder, JsonReader reader) {
        switch (kind) {
            case TIMESTAMP, DURATION, FIELD_MASK -> {
                if (json.currentToken() != JsonToken.VALUE_STRING) {
                    throw new IllegalArgumentException("must be a string");
                }
                ofText(kind, builder, reader.requireWellFormed(json, json.getString()));
            }
            case STRUCT -> builder.mergeFrom(convert(readStruct(json, reader), builder));
            case VALUE -> builder.mergeFrom(convert(readValue(json, reader), builder));
            case LIST_VALUE -> builder.mergeFrom(convert(readList(json, reader), builder));
            case WRAPPER -> {
                FieldDescriptor field = builder.getDescriptorForType().findFieldByNumber(1);
                builder.setField(field, reader.readScalar(json, field));
            }
            case ANY -> readAny(json, builder, reader);
            case NONE -> throw new IllegalStateException("not a well-known type: " + builder.getDescriptorForType());
        }
    }

    /** Fills a timestamp, duration, mask or wrapper from text, as in a query or a header. */
    public static void ofText(WellKnown kind, Message.Builder builder, String text) {
        switch (kind) {
            case TIMESTAMP -> {
                try {
                    builder.mergeFrom(convert(Timestamps.parse(withStandardOffset(text)), builder));
                } catch (ParseException e) {
                    throw new IllegalArgumentException("must be a time such as 2026-01-31T12:00:00Z", e);
                }
            }
            case DURATION -> builder.mergeFrom(convert(duration(text), builder));
            case FIELD_MASK -> builder.mergeFrom(convert(parseFieldMask(text), builder));
            case WRAPPER -> {
                FieldDescriptor field = builder.getDescriptorForType().findFieldByNumber(1);
                builder.setField(field, Scalars.ofText(field, text));
            }
            default -> throw new IllegalArgumentException("is a structured field, and cannot be set from a string");
        }
    }

    /** Returns the time as RFC 3339 has it, if its offset is written as {@code +0530}, which {@code date +%z} prints. */
    public static String withStandardOffset(String time) {
        return COMPACT_OFFSET.matcher(time).replaceFirst("$1:$2");
    }

    /** Parses a duration in proto3 JSON form ({@code 1.5s}), or with units such as 250ms, 1.5h, 1h30m or 2d. */
    public static Duration duration(String text) {
        try {
            if (!DURATION_WITH_UNITS.matcher(text).matches()) {
                return Durations.parse(text);
            }
            Duration sum = Duration.getDefaultInstance();
            Matcher part = DURATION_PART.matcher(text);
            while (part.find()) {
                long unitMs = switch (part.group(2)) {
                    case "ms" -> 1;
                    case "s" -> 1_000;
                    case "m" -> 60_000;
                    case "h" -> 3_600_000;
                    default -> 86_400_000;
                };
                BigDecimal seconds = new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(unitMs, 3));
                sum = Durations.add(
                        sum,
                        Durations.parse(
                                seconds.setScale(9, RoundingMode.HALF_UP).toPlainString() + "s"));
            }
            return Durations.checkValid(sum);
        } catch (ParseException | IllegalArgumentException | ArithmeticException e) {
            throw new IllegalArgumentException("must be a duration such as 5s, 0.5s, 250ms or 1h30m", e);
        }
    }

    private static FieldMask parseFieldMask(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (!Character.isLetterOrDigit(c) && c != '_' && c != '.' && c != ',') {
                throw new IllegalArgumentException("must be field names joined by commas");
            }
        }
        return FieldMaskUtil.fromJsonString(text);
    }

    private static Struct readStruct(JsonParser json, JsonReader reader) {
        if (json.currentToken() != JsonToken.START_OBJECT) {
            throw new IllegalArgumentException("must be an object");
        }
        Struct.Builder struct = Struct.newBuilder();
        for (String name = json.nextName(); name != null; name = json.nextName()) {
            reader.requireWellFormed(json, name);
            json.nextToken();
            struct.putFields(name, readValue(json, reader));
        }
        return struct.build();
    }

    private static ListValue readList(JsonParser json, JsonReader reader) {
        if (json.currentToken() != JsonToken.START_ARRAY) {
            throw new IllegalArgumentException("must be an array");
        }
        ListValue.Builder list = ListValue.newBuilder();
        while (json.nextToken() != JsonToken.END_ARRAY) {
            list.addValues(readValue(json, reader));
        }
        return list.build();
    }

    private static Value readValue(JsonParser json, JsonReader reader) {
        Value.Builder value = Value.newBuilder();
        switch (json.currentToken()) {
            case VALUE_NULL -> value.setNullValue(NullValue.NULL_VALUE);
            case VALUE_TRUE -> value.setBoolValue(true);
            case VALUE_FALSE -> value.setBoolValue(false);
            case VALUE_STRING -> value.setStringValue(reader.requireWellFormed(json, json.getString()));
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> value.setNumberValue(FreeNumbers.parse(json.getString()));
            case START_OBJECT -> value.setStructValue(readStruct(json, reader));
            case START_ARRAY -> value.setListValue(readList(json, reader));
            default -> throw new IllegalArgumentException("must be a JSON value");
        }
        return value.build();
    }

    private static void readAny(JsonParser json, Message.Builder builder, JsonReader reader) {
        if (json.currentToken() != JsonToken.START_OBJECT) {
            throw new IllegalArgumentException("must be an object");
        }
        for (String name = json.nextName(); name != null; name = json.nextName()) {
            int number = switch (name) {
                case "@type" -> 1;
                case "value" -> 2;
                default -> throw new IllegalArgumentException("must have only the fields @type and value");
            };
            json.nextToken();
            FieldDescriptor field = builder.getDescriptorForType().findFieldByNumber(number);
            builder.setField(field, reader.readScalar(json, field));
        }
    }

    /** Converts the message to the builder's implementation, which may be generated or dynamic. */
    private static Message convert(Message generated, Message.Builder builder) {
        if (generated.getDescriptorForType() == builder.getDescriptorForType()) {
            return generated;
        }
        try {
            return builder.getDefaultInstanceForType().getParserForType().parseFrom(generated.toByteString());
        } catch (IOException e) {
            throw new IllegalStateException("failed to convert a well-known protobuf type", e);
        }
    }
}
