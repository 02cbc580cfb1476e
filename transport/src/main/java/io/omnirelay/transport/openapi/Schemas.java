package io.omnirelay.transport.openapi;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import io.omnirelay.transport.internal.formats.Mapping;
import io.omnirelay.transport.json.EnumNames;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Builds the JSON Schemas of protobuf messages and enums for the OpenAPI document, matching the REST API's JSON format.
 * A type's schema is built once, when it is first referenced, and stored under the type's full name.
 */
final class Schemas {
    /** 2^53 - 1: the greatest integer that every JSON reader represents exactly. */
    private static final long SAFE_INTEGER_MAX = 9_007_199_254_740_991L;

    private static final long UINT32_MAX = 0xFFFF_FFFFL;

    private final Comments comments;
    private final Map<String, Object> byName = new TreeMap<>();

    Schemas(Comments comments) {
        this.comments = comments;
    }

    /** Returns all schemas referenced so far, by name. */
    Map<String, Object> all() {
        return byName;
    }

    /** Returns a {@code $ref} to the message's schema, building the schema if necessary. */
    Mapping schemaOf(Descriptor type) {
        String name = type.getFullName();
        if (!byName.containsKey(name)) {
            Mapping schema = WellKnownSchemas.of(type);
            if (schema == null) {
                // Register the schema before its fields, because a message may contain itself.
                schema = new Mapping();
                byName.put(name, schema);
                fillMessageSchema(schema, type);
            }
            byName.put(name, schema);
        }
        return reference(name);
    }

    /** Returns the schema of a field, with its comment as the description. */
    Mapping schemaOf(FieldDescriptor field) {
        Mapping schema = new Mapping();
        schema.putAll(valueSchema(field));
        schema.withUnlessEmpty("description", comments.commentOf(field));
        if (field.getOptions().getDeprecated()) {
            schema.put("deprecated", true);
        }
        return schema;
    }

    /** Returns the schema of a field's value, without a description. */
    Mapping valueSchema(FieldDescriptor field) {
        if (field.isMapField()) {
            return Mapping.of("type", "object")
                    .with(
                            "additionalProperties",
                            elementSchema(field.getMessageType().findFieldByNumber(2)));
        }
        if (field.isRepeated()) {
            return Mapping.of("type", "array").with("items", elementSchema(field));
        }
        return elementSchema(field);
    }

    private Mapping elementSchema(FieldDescriptor field) {
        return switch (field.getType()) {
            case ENUM -> schemaOf(field.getEnumType());
            case MESSAGE, GROUP -> schemaOf(field.getMessageType());
            default -> scalar(field);
        };
    }

    /** Returns the schema of a scalar field's value. */
    static Mapping scalar(FieldDescriptor field) {
        return switch (field.getType()) {
            case INT32, SINT32, SFIXED32 -> typeWithFormat("integer", "int32");
            case UINT32, FIXED32 -> integer(0, UINT32_MAX);
            case INT64, SINT64, SFIXED64 -> integer(-SAFE_INTEGER_MAX, SAFE_INTEGER_MAX);
            case UINT64, FIXED64 -> integer(0, SAFE_INTEGER_MAX);
            case BOOL -> Mapping.of("type", "boolean");
            case STRING -> Mapping.of("type", "string");
            case DOUBLE -> typeWithFormat("number", "double");
            case FLOAT -> typeWithFormat("number", "float");
            case BYTES -> base64();
            case ENUM, MESSAGE, GROUP ->
                throw new IllegalArgumentException("not a scalar field: " + field.getFullName());
        };
    }

    static Mapping base64() {
        return Mapping.of("type", "string").with("contentEncoding", "base64");
    }

    private void fillMessageSchema(Mapping schema, Descriptor type) {
        schema.put("type", "object");
        schema.withUnlessEmpty("description", describe(type));
        Mapping properties = new Mapping();
        type.getFields().stream()
                .sorted(Comparator.comparingInt(FieldDescriptor::getNumber))
                .forEach(field -> properties.put(field.getJsonName(), schemaOf(field)));
        schema.withUnlessEmpty("properties", properties);
        List<OneofDescriptor> oneofs = type.getRealOneofs();
        if (oneofs.size() == 1
                && oneofs.getFirst().getFieldCount() == type.getFields().size()) {
            schema.put("maxProperties", 1);
        }
        if (type.getOptions().getDeprecated()) {
            schema.put("deprecated", true);
        }
    }

    private String describe(Descriptor type) {
        StringBuilder text = new StringBuilder(comments.commentOf(type));
        for (OneofDescriptor oneof : type.getRealOneofs()) {
            text.append(text.length() == 0 ? "" : "\n\n")
                    .append("At most one of ")
                    .append(oneof.getFields().stream()
                            .map(field -> "`" + field.getJsonName() + "`")
                            .collect(Collectors.joining(", ")))
                    .append('.');
        }
        return text.toString();
    }

    private Mapping schemaOf(EnumDescriptor type) {
        String name = type.getFullName();
        if (name.equals("google.protobuf.NullValue")) {
            return Mapping.of("type", "null");
        }
        byName.computeIfAbsent(name, _ -> {
            EnumNames names = EnumNames.of(type);
            return Mapping.of("type", "string")
                    .with("enum", names.choices())
                    .withUnlessEmpty("description", describe(type, names));
        });
        return reference(name);
    }

    private String describe(EnumDescriptor type, EnumNames names) {
        StringBuilder text = new StringBuilder(comments.commentOf(type));
        String separator = text.length() == 0 ? "" : "\n\n";
        for (EnumValueDescriptor value : type.getValues()) {
            String comment = comments.commentOf(value);
            if (!comment.isEmpty()) {
                text.append(separator)
                        .append("- `")
                        .append(names.label(value.getNumber()))
                        .append("`: ")
                        .append(comment.replace('\n', ' '));
                separator = "\n";
            }
        }
        return text.toString();
    }

    private static Mapping reference(String name) {
        return Mapping.of("$ref", "#/components/schemas/" + name);
    }

    private static Mapping typeWithFormat(String type, String format) {
        return Mapping.of("type", type).with("format", format);
    }

    private static Mapping integer(long min, long max) {
        return typeWithFormat("integer", "int64").with("minimum", min).with("maximum", max);
    }
}
