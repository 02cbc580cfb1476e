package io.omnirelay.transport.internal.formats;

import io.omnirelay.transport.internal.formats.TextLimits.ExceededException;
import java.io.Reader;
import java.io.StringReader;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.AliasEvent;
import org.yaml.snakeyaml.events.CollectionEndEvent;
import org.yaml.snakeyaml.events.CollectionStartEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.NodeEvent;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.parser.Parser;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.StreamReader;

/**
 * A YAML parser that enforces the {@link TextLimits} on the events that it returns. SnakeYAML only counts aliases,
 * which does not bound the size of what they refer to.
 *
 * <p>To reject "billion laughs" documents, it computes how large each YAML node would be with its aliases expanded,
 * without expanding them. It retains only the anchors and the keys of open mappings, so a server can check many large
 * documents at once. Not thread-safe.
 */
public final class YamlCheck implements Parser {
    /**
     * The estimated extra characters per value: its punctuation in JSON, or its list index in a path such as
     * {@code a[0]}.
     */
    private static final int SYNTAX_CHARS = 4;

    static final String MERGE_PROBLEM = "the merge key << must refer to mappings, as in <<: *defaults";

    private final Parser parser;
    private final Runnable onNode;
    private final Map<String, NodeSize> anchors = new HashMap<>();
    /** The collections that have begun and not ended, innermost first. */
    private final Deque<OpenCollection> open = new ArrayDeque<>();
    /** The number of values that expanding the aliases would add to the document. */
    private long addedValues;
    /** The number of characters that expanding aliases, tags and collection keys would add. */
    private long addedChars;
    /** What was added to the items before the current one; see {@link #endItem}. */
    private long earlierValues;

    private long earlierChars;
    /** The total length of the flattened keys of all documents so far. */
    private long pathChars;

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

    private static final class OpenCollection {
        final NodeSize size;
        final Set<String> names = new HashSet<>();
        /** The key whose value comes next, or null if a key or a list item comes next. */
        @Nullable
        NodeSize key;

        /** Where the latest key or list item begins. */
        Mark position;

        long keyChars;

        OpenCollection(NodeSize size, Mark position) {
            this.size = size;
            this.position = position;
        }
    }

    /** @param onNode is called for each key, scalar, alias and collection */
    YamlCheck(Reader text, LoaderOptions options, Runnable onNode) {
        this.onNode = onNode;
        parser = new ParserImpl(new StreamReader(text), options);
    }

    /**
     * Checks the syntax and the limits of a config document or a settings file.
     *
     * @throws ExceededException if it exceeds a limit
     * @throws IllegalArgumentException if it is malformed
     */
    public static void check(String text) {
        try {
            new YamlCheck(new StringReader(text), new LoaderOptions(), () -> {}).checkDocuments();
        } catch (YAMLException e) {
            throw new IllegalArgumentException(YamlErrors.describe(text, e), e);
        }
    }

    private void checkDocuments() {
        // Skip the start of the stream.
        getEvent();
        for (int count = 1; !checkEvent(Event.ID.StreamEnd); count++) {
            Mark start = getEvent().getStartMark();
            if (count > TextLimits.DOCUMENTS_MAX) {
                throw limitExceeded(start, "the text has more than " + TextLimits.DOCUMENTS_MAX + " documents");
            }
            do {
                getEvent();
            } while (!open.isEmpty());
            if (pathChars > TextLimits.PATH_CHARS_MAX) {
                throw limitExceeded(
                        start,
                        "the key paths of all values add up to more than " + TextLimits.PATH_CHARS_MAX + " characters");
            }
            // Skip the end of the document.
            getEvent();
        }
        if (firstError != null) {
            throw new IllegalArgumentException(firstError);
        }
    }

