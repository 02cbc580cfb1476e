package io.omnirelay.cli.input;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.FieldMask;
import com.google.protobuf.Message;
import com.google.protobuf.Struct;
import com.google.protobuf.Timestamp;
import com.google.protobuf.util.FieldMaskUtil;
import com.google.protobuf.util.Timestamps;
import io.meshkit.api.RegistryException;
import io.omnirelay.cli.output.Names;
import io.omnirelay.transport.internal.formats.PlainScalar;
import io.omnirelay.transport.json.MessageFields;
import io.omnirelay.transport.json.WellKnownReader;
import java.io.InputStream;
import java.math.BigDecimal;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * Reads a YAML tree into a protobuf message, following the proto3 JSON mapping. It is strict: an unknown or duplicate
 * field is an error. The field's type, not YAML, determines how a scalar is read, so {@code meshVersion: 1.10} stays
 * {@code 1.10}.
 */
public final class YamlMessageReader {
    /** Limits the length of a number, because parsing takes quadratic time. */
    static final int NUMBER_CHARS_MAX = 1_200;

    /** Collects the errors with their positions in the file, so that all can be reported together. */
    private final Faults faults;

    /** A long file repeats the same few names, and finding one is slow. */
    private final Map<EnumText, EnumValueDescriptor> enumValues = new HashMap<>();

    private record EnumText(EnumDescriptor type, String text) {}

    public YamlMessageReader(Faults faults) {
        this.faults = faults;
    }

    /**
     * Parses a file that contains one message, and merges it into the builder.
     *
     * @throws io.meshkit.api.RegistryException INVALID_REQUEST with the position of each error
     */
    public static <B extends Message.Builder> B readFile(String file, InputStream standardInput, B target) {
        return readFile(file, YamlText.parse(file, YamlText.read(file, standardInput)), target);
    }

    /** Merges the parsed file into the builder. Lists are replaced, and maps and nested messages are merged. */
    public static <B extends Message.Builder> B readFile(String file, Node content, B target) {
        Faults faults = new Faults(file);
        new YamlMessageReader(faults).read(content, "", target);
        faults.throwIfAny();
        return target;
    }

    /**
     * Reads a mapping into the builder, and adds any errors to {@code faults}.
     *
     * @param path the message's path in the file; may be empty
     */
    public void read(Node node, String path, Message.Builder target) {
        if (!(node instanceof MappingNode mapping)) {
            faults.add(node, path, "must be a mapping of fields");
            return;
        }
        MessageFields fields = MessageFields.of(target.getDescriptorForType());
        Set<String> seenNames = new HashSet<>();
        for (NodeTuple entry : mapping.getValue()) {
            String name = key(entry);
            String fieldPath = Faults.childPath(path, name);
            FieldDescriptor field = fields.find(name);
            if (field == null) {
                faults.addUnknownField(entry.getKeyNode(), fieldPath, name, fields.names());
            } else if (!seenNames.add(field.getJsonName())) {
                faults.add(entry.getKeyNode(), fieldPath, "duplicate key");
            } else {
                readField(entry.getValueNode(), fieldPath, field, target);
            }
        }
    }

    public static String key(NodeTuple entry) {
        return entry.getKeyNode() instanceof ScalarNode scalar ? scalar.getValue() : "?";
    }

    private void readField(Node node, String path, FieldDescriptor field, Message.Builder target) {
        if (isNull(node)) {
            return;
        }
        if (field.isMapField()) {
            readMap(node, path, field, target);
        } else if (field.isRepeated()) {
            if (!(node instanceof SequenceNode sequence)) {
                faults.add(node, path, "must be a list");
                return;
            }
            List<Node> items = sequence.getValue();
            target.clearField(field);
            for (int i = 0; i < items.size(); i++) {
                Object value = readValue(items.get(i), path + "[" + i + "]", field, target);
                if (value != null) {
                    target.addRepeatedField(field, value);
                }
            }
        } else {
            Object value = readValue(node, path, field, target);
            if (value != null) {
                target.setField(field, value);
            }
        }
    }

    private void readMap(Node node, String path, FieldDescriptor field, Message.Builder target) {
        if (!(node instanceof MappingNode mapping)) {
            faults.add(node, path, "must be a mapping");
            return;
        }
        // Protobuf represents a map as repeated entries, with the key in field 1 and the value in field 2.
        FieldDescriptor keyField = field.getMessageType().findFieldByNumber(1);
        FieldDescriptor valueField = field.getMessageType().findFieldByNumber(2);
        Set<String> seenNames = new HashSet<>();
        for (NodeTuple entry : mapping.getValue()) {
            String name = key(entry);
            String entryPath = Faults.childPath(path, name);
            if (!seenNames.add(name)) {
                faults.add(entry.getKeyNode(), entryPath, "duplicate key");
                continue;
            }
            Message.Builder pair = target.newBuilderForField(field);
            Object value = readValue(entry.getValueNode(), entryPath, valueField, pair);
            if (value != null) {
                target.addRepeatedField(
                        field,
                        pair.setField(keyField, name)
                                .setField(valueField, value)
                                .build());
            }
        }
    }

