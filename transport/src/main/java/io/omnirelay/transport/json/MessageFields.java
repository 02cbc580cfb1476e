package io.omnirelay.transport.json;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.SerializableString;
import tools.jackson.core.io.SerializedString;

/** An index of a protobuf message type's fields by name, cached per type, for reading and writing JSON. */
public final class MessageFields {
    private static final Map<Descriptor, MessageFields> CACHE = new ConcurrentHashMap<>();

    private final Map<String, FieldDescriptor> byName = new HashMap<>();
    private final List<String> jsonNames = new ArrayList<>();
    private final List<NamedField> inOrder = new ArrayList<>();

    /** A field with its JSON name, pre-encoded for the generator. */
    record NamedField(FieldDescriptor field, SerializableString name) {}

    private MessageFields(Descriptor type) {
        for (FieldDescriptor field : type.getFields()) {
            byName.put(field.getName(), field);
            byName.put(field.getJsonName(), field);
            jsonNames.add(field.getJsonName());
            inOrder.add(new NamedField(field, new SerializedString(field.getJsonName())));
        }
        inOrder.sort(Comparator.comparingInt(namedField -> namedField.field().getNumber()));
    }

    public static MessageFields of(Descriptor type) {
        return CACHE.computeIfAbsent(type, MessageFields::new);
    }

    /** Returns the field with this JSON (lowerCamelCase) or proto name, or null. */
    public @Nullable FieldDescriptor find(String name) {
        return byName.get(name);
    }

    /** Returns the JSON names of all fields. */
    public List<String> names() {
        return jsonNames;
    }

    /** Returns the fields ordered by number. */
    List<NamedField> inOrder() {
        return inOrder;
    }
}
