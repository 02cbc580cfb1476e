package io.omnirelay.transport.internal.formats;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.math.BigInteger;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.DumperOptions.FlowStyle;
import org.yaml.snakeyaml.emitter.Emitter;
import org.yaml.snakeyaml.events.DocumentEndEvent;
import org.yaml.snakeyaml.events.DocumentStartEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.ImplicitTuple;
import org.yaml.snakeyaml.events.MappingEndEvent;
import org.yaml.snakeyaml.events.MappingStartEvent;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.events.SequenceEndEvent;
import org.yaml.snakeyaml.events.SequenceStartEvent;
import org.yaml.snakeyaml.events.StreamEndEvent;
import org.yaml.snakeyaml.events.StreamStartEvent;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.Tag;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.SerializableString;
import tools.jackson.core.util.JsonGeneratorDelegate;

/**
 * Passes one document to SnakeYAML's emitter, value by value. It is a JSON generator so that the code that prints a
 * protobuf message as JSON also prints it as YAML. It has no delegate, and supports only the methods that this code calls.
 */
final class YamlEvents extends JsonGeneratorDelegate {
    private static final ImplicitTuple TAG_OF_STRING = new ImplicitTuple(true, true);
    private static final ImplicitTuple TAG_OF_OTHER_SCALAR = new ImplicitTuple(true, false);

    private final Emitter emitter;

    YamlEvents(Writer out) {
        super(null);
        DumperOptions options = new DumperOptions();
        options.setIndent(2);
        options.setIndicatorIndent(2);
        options.setIndentWithIndicator(true);
        options.setSplitLines(false);
        emitter = new Emitter(out, options);
        emit(new StreamStartEvent(null, null));
        emit(new DocumentStartEvent(null, null, false, null, null));
    }

    /** Ends the document. Until then, the emitter holds back the last values. */
    @Override
    public void close() {
        emit(new DocumentEndEvent(null, null, false));
        emit(new StreamEndEvent(null, null));
    }

    JsonGenerator startMapping(FlowStyle style) {
        return emit(new MappingStartEvent(null, null, true, null, null, style));
    }

    JsonGenerator startSequence(FlowStyle style) {
        return emit(new SequenceStartEvent(null, null, true, null, null, style));
    }

    JsonGenerator writeScalar(ScalarNode scalar) {
        Tag tag = scalar.getTag();
        ImplicitTuple omitted = tag.equals(Tag.STR) ? TAG_OF_STRING : TAG_OF_OTHER_SCALAR;
        return emit(
                new ScalarEvent(null, tag.getValue(), omitted, scalar.getValue(), null, null, scalar.getScalarStyle()));
    }

    @Override
    public JsonGenerator writeStartObject() {
        return startMapping(FlowStyle.BLOCK);
    }

    @Override
    public JsonGenerator writeEndObject() {
        return emit(new MappingEndEvent(null, null));
    }

    @Override
    public JsonGenerator writeStartArray() {
        return startSequence(FlowStyle.BLOCK);
    }

    @Override
    public JsonGenerator writeEndArray() {
        return emit(new SequenceEndEvent(null, null));
    }

    @Override
    public JsonGenerator writeName(SerializableString name) {
        return writeString(name.getValue());
    }

    @Override
    public JsonGenerator writeName(String name) {
        return writeString(name);
    }

    @Override
    public JsonGenerator writeString(String text) {
        return writeScalar(YamlWriter.string(text));
    }

    @Override
    public JsonGenerator writeNumber(int number) {
        return writePlain(number);
    }

    @Override
    public JsonGenerator writeNumber(long number) {
        return writePlain(number);
    }

    @Override
    public JsonGenerator writeNumber(BigInteger number) {
        return writePlain(number);
    }

    @Override
    public JsonGenerator writeNumber(float number) {
        return writePlain(JsonNodeParser.withoutExponent(Float.toString(number)));
    }

    @Override
    public JsonGenerator writeNumber(double number) {
        return writePlain(JsonNodeParser.withoutExponent(Double.toString(number)));
    }

    @Override
    public JsonGenerator writeBoolean(boolean value) {
        return writePlain(value);
    }

    @Override
    public JsonGenerator writeNull() {
        return writePlain("null");
    }

    JsonGenerator writePlain(Object value) {
        return writeScalar(YamlWriter.plain(value.toString()));
    }

    private JsonGenerator emit(Event event) {
        try {
            emitter.emit(event);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return this;
    }
}