    private @Nullable Object readValue(Node node, String path, FieldDescriptor field, Message.Builder parent) {
        if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            return readMessage(node, path, field, parent);
        }
        if (!(node instanceof ScalarNode scalar)) {
            faults.add(node, path, "must be a single value, not a list or a mapping");
            return null;
        }
        if (isNull(node)) {
            faults.add(node, path, "null is not allowed in a list or a mapping: remove it, or quote it if it is text");
            return null;
        }
        String text = scalar.getValue();
        try {
            return switch (field.getJavaType()) {
                // A YAML block ends in a line break, which is no part of a description.
                case STRING ->
                    field.getName().equals("description") && text.endsWith("\n") ? text.stripTrailing() : text;
                case INT -> parseDecimal(text).intValueExact();
                case LONG -> parseDecimal(text).longValueExact();
                case DOUBLE -> Double.valueOf(text);
                case FLOAT -> Float.valueOf(text);
                case BOOLEAN -> parseBoolean(scalar);
                case ENUM ->
                    enumValues.computeIfAbsent(
                            new EnumText(field.getEnumType(), text), key -> Names.parse(key.type(), key.text()));
                case BYTE_STRING -> ByteString.copyFrom(Base64.getDecoder().decode(text));
                case MESSAGE -> throw new IllegalStateException(path);
            };
        } catch (RegistryException e) {
            faults.add(node, path, e.detail().getMessage() + ". " + e.detail().getHint());
        } catch (IllegalArgumentException | ArithmeticException e) {
            faults.add(
                    node,
                    path,
                    "'" + text + "' is not a valid " + field.getType().name().toLowerCase(java.util.Locale.ROOT));
        }
        return null;
    }

    private static BigDecimal parseDecimal(String text) {
        if (text.length() > NUMBER_CHARS_MAX) {
            throw new IllegalArgumentException("too many digits");
        }
        return new BigDecimal(text);
    }

    private static boolean parseBoolean(ScalarNode scalar) {
        if (PlainScalar.classify(scalar.getValue()) != PlainScalar.BOOLEAN) {
            throw new IllegalArgumentException(scalar.getValue());
        }
        return scalar.getValue().equalsIgnoreCase("true");
    }

    private @Nullable Message readMessage(Node node, String path, FieldDescriptor field, Message.Builder parent) {
        String type = field.getMessageType().getFullName();
        if (type.equals(Struct.getDescriptor().getFullName())) {
            return new StructReader(faults).readStruct(node, path);
        }
        try {
            if (type.equals(Timestamp.getDescriptor().getFullName())) {
                return Timestamps.parse(WellKnownReader.withStandardOffset(text(node)));
            }
            if (type.equals(Duration.getDescriptor().getFullName())) {
                return WellKnownReader.duration(text(node));
            }
            if (type.equals(FieldMask.getDescriptor().getFullName())) {
                return FieldMaskUtil.fromJsonString(text(node));
            }
        } catch (ParseException | IllegalArgumentException e) {
            faults.add(
                    node,
                    path,
                    "'" + text(node) + "' is not a valid "
                            + field.getMessageType().getName());
            return null;
        }
        Message.Builder builder =
                field.isRepeated() ? parent.newBuilderForField(field) : ((Message) parent.getField(field)).toBuilder();
        read(node, path, builder);
        return builder.build();
    }

    private static String text(Node node) {
        return node instanceof ScalarNode scalar ? scalar.getValue() : "";
    }

    static boolean isNull(Node node) {
        return node instanceof ScalarNode scalar
                && scalar.getTag().equals(Tag.NULL)
                && scalar.getScalarStyle() == org.yaml.snakeyaml.DumperOptions.ScalarStyle.PLAIN;
    }

    /** Returns the items of a YAML list. Any other node yields an empty list and, unless it is YAML null, an error. */
    public static List<Node> items(Node node, String path, Faults faults) {
        if (node instanceof SequenceNode sequence) {
            return sequence.getValue();
        }
        if (!isNull(node)) {
            faults.add(node, path, "must be a list");
        }
        return new ArrayList<>();
    }
}
