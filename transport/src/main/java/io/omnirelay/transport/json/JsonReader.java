package io.omnirelay.transport.json;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.NullValue;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.Value;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.TokenStreamLocation;

/**
 * Parses one JSON document into a protobuf builder, for {@link ProtoJson}. Parsing is strict, and an error names the
 * line, column and field path.
 *
 * <p>It can also record which fields the document mentions, from which a REST update derives its field mask. In a merge
 * patch (RFC 7396) that includes nested fields and map keys. Each instance reads one document.
 */
final class JsonReader {
    /** The metadata field of a stored resource (labels, annotations), whose members a field mask lists individually. */
    private static final String METADATA_FIELD = "meta";

    private final byte[] source;
    private final StringBuilder path = new StringBuilder();
    private final List<String> topLevelPaths = new ArrayList<>();
    /** The paths of the nested fields and map keys that a merge patch mentions. */
    private final List<String> nestedPaths = new ArrayList<>();

    private boolean isPatch;

    JsonReader(byte[] source) {
        this.source = source;
    }

    void readDocument(Message.Builder builder) {
        read(builder, null);
    }

    NamedFields readMergePatch(Message.Builder builder) {
        isPatch = true;
        read(builder, "");
        return new NamedFields(topLevelPaths, nestedPaths);
    }

    /** Parses the document. Mentioned fields are recorded under {@code maskPrefix}, unless that is null. */
    private void read(Message.Builder builder, @Nullable String maskPrefix) {
        if (!UnsafeByteOperations.unsafeWrap(source).isValidUtf8()) {
            throw invalidRequest("the JSON text is not valid UTF-8", "");
        }
        try (JsonParser json =
                ProtoJson.FACTORY.createParser(ObjectReadContext.empty(), new String(source, StandardCharsets.UTF_8))) {
            if (json.nextToken() == null) {
                throw invalidRequest("the JSON text is empty", "");
            }
            readMessage(json, builder, maskPrefix);
            if (json.nextToken() != null) {
                throw invalidRequest(positionPrefix(json) + "there is more text after the JSON document", "");
            }
        } catch (JacksonException e) {
            throw invalidRequest(describeSyntaxError(e), "");
        }
    }

    private void readMessage(JsonParser json, Message.Builder builder, @Nullable String maskPrefix) {
        WellKnown kind = WellKnown.of(builder.getDescriptorForType());
        if (kind == WellKnown.NONE) {
            readObject(json, builder, maskPrefix);
        } else {
            try {
                WellKnownReader.read(json, kind, builder, this);
            } catch (IllegalArgumentException e) {
                throw parseError(json, String.valueOf(e.getMessage()), "");
            }
        }
    }

    private void readObject(JsonParser json, Message.Builder builder, @Nullable String maskPrefix) {
        expect(json, JsonToken.START_OBJECT, "an object");
        Descriptor type = builder.getDescriptorForType();
        MessageFields fields = MessageFields.of(type);
        Set<Object> seenFields = new HashSet<>();
        for (String name = json.nextName(); name != null; name = json.nextName()) {
            FieldDescriptor field = fields.find(name);
            int previousPathLength = pushPath(name);
            if (field == null) {
                throw parseError(
                        json, "unknown field \"" + truncate(name) + "\"", Suggestions.hint(name, fields.names()));
            }
            if (!seenFields.add(field)) {
                throw parseError(json, "\"" + field.getJsonName() + "\" is given twice", "");
            }
            JsonToken token = json.nextToken();
            OneofDescriptor oneof = field.getRealContainingOneof();
            if (oneof != null && token != JsonToken.VALUE_NULL && !seenFields.add(oneof)) {
                throw parseError(json, "only one of " + joinFieldNames(oneof) + " can be given", "");
            }
            readField(json, builder, field, maskPrefix);
            path.setLength(previousPathLength);
        }
    }

    private void readField(
            JsonParser json, Message.Builder builder, FieldDescriptor field, @Nullable String maskPrefix) {
        boolean isObject = maskPrefix != null && json.currentToken() == JsonToken.START_OBJECT;
        // A field mask lists a nested message's members, and not the message itself, in a patch and for the metadata.
        boolean tracksMembers = isObject
                && (isPatch || field.getName().equals(METADATA_FIELD))
                && !field.isRepeated()
                && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                && WellKnown.of(field.getMessageType()) == WellKnown.NONE;
        boolean mergesEntries = isObject && isPatch && field.isMapField();
        if (maskPrefix != null && !tracksMembers && !mergesEntries) {
            boolean isTopLevel = maskPrefix.isEmpty() || maskPrefix.equals(METADATA_FIELD + ".");
            (isTopLevel ? topLevelPaths : nestedPaths).add(maskPrefix + field.getName());
        }
        if (json.currentToken() == JsonToken.VALUE_NULL && !acceptsNull(field)) {
            return;
        }
        if (field.isMapField()) {
            readMap(json, builder, field, mergesEntries ? maskPrefix + field.getName() + "." : null);
        } else if (field.isRepeated()) {
            readArray(json, builder, field);
        } else if (tracksMembers) {
            Message.Builder fieldBuilder = builder.newBuilderForField(field);
            readMessage(json, fieldBuilder, maskPrefix + field.getName() + ".");
            builder.setField(field, fieldBuilder.build());
        } else {
            builder.setField(field, readValue(json, builder, field));
        }
    }

    private void readArray(JsonParser json, Message.Builder builder, FieldDescriptor field) {
        expect(json, JsonToken.START_ARRAY, "an array");
        int index = 0;
        while (json.nextToken() != JsonToken.END_ARRAY) {
            int previousPathLength = path.length();
            path.append('[').append(index++).append(']');
            if (json.currentToken() == JsonToken.VALUE_NULL && !acceptsNull(field)) {
                throw parseError(json, "an element must not be null", "");
            }
            builder.addRepeatedField(field, readValue(json, builder, field));
            path.setLength(previousPathLength);
        }
    }

