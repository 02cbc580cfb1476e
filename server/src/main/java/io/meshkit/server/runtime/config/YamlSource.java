package io.meshkit.server.runtime.config;

import io.omnirelay.transport.internal.formats.TextLimits.ExceededException;
import io.omnirelay.transport.internal.formats.YamlErrors;
import io.omnirelay.transport.internal.formats.YamlReader;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * Flattens a YAML configuration file into values with dotted keys, such as {@code members[0].host}. It walks the
 * parser's node tree, so that every value keeps its original text, and its line number for error messages.
 */
public final class YamlSource {
    private final String name;
    private final List<String> problems;
    private final Map<String, RawSetting> values = new LinkedHashMap<>();

    private YamlSource(String name, List<String> problems) {
        this.name = name;
        this.problems = problems;
    }

    /**
     * Returns the document's values by dotted key.
     *
     * @param name the document's name in messages
     * @param problems receives any errors
     */
    public static Map<String, RawSetting> flatten(String name, String document, List<String> problems) {
        YamlSource source = new YamlSource(name, problems);
        Node root = compose(name, document, problems);
        if (root != null) {
            if (root instanceof MappingNode) {
                source.walk("", root);
            } else {
                problems.add(name + ": the top level must be a mapping of keys to values");
            }
        }
        return source.values;
    }

    private static @Nullable Node compose(String name, String document, List<String> problems) {
        try {
            return YamlReader.readNodes(document);
        } catch (ExceededException e) {
            problems.add(name + " exceeds a limit of the YAML parser: " + e.getMessage());
            return null;
        } catch (YAMLException e) {
            problems.add(name + ": not YAML: " + YamlErrors.describe(document, e));
            return null;
        }
    }

    private void walk(String key, Node node) {
        switch (node) {
            case MappingNode mapping -> mapping.getValue().forEach(tuple -> walkEntry(key, tuple));
            case SequenceNode sequence -> {
                int index = 0;
                for (Node element : sequence.getValue()) {
                    walk(key + "[" + index++ + "]", element);
                }
            }
            case ScalarNode scalar -> put(key, scalar);
            default ->
                problems.add(
                        location(node) + ": aliases are not supported; replace the YAML alias (*name) with its value");
        }
    }

    private void walkEntry(String key, NodeTuple tuple) {
        if (tuple.getKeyNode() instanceof ScalarNode name) {
            walk(key.isEmpty() ? name.getValue() : key + "." + name.getValue(), tuple.getValueNode());
        } else {
            problems.add(location(tuple.getKeyNode()) + ": a key must be a plain string");
        }
    }

    private void put(String key, ScalarNode scalar) {
        if (scalar.getTag().equals(Tag.NULL)) {
            return; // an empty section, or a value left out
        }
        if (values.put(key, new RawSetting(scalar.getValue(), location(scalar))) != null) {
            problems.add(location(scalar) + ": " + key + " is given twice; remove one");
        }
    }

    private String location(Node node) {
        return name + ":" + (node.getStartMark().getLine() + 1);
    }
}
