package io.omnirelay.internal.config;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.omnirelay.transport.internal.formats.JsonTrees;
import io.omnirelay.transport.internal.formats.TextLimits;
import io.omnirelay.transport.internal.formats.YamlCheck;
import io.omnirelay.transport.internal.formats.YamlReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * Parses a YAML config document into Gson trees, resolving aliases and merge keys. Scalars keep their original text, so
 * that {@code 1.10} and {@code NO} can still be read as strings. Explicit tags and unquoted templates (placeholders
 * such as <code>{{ name }}</code>) are preserved in {@link YamlTags} wrappers.
 */
final class YamlTrees {
    private static final Pattern NUMBER = Pattern.compile("(0|-?[1-9]\\d{0,30})(\\.\\d{1,30})?");

    /** The tags that the parser gives to values that have none. */
    private static final Set<Tag> PLAIN_TAGS = Set.of(
            Tag.MAP, Tag.SEQ, Tag.STR, Tag.INT, Tag.FLOAT, Tag.BOOL, Tag.NULL, Tag.TIMESTAMP, Tag.MERGE, Tag.YAML);

    /**
     * Longer templates are truncated. The document's size limits ignore the whitespace in a template, so aliases could
     * otherwise repeat a huge one.
     */
    private static final int TEMPLATE_CHARS_MAX = 256;

    /** The text as code points, in which the parser counts positions. */
    private final int[] source;

    private YamlTrees(String text) {
        source = text.codePoints().toArray();
    }

    /** Returns one tree for each document. The text must have passed {@link YamlCheck}, which bounds their size. */
    static List<JsonElement> parse(String text) {
        List<JsonElement> documents = new ArrayList<>();
        YamlTrees trees = new YamlTrees(text);
        try {
            YamlReader.readDocuments(text).forEach(node -> documents.add(trees.toJson(node)));
        } catch (YAMLException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        return documents;
    }

    /** Returns a JSON number that prints as exactly this text. */
    static JsonElement number(String text) {
        return JsonTrees.parseLenient(text);
    }

    private JsonElement toJson(Node node) {
        if (node instanceof MappingNode mapping && isTemplate(mapping)) {
            return YamlTags.tagged(YamlTags.TEMPLATE, new JsonPrimitive(templateText(mapping)));
        }
        if (PLAIN_TAGS.contains(node.getTag())) {
            return toJsonWithoutTag(node);
        }
        // Shorten the tag, because aliases can repeat it and the size limits count it only once.
        String tag = TextLimits.abbreviate(node.getTag().getValue());
        String tagText = tag.startsWith(Tag.PREFIX)
                ? "!!" + tag.substring(Tag.PREFIX.length())
                : tag.startsWith("!") ? tag : "!<" + tag + ">";
        return YamlTags.tagged(tagText, toJsonWithoutTag(node));
    }

    /**
     * Returns true for a template such as <code>{{ name }}</code>, which parses as a mapping whose only key is a
     * mapping.
     */
    private boolean isTemplate(MappingNode mapping) {
        // The key has no value, and its opening brace directly follows the outer one in the source.
        return mapping.getValue().size() == 1
                && mapping.getValue().getFirst().getKeyNode() instanceof MappingNode key
                && mapping.getValue().getFirst().getValueNode().getTag().equals(Tag.NULL)
                && key.getStartMark().getIndex() > mapping.getStartMark().getIndex()
                && source[key.getStartMark().getIndex() - 1] == '{';
    }

    private String templateText(MappingNode mapping) {
        int start = mapping.getValue().getFirst().getKeyNode().getStartMark().getIndex() - 1;
        int length = mapping.getEndMark().getIndex() - start;
        return length <= TEMPLATE_CHARS_MAX
                ? new String(source, start, length)
                : new String(source, start, TEMPLATE_CHARS_MAX) + "...";
    }

    private JsonElement toJsonWithoutTag(Node node) {
        if (node instanceof MappingNode mapping) {
            return toJsonObject(mapping);
        }
        if (node instanceof SequenceNode sequence) {
            JsonArray items = new JsonArray();
            sequence.getValue().forEach(item -> items.add(toJson(item)));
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

    private JsonObject toJsonObject(MappingNode mapping) {
        JsonObject ownEntries = new JsonObject();
        List<JsonElement> mergeSources = new ArrayList<>();
        for (NodeTuple entry : mapping.getValue()) {
            Node key = entry.getKeyNode();
            JsonElement value = toJson(entry.getValueNode());
            if (key.getTag().equals(Tag.MERGE)) {
                mergeSources.addAll(
                        YamlTags.untagged(value) instanceof JsonArray sourceList
                                ? sourceList.asList()
                                : List.of(value));
            } else {
                ownEntries.add(
                        key instanceof ScalarNode scalar
                                ? scalar.getValue()
                                : toJsonWithoutTag(key).toString(),
                        value);
            }
        }
        // Add the merged (<<) entries first, so that the mapping's own keys, dotted or nested, override them.
        JsonObject result = new JsonObject();
        for (JsonElement mergeSource : mergeSources) {
            if (YamlTags.untagged(mergeSource) instanceof JsonObject members) {
                members.asMap().forEach(result.asMap()::putIfAbsent);
            } else {
                // A value that is not a mapping, such as a template, cannot be merged and stays under the merge key.
                result.add("<<", mergeSource);
            }
        }
        result.asMap().putAll(ownEntries.asMap());
        return result;
    }
}
