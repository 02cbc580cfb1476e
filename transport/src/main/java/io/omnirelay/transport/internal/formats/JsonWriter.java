package io.omnirelay.transport.internal.formats;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.Message;
import io.omnirelay.transport.internal.UnicodeLineBreaks;
import io.omnirelay.transport.json.JsonText;
import io.omnirelay.transport.json.ProtoJson;
import java.util.Collection;
import java.util.Iterator;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.util.DefaultPrettyPrinter;
import tools.jackson.core.util.JsonGeneratorDelegate;
import tools.jackson.core.util.MinimalPrettyPrinter;

/**
 * Writes a value as JSON. A value is a map, a collection, a stream, a number, a boolean, null, a protobuf message,
 * a {@link JsonElement} or an {@link Inline}. Anything else is written as a string. No result ends with a line feed.
 */
public final class JsonWriter {
    private JsonWriter() {}

    /** Writes one line without spaces. */
    public static String compact(@Nullable Object value) {
        return JsonText.text(json -> write(json, value));
    }

    /** Writes one line with a space after each colon and comma. */
    public static String singleLine(Object value) {
        return UnicodeLineBreaks.escape(JsonText.text(new SpacedPrinter(), json -> write(json, value)));
    }

    public static String indented(Object value) {
        return JsonText.indented(json -> write(json, value));
    }

    /** Indents objects only, and puts a space before each colon. Policy reports must keep this layout. */
    public static String indentedObjects(Object value) {
        return JsonText.text(new DefaultPrettyPrinter(), json -> write(json, value));
    }

    /** Wraps JSON text so that it is written unchanged. */
    public static JsonText.Value raw(String text) {
        return json -> json.writeRawValue(text);
    }

    /** Wraps a message so that it is written without the fields that have their default value. */
    public static JsonText.Value withoutDefaults(Message message) {
        return json -> ProtoJson.print(message, ProtoJson.Defaults.OMIT, json);
    }

    /** Returns a value that is written as one object with the given members, followed by the message's fields. */
    public static JsonText.Value merged(Mapping leadingMembers, Message message) {
        return json -> write(new MemberPrependingGenerator(json, leadingMembers), message);
    }

    private static void write(JsonGenerator json, @Nullable Object value) {
        switch (value) {
            case null -> json.writeNull();
            case Number _, Boolean _ -> json.writeRawValue(value.toString());
            case Map<?, ?> map -> writeObject(json, map);
            case Collection<?> items -> writeArray(json, items.iterator());
            case Stream<?> items -> writeArray(json, items.iterator());
            case Inline inline -> json.writeRawValue(singleLine(inline.value()));
            case JsonText.Value custom -> custom.write(json);
            case Message message -> ProtoJson.print(message, ProtoJson.Defaults.PRINT, json);
            case JsonElement element -> writeElement(json, element);
            default -> json.writeString(value.toString());
        }
    }

    private static void writeElement(JsonGenerator json, JsonElement value) {
        switch (value) {
            case JsonObject object when !object.isEmpty() -> writeObject(json, object.asMap());
            case JsonArray items when !items.isEmpty() -> writeArray(json, items.iterator());
            case JsonPrimitive scalar when scalar.isString() -> json.writeString(scalar.getAsString());
            // Empty objects and arrays also come here, so that they are written without a space inside.
            default -> json.writeRawValue(value.toString());
        }
    }

    private static void writeObject(JsonGenerator json, Map<?, ?> map) {
        json.writeStartObject();
        writeMembers(json, map);
        json.writeEndObject();
    }

    private static void writeMembers(JsonGenerator json, Map<?, ?> map) {
        for (Map.Entry<?, ?> member : map.entrySet()) {
            json.writeName(String.valueOf(member.getKey()));
            write(json, member.getValue());
        }
    }

    private static void writeArray(JsonGenerator json, Iterator<?> items) {
        json.writeStartArray();
        while (items.hasNext()) {
            write(json, items.next());
        }
        json.writeEndArray();
    }

    /** Adds members at the beginning of the outermost object. */
    private static final class MemberPrependingGenerator extends JsonGeneratorDelegate {
        private Map<String, Object> pendingMembers;

        MemberPrependingGenerator(JsonGenerator json, Mapping members) {
            super(json);
            pendingMembers = members;
        }

        @Override
        public JsonGenerator writeStartObject() {
            super.writeStartObject();
            writeMembers(delegate, pendingMembers);
            pendingMembers = Map.of();
            return this;
        }
    }

    private static final class SpacedPrinter extends MinimalPrettyPrinter {
        private static final long serialVersionUID = 1L;

        @Override
        public void writeObjectNameValueSeparator(JsonGenerator json) {
            json.writeRaw(": ");
        }

        @Override
        public void writeObjectEntrySeparator(JsonGenerator json) {
            json.writeRaw(", ");
        }

        @Override
        public void writeArrayValueSeparator(JsonGenerator json) {
            json.writeRaw(", ");
        }
    }
}
