package io.omnirelay.transport.internal.formats;

import io.omnirelay.transport.internal.formats.TextLimits.ExceededException;
import java.io.StringReader;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.AliasEvent;
import org.yaml.snakeyaml.events.CollectionStartEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.NodeEvent;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.parser.Parser;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.StreamReader;

/**
 * Validates the syntax of a YAML config document and checks it against the {@link TextLimits}, using only the parser's
 * event stream.
 *
 * <p>To reject "billion laughs" documents, it computes how large each YAML node would be with its aliases expanded,
 * without expanding them. It retains only the anchors and the keys of open mappings, so a server can check many large
 * documents at once. Not thread-safe.
 */
public final class YamlCheck {
    /**
     * The estimated extra characters per value: its punctuation in JSON, or its list index in a path such as
     * {@code a[0]}.
     */
    private static final int SYNTAX_CHARS = 4;

    private final Parser parser;
    private final Map<String, NodeSize> anchors = new HashMap<>();
    /** The number of values that expanding the aliases would add to the document. */
    private long addedValues;
    /** The number of characters that expanding aliases, tags and collection keys would add. */
    private long addedChars;

    /**
     * The first error that does not stop the check, such as a duplicate key. It is thrown only at the end, because some
     * callers ignore syntax errors and must still get the exception for an exceeded limit.
     */
    private @Nullable String firstError;

    /** The size and type of a YAML node, with its aliases expanded. */
    private static final class NodeSize {
        boolean isComplete;
        boolean isMapping;
        boolean isMergeKey;
        /** Whether it is a mapping or a list of mappings, and so can be merged. */
        boolean isMergeable;
        /** The text of a scalar, or null for a collection. */
        @Nullable
        String text;

        int height;
        long values = 1;
        long chars;
        /** The total length of the flattened keys, such as {@code a.b[0]}, from this node to each of its values. */
        long pathChars;

        void add(NodeSize child, long keyChars) {
            height = Math.max(height, child.height + 1);
            values += child.values;
            chars += keyChars + child.chars;
            pathChars += child.pathChars + child.values * (keyChars + 1);
        }
    }

    private YamlCheck(String text) {
        parser = new ParserImpl(new StreamReader(new StringReader(text)), new LoaderOptions());
    }

    /**
     * Checks the text.
     *
     * @throws ExceededException if it exceeds a limit
     * @throws IllegalArgumentException if it is malformed
     */
    public static void check(String text) {
        try {
            new YamlCheck(text).checkDocuments();
        } catch (YAMLException e) {
            throw new IllegalArgumentException(YamlErrors.describe(text, e), e);
        }
    }

    /** Checks each document. The bare {@code getEvent} calls skip the stream's start and each document's end. */
    private void checkDocuments() {
        parser.getEvent();
        long pathChars = 0;
        for (int count = 1; !parser.checkEvent(Event.ID.StreamEnd); count++) {
            Mark start = parser.getEvent().getStartMark();
            if (count > TextLimits.DOCUMENTS_MAX) {
                throw limitExceeded(start, "the text has more than " + TextLimits.DOCUMENTS_MAX + " documents");
            }
            anchors.clear();
            pathChars += checkNode(0).pathChars;
            if (pathChars > TextLimits.PATH_CHARS_MAX) {
                throw limitExceeded(
                        start,
                        "the key paths of all values add up to more than " + TextLimits.PATH_CHARS_MAX + " characters");
            }
            parser.getEvent();
        }
        if (firstError != null) {
            throw new IllegalArgumentException(firstError);
        }
    }

    private NodeSize checkNode(int depth) {
        NodeEvent event = (NodeEvent) parser.getEvent();
        if (depth > TextLimits.YAML_DEPTH_MAX) {
            throw limitExceeded(
                    event.getStartMark(),
                    "the document is nested more than " + TextLimits.YAML_DEPTH_MAX + " levels deep");
        }
        if (event instanceof AliasEvent) {
            return checkAlias(event, depth);
        }
        NodeSize nodeSize = new NodeSize();
        if (event.getAnchor() != null) {
            anchors.put(event.getAnchor(), nodeSize);
        }
        if (event instanceof ScalarEvent scalar) {
            checkScalar(scalar, nodeSize);
        } else {
            checkTag(((CollectionStartEvent) event).getTag(), event, nodeSize);
            if (event.is(Event.ID.MappingStart)) {
                checkMapping(nodeSize, depth);
            } else {
                checkSequence(nodeSize, depth);
            }
            parser.getEvent();
        }
        nodeSize.isComplete = true;
        return nodeSize;
    }