    /** Reads a map field. A merge patch records its keys under {@code patchPrefix}, which is null in other cases. */
    private void readMap(
            JsonParser json, Message.Builder builder, FieldDescriptor field, @Nullable String patchPrefix) {
        expect(json, JsonToken.START_OBJECT, "an object");
        FieldDescriptor keyField = field.getMessageType().findFieldByNumber(1);
        FieldDescriptor valueField = field.getMessageType().findFieldByNumber(2);
        for (String name = json.nextName(); name != null; name = json.nextName()) {
            int previousPathLength = pushPath(name);
            Message.Builder entry = builder.newBuilderForField(field);
            try {
                entry.setField(keyField, Scalars.ofText(keyField, requireWellFormed(json, name)));
            } catch (IllegalArgumentException e) {
                throw parseError(json, "the key " + e.getMessage(), "");
            }
            if (patchPrefix != null) {
                nestedPaths.add(patchPrefix + name);
            }
            if (json.nextToken() == JsonToken.VALUE_NULL && !acceptsNull(valueField)) {
                if (patchPrefix == null) {
                    throw parseError(
                            json, "a value must not be null", "To remove a value with null, send a JSON merge patch.");
                }
                path.setLength(previousPathLength);
                continue;
            }
            entry.setField(valueField, readValue(json, entry, valueField));
            builder.addRepeatedField(field, entry.build());
            path.setLength(previousPathLength);
        }
    }

    private Object readValue(JsonParser json, Message.Builder parent, FieldDescriptor field) {
        if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            Message.Builder fieldBuilder = parent.newBuilderForField(field);
            readMessage(json, fieldBuilder, null);
            return fieldBuilder.build();
        }
        return readScalar(json, field);
    }

    Object readScalar(JsonParser json, FieldDescriptor field) {
        try {
            return switch (json.currentToken()) {
                case VALUE_NULL -> {
                    if (!acceptsNull(field)) {
                        throw new IllegalArgumentException("must not be null");
                    }
                    yield NullValue.NULL_VALUE.getValueDescriptor();
                }
                case VALUE_TRUE, VALUE_FALSE -> Scalars.ofBoolean(field, json.currentToken() == JsonToken.VALUE_TRUE);
                case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> Scalars.ofNumber(field, json.getString());
                case VALUE_STRING -> Scalars.ofString(field, requireWellFormed(json, json.getString()));
                default -> throw new IllegalArgumentException("must be " + Scalars.describe(field));
            };
        } catch (IllegalArgumentException e) {
            throw parseError(json, String.valueOf(e.getMessage()), Scalars.hint(field, json.getString()));
        }
    }

    /** Returns the text, or throws if it has an unpaired surrogate, which UTF-8 cannot encode. */
    String requireWellFormed(JsonParser json, String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (Character.isSurrogate(c)) {
                if (!Character.isHighSurrogate(c)
                        || i + 1 == text.length()
                        || !Character.isLowSurrogate(text.charAt(i + 1))) {
                    throw parseError(json, "the string contains an unpaired surrogate, which is not valid Unicode", "");
                }
                i++;
            }
        }
        return text;
    }

    /** Returns true for {@code Value} and {@code NullValue}, which can hold null. For other types null means unset. */
    private static boolean acceptsNull(FieldDescriptor field) {
        if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            return field.getMessageType()
                    .getFullName()
                    .equals(Value.getDescriptor().getFullName());
        }
        if (field.getJavaType() != FieldDescriptor.JavaType.ENUM) {
            return false;
        }
        EnumDescriptor type = field.getEnumType();
        return type.getFullName().equals(NullValue.getDescriptor().getFullName());
    }

    private void expect(JsonParser json, JsonToken token, String description) {
        if (json.currentToken() != token) {
            throw parseError(json, "must be " + description, "");
        }
    }

    /** Appends the name to the current path, and returns the previous length for restoring it. */
    private int pushPath(String name) {
        int previousPathLength = path.length();
        if (previousPathLength > 0) {
            path.append('.');
        }
        path.append(truncate(name));
        return previousPathLength;
    }

    RegistryException parseError(JsonParser json, String description, String hint) {
        String pathPrefix = path.length() == 0 ? "" : "\"" + path + "\": ";
        return invalidRequest(positionPrefix(json) + pathPrefix + description, hint);
    }

    private RegistryException invalidRequest(String message, String hint) {
        return new RegistryException(RegistryException.detail(ErrorCode.INVALID_REQUEST, message, hint)
                .setField(path.toString())
                .build());
    }

    private static String positionPrefix(JsonParser json) {
        return positionPrefix(json.currentTokenLocation());
    }

    private static String positionPrefix(TokenStreamLocation location) {
        return "line " + location.getLineNr() + ", column " + location.getColumnNr() + ": ";
    }

    private static String describeSyntaxError(JacksonException e) {
        // Jackson's reference to an opening bracket has no position, and only explains one of its settings.
        String message = String.valueOf(e.getOriginalMessage()).replaceFirst(" \\([^()]* at \\[Source: .*]\\)$", "");
        return e.getLocation() == null ? "malformed JSON: " + message : positionPrefix(e.getLocation()) + message;
    }

    private static String joinFieldNames(OneofDescriptor oneof) {
        return String.join(
                ", ",
                oneof.getFields().stream().map(FieldDescriptor::getJsonName).toList());
    }

    /** Truncates input that an error message quotes. */
    private static String truncate(String text) {
        return text.length() <= 64 ? text : text.substring(0, 64) + "…";
    }
}
