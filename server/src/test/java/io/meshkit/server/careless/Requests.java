package io.meshkit.server.careless;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.ListValue;
import com.google.protobuf.Message;
import com.google.protobuf.Struct;
import com.google.protobuf.Timestamp;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.Value;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.v1.PageRequest;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * Generates a request of any type from its descriptor. Most values are plausible, so that the request gets past validation,
 * and a few are at or just beyond a limit.
 */
final class Requests {
    /** The records with these names exist: a small document, a large text and a document with very many values. */
    static final List<String> NAMES = List.of("small", "large", "dense");

    /** A request is rarely accepted without these fields. */
    private static final Set<String> ESSENTIAL = Set.of(
            "name",
            "id",
            "peer",
            "role",
            "namespace",
            "shard",
            "shard_id",
            "scope",
            "candidate_id",
            "operations",
            "ttl");

    private static final int DEPTH_MAX = 4;

    private final Random random;

    /** The extreme values that the current request may still get. */
    private int extremes;

    Requests(Random random) {
        this.random = random;
    }

    Message next(Descriptor type) {
        extremes = random.nextInt(3);
        return message(type, 0);
    }

    /** Returns a request for the largest page of the records with this name, role or namespace. */
    static Message naming(Descriptor type, String name, String order) {
        DynamicMessage.Builder request = DynamicMessage.newBuilder(type);
        for (FieldDescriptor field : type.getFields()) {
            if (field.getName().equals("page")) {
                request.setField(
                        field,
                        PageRequest.newBuilder()
                                .setSize(DomainLimits.PAGE_SIZE_MAX)
                                .build());
            } else if (field.getName().equals("order_by")) {
                request.setField(field, order);
            } else if (ESSENTIAL.contains(field.getName())
                    && !field.isRepeated()
                    && field.getJavaType() == FieldDescriptor.JavaType.STRING) {
                request.setField(field, name);
            }
        }
        return request.build();
    }

    private boolean extreme() {
        if (extremes == 0 || random.nextInt(3) != 0) {
            return false;
        }
        extremes--;
        return true;
    }

    private Message message(Descriptor type, int depth) {
        return switch (type.getFullName()) {
            case "google.protobuf.Struct" -> document();
            case "google.protobuf.Timestamp" ->
                Timestamp.newBuilder()
                        .setSeconds(extreme() ? number() : 1_800_000_000)
                        .build();
            case "google.protobuf.Duration" ->
                Duration.newBuilder().setSeconds(extreme() ? number() : 600).build();
            default -> fields(type, depth);
        };
    }

    private Message fields(Descriptor type, int depth) {
        DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
        for (FieldDescriptor field : type.getFields()) {
            boolean nested = field.getJavaType() == FieldDescriptor.JavaType.MESSAGE;
            boolean wanted = ESSENTIAL.contains(field.getName())
                    || type.getOptions().getMapEntry()
                    || random.nextInt(field.getName().equals("options") ? 8 : 4) == 0;
            if (!wanted || (nested && depth >= DEPTH_MAX)) {
                continue;
            }
            // A long list of large elements would only be refused as too large.
            int count = field.isRepeated() && extreme() ? around(pick(List.of(64, 256, 1_000))) : 1;
            extremes = count > 1 ? 0 : extremes;
            Object value = value(field, depth);
            message.setField(field, field.isRepeated() ? Collections.nCopies(count, value) : value);
        }
        if (random.nextInt(8) == 0 && extreme()) {
            UnknownFieldSet.Field unknown = UnknownFieldSet.Field.newBuilder()
                    .addLengthDelimited(ByteString.copyFromUtf8(text(100_000)))
                    .build();
            message.setUnknownFields(
                    UnknownFieldSet.newBuilder().addField(999, unknown).build());
        }
        return message.build();
    }

    private Object value(FieldDescriptor field, int depth) {
        return switch (field.getJavaType()) {
            case MESSAGE -> message(field.getMessageType(), depth + 1);
            case STRING -> extreme() ? extremeText() : pick(NAMES);
            case BYTE_STRING -> ByteString.copyFromUtf8(extreme() ? extremeText() : pick(NAMES));
            case INT -> extreme() ? (int) number() : 1 + random.nextInt(3);
            case LONG -> extreme() ? number() : 1L + random.nextInt(3);
            case DOUBLE -> extreme() ? pick(List.of(Double.NaN, Double.MAX_VALUE, -1.0, Double.MIN_VALUE)) : 1.0;
            case FLOAT -> extreme() ? Float.NaN : 1f;
            case BOOLEAN -> random.nextBoolean();
            case ENUM ->
                extreme()
                        ? field.getEnumType().findValueByNumberCreatingIfUnknown(99)
                        : pick(field.getEnumType().getValues());
        };
    }

    private long number() {
        return pick(List.of(-1L, 500L, 1_800_000_000_000L, (long) Integer.MAX_VALUE, Long.MAX_VALUE, Long.MIN_VALUE));
    }

    private String extremeText() {
        return switch (random.nextInt(5)) {
            case 0 -> text(around(DomainLimits.CONFIG_BYTES_MAX));
            case 1 -> nestedYaml();
            case 2 -> "\u0000\"\\\u2028%\n";
            default -> text(around(pick(List.of(DomainLimits.ID_MAX, DomainLimits.TEXT_BYTES_MAX, 4_096))));
        };
    }

    private Struct document() {
        if (!extreme()) {
            return document(Value.newBuilder().setStringValue(pick(NAMES)).build());
        }
        return switch (random.nextInt(4)) {
            case 0 -> denseDocument();
            case 1 -> document(Value.newBuilder().setStringValue(text(500_000)).build());
            case 2 -> document(Value.newBuilder().setNumberValue(Double.NaN).build());
            default -> {
                Struct deep = Struct.getDefaultInstance();
                for (int i = around(DomainLimits.CONFIG_DEPTH_MAX); i > 1; i--) {
                    deep = document(Value.newBuilder().setStructValue(deep).build());
                }
                yield deep;
            }
        };
    }

    /** Within the limit on documents, and many times as large once it is parsed. */
    static Struct denseDocument() {
        Value empty =
                Value.newBuilder().setStructValue(Struct.getDefaultInstance()).build();
        ListValue.Builder items = ListValue.newBuilder().addAllValues(Collections.nCopies(170_000, empty));
        return document(Value.newBuilder().setListValue(items).build());
    }

    static Struct document(Value value) {
        return Struct.newBuilder().putFields("value", value).build();
    }

    /** Its keys are mappings, whose text doubles at each level. */
    static String nestedYaml() {
        return "{".repeat(40) + "a: 1" + "}: 1".repeat(39) + "}";
    }

    /** Random, so that the store cannot compress it away. */
    String text(int length) {
        byte[] bytes = new byte[(length + 1) / 2];
        random.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes).substring(0, length);
    }

    private int around(int limit) {
        return limit - 1 + random.nextInt(3);
    }

    <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