    private NodeSize checkAlias(NodeEvent alias, int depth) {
        Mark position = alias.getStartMark();
        NodeSize nodeSize = anchors.get(alias.getAnchor());
        if (nodeSize == null) {
            throw new IllegalArgumentException(positionPrefix(position) + "found undefined alias "
                    + TextLimits.abbreviate(alias.getAnchor()) + "; put a value that begins with * in quotes");
        }
        if (!nodeSize.isComplete) {
            throw limitExceeded(position, "the aliases expand without end, because a value contains itself");
        }
        if (depth + nodeSize.height > TextLimits.YAML_DEPTH_MAX) {
            throw limitExceeded(position, "the aliases expand to more than " + TextLimits.YAML_DEPTH_MAX + " levels");
        }
        addedValues += nodeSize.values;
        if (addedValues > TextLimits.ADDED_VALUES_MAX) {
            throw limitExceeded(position, "the aliases expand to more than " + TextLimits.ADDED_VALUES_MAX + " values");
        }
        addChars(nodeSize.chars, position, "the aliases");
        return nodeSize;
    }

    private void checkScalar(ScalarEvent scalar, NodeSize nodeSize) {
        String text = scalar.getValue();
        String tag = scalar.getTag();
        nodeSize.text = text;
        nodeSize.chars = text.length();
        nodeSize.isMergeKey = text.equals("<<") && scalar.getImplicit().canOmitTagInPlainScalar();
        checkTag(tag, scalar, nodeSize);
        if (text.length() > TextLimits.NUMBER_CHARS_MAX
                && (Tag.INT.getValue().equals(tag) || Tag.FLOAT.getValue().equals(tag))) {
            throw limitExceeded(
                    scalar.getStartMark(), "a number has more than " + TextLimits.NUMBER_CHARS_MAX + " digits");
        }
    }

    /** Counts a tag's length, because a {@code %TAG} directive can expand a short tag to any length. */
    private void checkTag(@Nullable String tag, Event event, NodeSize nodeSize) {
        if (tag != null && !tag.equals("!")) {
            addChars(tag.length(), event.getStartMark(), "the tags");
            nodeSize.isMergeKey = new Tag(tag).equals(Tag.MERGE);
        }
    }

    private void checkSequence(NodeSize list, int depth) {
        list.isMergeable = true;
        while (!parser.checkEvent(Event.ID.SequenceEnd)) {
            NodeSize item = checkNode(depth + 1);
            list.isMergeable &= item.isMapping;
            list.add(item, SYNTAX_CHARS);
        }
    }

    private void checkMapping(NodeSize mapping, int depth) {
        mapping.isMapping = true;
        mapping.isMergeable = true;
        Set<String> names = new HashSet<>();
        while (!parser.checkEvent(Event.ID.MappingEnd)) {
            Mark position = parser.peekEvent().getStartMark();
            NodeSize key = checkNode(depth + 1);
            long keyChars = key.chars;
            if (key.text == null) {
                // A collection as a key, as in {{ name }}, is later converted to JSON text, whose escaping can double
                // its size.
                keyChars = 2 * (key.chars + SYNTAX_CHARS * key.values);
                addChars(keyChars, position, "the keys that are mappings or lists");
                mapping.height = Math.max(mapping.height, key.height + 1);
                mapping.values += key.values;
            } else if (!key.isMergeKey && !names.add(key.text)) {
                recordError(position, "the key " + TextLimits.abbreviate(key.text) + " is given twice");
            }
            NodeSize value = checkNode(depth + 1);
            if (key.isMergeKey && !value.isMergeable) {
                recordError(position, "the merge key << must refer to mappings, as in <<: *defaults");
            }
            mapping.add(value, keyChars);
        }
    }

    private void addChars(long chars, Mark position, String cause) {
        addedChars += chars;
        if (addedChars > TextLimits.ADDED_CHARS_MAX) {
            throw limitExceeded(position, cause + " expand to more than " + TextLimits.ADDED_CHARS_MAX + " characters");
        }
    }

    private void recordError(Mark position, String problem) {
        if (firstError == null) {
            firstError = positionPrefix(position) + problem;
        }
    }

    private static ExceededException limitExceeded(Mark position, String problem) {
        return new ExceededException(positionPrefix(position) + problem);
    }

    static String positionPrefix(Mark mark) {
        return "line " + (mark.getLine() + 1) + ", column " + (mark.getColumn() + 1) + ": ";
    }
}
