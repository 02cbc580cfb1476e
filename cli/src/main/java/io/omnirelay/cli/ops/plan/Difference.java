package io.omnirelay.cli.ops.plan;

import com.google.protobuf.Message;
import io.omnirelay.cli.output.Json;
import io.omnirelay.cli.output.UnifiedDiff;
import io.omnirelay.transport.internal.formats.JsonNodeParser;
import io.omnirelay.transport.internal.formats.JsonTrees;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * A field that differs between the registry's version of a record and a file's, as shown by {@code mesh diff}.
 *
 * @param field its full path, as in {@code meta.labels.team}
 * @param before its old value as JSON, or null if it was not set
 * @param after its new value as JSON, or null if it is not set
 */
public record Difference(
        String field, @Nullable String before, @Nullable String after) {
    private static final int PATH_CHARS_MAX = 512;

    public static List<Difference> between(Message before, Message after) {
        Map<String, String> oldValues = valuesByPath(before);
        Map<String, String> newValues = valuesByPath(after);
        TreeSet<String> fields = new TreeSet<>(oldValues.keySet());
        fields.addAll(newValues.keySet());
        return fields.stream()
                .filter(field -> !Objects.equals(oldValues.get(field), newValues.get(field)))
                .map(field -> new Difference(field, oldValues.get(field), newValues.get(field)))
                .toList();
    }

    /** Returns indented lines with the old and the new value, or with the lines that differ in a text. */
    public String toText() {
        String lines = lineDiff();
        if (lines.isEmpty()) {
            return (before == null ? "" : "    - " + field + ": " + before + "\n")
                    + (after == null ? "" : "    + " + field + ": " + after + "\n");
        }
        // Only line feeds end the lines of a diff.
        return Stream.of(lines.split("\n"))
                .skip(2)
                .map(line -> "      " + line + "\n")
                .collect(Collectors.joining("", "    ~ " + field + ":\n", ""));
    }

    /** Returns a unified diff if both values are texts and one has several lines, and otherwise "". */
    private String lineDiff() {
        String oldText = text(before);
        String newText = text(after);
        return oldText != null && newText != null && (oldText.contains("\n") || newText.contains("\n"))
                ? UnifiedDiff.diff(field, oldText, field, newText)
                : "";
    }

    private static @Nullable String text(@Nullable String json) {
        if (json == null) {
            return "";
        }
        return json.startsWith("\"") ? JsonTrees.parse(json).getAsString() : null;
    }

    private static Map<String, String> valuesByPath(Message record) {
        Map<String, String> values = new TreeMap<>();
        JsonNodeParser.parse(Json.withoutDefaults(record), Integer.MAX_VALUE)
                .ifPresent(tree -> collect(tree, "", values));
        return values;
    }

    /**
     * Flattens a JSON tree into values by path. An object whose path is very long is kept as one value, because each of
     * its fields would repeat that path.
     */
    private static void collect(Node node, String path, Map<String, String> valuesByPath) {
        if (!(node instanceof MappingNode mapping) || mapping.getValue().isEmpty() || path.length() > PATH_CHARS_MAX) {
            valuesByPath.put(path, toJsonText(node));
            return;
        }
        for (NodeTuple entry : mapping.getValue()) {
            String name = ((ScalarNode) entry.getKeyNode()).getValue();
            collect(entry.getValueNode(), path.isEmpty() ? name : path + "." + name, valuesByPath);
        }
    }

    private static String toJsonText(Node node) {
        return switch (node) {
            case SequenceNode list ->
                list.getValue().stream().map(Difference::toJsonText).collect(Collectors.joining(", ", "[", "]"));
            case MappingNode mapping -> {
                List<String> members = new ArrayList<>();
                for (NodeTuple entry : mapping.getValue()) {
                    members.add(toJsonText(entry.getKeyNode()) + ": " + toJsonText(entry.getValueNode()));
                }
                yield "{" + String.join(", ", members) + "}";
            }
            case ScalarNode scalar ->
                scalar.getTag().equals(Tag.STR) ? Json.quote(scalar.getValue()) : scalar.getValue();
            default -> throw new IllegalArgumentException(String.valueOf(node));
        };
    }
}