    /**
     * Ends an item of a streamed file. The limits apply to each item, and all items together may expand only in
     * proportion to the file's length.
     */
    void endItem(Mark position, long charsRead) {
        earlierValues += addedValues;
        earlierChars += addedChars;
        addedValues = 0;
        addedChars = 0;
        if (earlierValues > TextLimits.fileValuesMax(charsRead) || earlierChars > TextLimits.fileCharsMax(charsRead)) {
            throw limitExceeded(position, "the aliases up to here expand to too many values for a file of this size");
        }
    }

    @Override
    public boolean checkEvent(Event.ID id) {
        return parser.checkEvent(id);
    }

    @Override
    public Event peekEvent() {
        return parser.peekEvent();
    }

    @Override
    public Event getEvent() {
        Event event = parser.getEvent();
        if (event instanceof NodeEvent node) {
            onNode.run();
            beginNode(node);
        } else if (event instanceof CollectionEndEvent) {
            endNode(open.pop().size);
        } else if (event.is(Event.ID.DocumentStart)) {
            anchors.clear();
        }
        return event;
    }

    private void beginNode(NodeEvent event) {
        if (open.size() > TextLimits.YAML_DEPTH_MAX) {
            throw limitExceeded(
                    event.getStartMark(),
                    "the document is nested more than " + TextLimits.YAML_DEPTH_MAX + " levels deep");
        }
        OpenCollection parent = open.peek();
        if (parent != null && parent.key == null) {
            parent.position = event.getStartMark();
        }
        if (event instanceof AliasEvent) {
            endNode(checkAlias(event, open.size()));
            return;
        }
        NodeSize nodeSize = new NodeSize();
        if (event.getAnchor() != null) {
            anchors.put(event.getAnchor(), nodeSize);
        }
        if (event instanceof ScalarEvent scalar) {
            checkScalar(scalar, nodeSize);
            endNode(nodeSize);
        } else {
            checkTag(((CollectionStartEvent) event).getTag(), event, nodeSize);
            nodeSize.isMapping = event.is(Event.ID.MappingStart);
            nodeSize.isMergeable = true;
            open.push(new OpenCollection(nodeSize, event.getStartMark()));
        }
    }

    /** Adds the node to the collection that contains it. */
    private void endNode(NodeSize node) {
        node.isComplete = true;
        OpenCollection parent = open.peek();
        if (parent == null) {
            pathChars += node.pathChars;
        } else if (!parent.size.isMapping) {
            parent.size.isMergeable &= node.isMapping;
            parent.size.add(node, SYNTAX_CHARS);
        } else if (parent.key == null) {
            addKey(parent, node);
        } else {
            if (parent.key.isMergeKey && !node.isMergeable) {
                recordError(parent.position, MERGE_PROBLEM);
            }
            parent.size.add(node, parent.keyChars);
            parent.key = null;
        }
    }

    private NodeSize checkAlias(NodeEvent alias, int depth) {
        Mark position = alias.getStartMark();
        NodeSize nodeSize = anchors.get(alias.getAnchor());
        if (nodeSize == null) {
            throw new YAMLException(YamlErrors.positionPrefix(position) + YamlErrors.UNDEFINED_ALIAS);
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

    private void addKey(OpenCollection mapping, NodeSize key) {
        mapping.key = key;
        mapping.keyChars = key.chars;
        if (key.text == null) {
            // A collection as a key, as in {{ name }}, is later converted to JSON text, whose escaping can double its
            // size.
            mapping.keyChars = 2 * (key.chars + SYNTAX_CHARS * key.values);
            addChars(mapping.keyChars, mapping.position, "the keys that are mappings or lists");
            mapping.size.height = Math.max(mapping.size.height, key.height + 1);
            mapping.size.values += key.values;
        } else if (!key.isMergeKey && !mapping.names.add(key.text)) {
            recordError(mapping.position, "the key " + TextLimits.abbreviate(key.text) + " is given twice");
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
            firstError = YamlErrors.positionPrefix(position) + problem;
        }
    }

    private static ExceededException limitExceeded(Mark position, String problem) {
        return new ExceededException(YamlErrors.positionPrefix(position) + problem);
    }
}
