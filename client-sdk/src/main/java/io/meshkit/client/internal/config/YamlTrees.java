package io.meshkit.client.internal.config;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/** Reads YAML as JSON trees. A scalar keeps its text, so that {@code 1.10} and {@code NO} can be read as strings. */
final class YamlTrees {
    /** Limits what aliases can expand to. */
    private static final int VALUES_MAX = 1_000_000;

    private static final int DEPTH_MAX = 64;
    private static final Pattern NUMBER = Pattern.compile("(0|-?[1-9]\\d{0,30})(\\.\\d{1,30})?");

    private int values;

    private YamlTrees() {}

    /**
     * One tree for each document in the text.
     *
     * @throws IllegalArgumentException if the text is malformed
     */
    static List<JsonElement> of(String text) {
        LoaderOptions options = new LoaderOptions();
        options.setMaxAliasesForCollections(VALUES_MAX);
        options.setNestingDepthLimit(DEPTH_MAX);
        // No objects are created from tags, so applications may use any.
        options.setTagInspector(tag -> true);
        YamlTrees reader = new YamlTrees();
        List<JsonElement> documents = new ArrayList<>();
        try {
            new Yaml(options).composeAll(new StringReader(text)).forEach(node -> documents.add(reader.tree(node, 0)));
        } catch (MarkedYAMLException e) {
            throw new IllegalArgumentException(at(e.getProblemMark()) + e.getProblem(), e);
        } catch (YAMLException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        return documents;
    }

    /** A JSON number that is printed with exactly this text. */
    static JsonElement number(String text) {
        return JsonParser.parseString(text);
    }

    private JsonElement tree(Node node, int depth) {
        if (++values > VALUES_MAX || depth > DEPTH_MAX) {
            throw new IllegalArgumentException(at(node.getStartMark()) + "the aliases expand to more than " + VALUES_MAX
                    + " values or " + DEPTH_MAX + " levels");
        }
        if (node instanceof MappingNode mapping) {
            return object(mapping, depth);
        }
        if (node instanceof SequenceNode sequence) {
            JsonArray items = new JsonArray();
            sequence.getValue().forEach(item -> items.add(tree(item, depth + 1)));
            return items;
        }
        ScalarNode scalar = (ScalarNode) node;
        String text = scalar.getValue();
        if (scalar.getTag().equals(Tag.NULL)) {
            return JsonNull.INSTANCE;
        }
        if (scalar.isPlain() && (text.equals("true") || text.equals("false"))) {
            return new JsonPrimitive(text.equals("true"));
        }
        return scalar.isPlain() && NUMBER.matcher(text).matches() ? number(text) : new JsonPrimitive(text);
    }

    private JsonObject object(MappingNode mapping, int depth) {
        JsonObject object = new JsonObject();
        List<JsonElement> merged = new ArrayList<>();
        for (NodeTuple entry : mapping.getValue()) {
            Node key = entry.getKeyNode();
            String name = key instanceof ScalarNode scalar
                    ? scalar.getValue()
                    : tree(key, depth + 1).toString();
            JsonElement value = tree(entry.getValueNode(), depth + 1);
            if (key.getTag().equals(Tag.MERGE)) {
                merged.addAll(value instanceof JsonArray several ? several.asList() : List.of(value));
            } else if (object.has(name)) {
                throw new IllegalArgumentException(at(key.getStartMark()) + "the key " + name + " is given twice");
            } else {
                object.add(name, value);
            }
        }
        for (JsonElement defaults : merged) {
            if (!defaults.isJsonObject()) {
                throw new IllegalArgumentException(at(mapping.getStartMark()) + "<< must refer to mappings");
            }
            defaults.getAsJsonObject().asMap().forEach(object.asMap()::putIfAbsent);
        }
        return object;
    }

    private static String at(Mark mark) {
        return "line " + (mark.getLine() + 1) + ", column " + (mark.getColumn() + 1) + ": ";
    }
}
