package io.omnirelay.cli.input;

import com.google.protobuf.ListValue;
import com.google.protobuf.NullValue;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.meshkit.api.RegistryException;
import io.omnirelay.transport.internal.formats.JsonNodeParser;
import io.omnirelay.transport.internal.formats.PlainScalar;
import io.omnirelay.transport.json.FreeNumbers;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * Reads a YAML tree into a schemaless protobuf {@link Struct}, such as a structured config document. YAML determines
 * the type of each scalar, and scalars that parsers would read differently are rejected.
 */
public final class StructReader {
    /** A version such as 1.10, which as a number would lose its last digit. */
    private static final Pattern TRAILING_ZERO_VERSION = Pattern.compile("\\d+\\.[1-9]\\d*0");

    /** Collects the errors with their positions in the file. */
    private final Faults faults;

    private final List<String> emptyKeys = new ArrayList<>();

    public StructReader(Faults faults) {
        this.faults = faults;
    }

    /**
     * Parses YAML or JSON text.
     *
     * @throws RegistryException INVALID_REQUEST with the position of each error
     */
    public static Struct parse(String file, String text) {
        return parse(file, text, key -> {});
    }

    /**
     * Like {@link #parse(String, String)}, and reports keys without a value.
     *
     * @param emptyKeys receives the line and the path of each such key, whose value becomes null
     */
    public static Struct parse(String file, String text, Consumer<String> emptyKeys) {
        Faults faults = new Faults(file);
        StructReader reader = new StructReader(faults);
        Struct struct = reader.readStruct(YamlText.parse(file, text), "");
        faults.throwIfAny();
        reader.emptyKeys.forEach(emptyKeys);
        return struct;
    }

    /** Returns true if a YAML number looks like a version that would lose a trailing zero. JSON numbers are exempt. */
    private static boolean isVersion(ScalarNode scalar, String path) {
        String text = scalar.getValue();
        boolean isVersionField = path.toLowerCase(Locale.ROOT).endsWith("version") && text.matches("\\d+\\.\\d*0");
        return !JsonNodeParser.isJson(scalar)
                && text.length() <= YamlMessageReader.NUMBER_CHARS_MAX
                && (isVersionField || TRAILING_ZERO_VERSION.matcher(text).matches());
    }

    Struct readStruct(Node node, String path) {
        Struct.Builder struct = Struct.newBuilder();
        if (!(node instanceof MappingNode mapping)) {
            faults.add(node, path, "must be an object");
            return struct.build();
        }
        for (NodeTuple entry : mapping.getValue()) {
            String name = YamlMessageReader.key(entry);
            String fieldPath = Faults.childPath(path, name);
            if (struct.containsFields(name)) {
                faults.add(entry.getKeyNode(), fieldPath, "duplicate key");
            }
            struct.putFields(name, readValue(entry.getValueNode(), fieldPath));
        }
        return struct.build();
    }

    private Value readValue(Node node, String path) {
        Value.Builder value = Value.newBuilder();
        if (node instanceof MappingNode) {
            return value.setStructValue(readStruct(node, path)).build();
        }
        if (node instanceof SequenceNode sequence) {
            ListValue.Builder list = ListValue.newBuilder();
            for (int i = 0; i < sequence.getValue().size(); i++) {
                list.addValues(readValue(sequence.getValue().get(i), path + "[" + i + "]"));
            }
            return value.setListValue(list).build();
        }
        ScalarNode scalar = (ScalarNode) node;
        String text = scalar.getValue();
        Tag tag = scalar.getTag();
        if (tag.equals(Tag.NULL)) {
            if (text.isEmpty() && !path.contains("[")) {
                emptyKeys.add("line " + (scalar.getStartMark().getLine() + 1) + ": " + path);
            }
            return value.setNullValue(NullValue.NULL_VALUE).build();
        }
        // Accept only scalars that YAML 1.1, YAML 1.2 and JSON parsers read identically.
        switch (scalar.isPlain() ? PlainScalar.classify(text) : PlainScalar.TEXT) {
            case TEXT -> value.setStringValue(text);
            case BOOLEAN -> value.setBoolValue(text.equalsIgnoreCase("true"));
            case NUMBER -> {
                if (isVersion(scalar, path)) {
                    String number = new BigDecimal(text).stripTrailingZeros().toPlainString();
                    faults.add(
                            scalar,
                            path,
                            text + " would become " + number + ": quote it if it is text, else write " + number);
                }
                try {
                    value.setNumberValue(FreeNumbers.parse(text));
                } catch (IllegalArgumentException e) {
                    faults.add(scalar, path, text + " " + e.getMessage());
                }
            }
            case AMBIGUOUS ->
                faults.add(
                        scalar,
                        path,
                        text
                                + " is ambiguous, because only some YAML parsers read it as text: quote it if it is"
                                + " text, else write true, false or a plain decimal number");
        }
        return value.build();
    }
}
