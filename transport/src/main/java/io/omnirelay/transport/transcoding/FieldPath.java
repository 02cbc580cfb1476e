package io.omnirelay.transport.transcoding;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import io.meshkit.options.Annotations;
import io.omnirelay.transport.json.MessageFields;
import io.omnirelay.transport.json.Scalars;
import io.omnirelay.transport.json.WellKnown;
import io.omnirelay.transport.json.WellKnownReader;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A path to a possibly nested field of a protobuf message, such as {@code page.size}. The REST layer uses it to set
 * request fields from path variables, query parameters and headers.
 *
 * @param fields the outermost field first; all but the last are singular message fields
 */
public record FieldPath(List<FieldDescriptor> fields) {
    /** Resolves a dotted path in proto or JSON spelling, or returns null if there is no such field. */
    public static @Nullable FieldPath find(Descriptor type, String dottedPath) {
        List<FieldDescriptor> fields = new ArrayList<>();
        Descriptor current = type;
        for (String name : dottedPath.split("\\.", -1)) {
            FieldDescriptor field =
                    current == null ? null : MessageFields.of(current).find(name);
            if (field == null) {
                return null;
            }
            fields.add(field);
            current = field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && !field.isRepeated()
                    ? field.getMessageType()
                    : null;
        }
        return new FieldPath(List.copyOf(fields));
    }

    /** Like {@link #find}, but throws IllegalArgumentException if there is no such field. */
    static FieldPath require(Descriptor type, String dottedPath) {
        FieldPath path = find(type, dottedPath);
        if (path == null) {
            throw new IllegalArgumentException(type.getFullName() + " has no field " + dottedPath);
        }
        return path;
    }

    /** Returns this path extended by a nested field. */
    FieldPath append(FieldDescriptor field) {
        return new FieldPath(Stream.concat(fields.stream(), Stream.of(field)).toList());
    }

    public FieldDescriptor last() {
        return fields.getLast();
    }

    /** Returns the path in JSON spelling, such as {@code updateMask}. */
    public String jsonName() {
        return fields.stream().map(FieldDescriptor::getJsonName).collect(Collectors.joining("."));
    }

    /** Returns the path in proto spelling, such as {@code update_mask}. */
    public String protoName() {
        return fields.stream().map(FieldDescriptor::getName).collect(Collectors.joining("."));
    }

    /** Returns the HTTP header that the field is mapped to, or an empty string. */
    public String header() {
        return last().getOptions().getExtension(Annotations.header);
    }

    /** Returns true if the field can be parsed from text: a scalar, an enum, or a type such as a timestamp. */
    boolean isSettableFromText() {
        FieldDescriptor field = last();
        if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
            return true;
        }
        return switch (WellKnown.of(field.getMessageType())) {
            case TIMESTAMP, DURATION, FIELD_MASK, WRAPPER -> true;
            case NONE, STRUCT, VALUE, LIST_VALUE, ANY -> false;
        };
    }

    /** Returns true if the field is present or differs from its default. */
    public boolean isSet(MessageOrBuilder message) {
        return read(message) != null;
    }

    /** Returns the field's value, or null if it is not set. */
    @Nullable
    public Object read(MessageOrBuilder message) {
        MessageOrBuilder current = message;
        for (FieldDescriptor field : fields.subList(0, fields.size() - 1)) {
            if (!current.hasField(field)) {
                return null;
            }
            current = (MessageOrBuilder) current.getField(field);
        }
        FieldDescriptor field = last();
        boolean isPresent = field.isRepeated() ? current.getRepeatedFieldCount(field) > 0 : current.hasField(field);
        return isPresent ? current.getField(field) : null;
    }

    /**
     * Parses the text and sets the field, or appends to it if it is repeated.
     *
     * @throws IllegalArgumentException with a message that is meant to follow the field's name
     */
    public void set(Message.Builder message, String text) {
        Message.Builder parent = parent(message);
        FieldDescriptor field = last();
        if (!isSettableFromText()) {
            throw new IllegalArgumentException("is a structured field, and cannot be set from a string");
        }
        Object value;
        if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            Message.Builder fieldBuilder = parent.newBuilderForField(field);
            WellKnownReader.ofText(WellKnown.of(field.getMessageType()), fieldBuilder, text);
            value = fieldBuilder.build();
        } else {
            value = Scalars.ofText(field, text);
        }
        if (field.isRepeated()) {
            parent.addRepeatedField(field, value);
        } else {
            parent.setField(field, value);
        }
    }

    /** Returns the builder of the message that contains the field, creating it if necessary. */
    public Message.Builder parent(Message.Builder message) {
        Message.Builder current = message;
        for (FieldDescriptor field : fields.subList(0, fields.size() - 1)) {
            current = current.getFieldBuilder(field);
        }
        return current;
    }
}
