package io.omnirelay.transport.internal.formats;

import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions.FlowStyle;
import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.exc.UnexpectedEndOfInputException;
import tools.jackson.core.json.JsonFactory;

/**
 * Parses JSON into SnakeYAML nodes, so that JSON and YAML input can share one reader. A YAML parser cannot do this
 * itself, because it rejects {@code \/} and reads {@code 1e3} as a string. The items of selected top-level lists can be
 * streamed to a consumer, so that a large file need not fit into memory.
 *
 * @param streamedLists the names of the top-level lists whose items are passed to the sink instead of being kept
 * @param limits null if the text is our own, and may have any size
 */
public record JsonNodeParser(
        JsonParser json,
        Set<String> streamedLists,
        BiConsumer<String, Node> sink,
        @Nullable LimitingReader limits) {
    /** Numbers with a larger exponent keep it, because their plain decimal form would be too long. */
    private static final int EXPONENT_MAX = 400;

    /** The source name in each node's position mark, by which {@link #isJson(Node)} recognizes it. */
    private static final String SOURCE = "JSON";

    /** Parses the text, or returns empty if it is not JSON. */
    public static Optional<Node> parse(String text, int depthMax) {
        try {
            return Optional.of(parse(new StringReader(text), depthMax, Set.of(), (list, item) -> {}));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Returns true if the node was parsed from JSON, and not from YAML. */
    public static boolean isJson(Node node) {
        return node.getStartMark().getName().equals(SOURCE);
    }

    /** Returns true if the text is JSON, without keeping any of it in memory. */
    public static boolean isJson(Reader text, int depthMax) throws IOException {
        // Strings are skipped, but a name or a number is read whole.
        try (JsonParser json = parser(text, depthMax, LimitingReader.ITEM_CHARS_MAX)) {
            if (json.nextToken() == null) {
                return false;
            }
            json.skipChildren();
            return json.nextToken() == null;
        } catch (JacksonIOException e) {
            throw e.getCause();
        } catch (JacksonException e) {
            return false;
        }
    }

    /**
     * Parses the text, streaming the items of some lists to the sink. Those lists are empty in the result.
     *
     * @param text a {@link LimitingReader} if the size of an item is to be limited
     * @param streamedLists the names of the top-level lists to stream
     * @param sink receives the list's name and each item
     * @throws IOException if the reader fails, or the text is not JSON
     */
    public static Node parse(Reader text, int depthMax, Set<String> streamedLists, BiConsumer<String, Node> sink)
            throws IOException {
        try (JsonParser json = parser(text, depthMax, Integer.MAX_VALUE)) {
            json.nextToken();
            LimitingReader limits = text instanceof LimitingReader limited ? limited : null;
            Node tree = new JsonNodeParser(json, streamedLists, sink, limits).readRoot();
            if (json.nextToken() != null) {
                throw new StreamReadException(json, "unexpected content after the JSON value");
            }
            return tree;
        } catch (JacksonIOException e) {
            throw e.getCause();
        } catch (JacksonException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static JsonParser parser(Reader text, int depthMax, int tokenCharsMax) {
        // A stored document may have any member names, including long ones and many with the same hash code.
        return JsonFactory.builder()
                .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxNestingDepth(depthMax)
                        .maxStringLength(tokenCharsMax)
                        .maxNameLength(tokenCharsMax)
                        .build())
                .build()
                .createParser(ObjectReadContext.empty(), text);
    }

    private Node readRoot() {
        return json.currentToken() == JsonToken.START_OBJECT ? readObject(streamedLists) : readNode();
    }

    private Node readObject(Set<String> listsToStream) {
        Mark start = currentMark();
        List<NodeTuple> members = new ArrayList<>();
        while (json.nextToken() == JsonToken.PROPERTY_NAME) {
            String name = json.currentName();
            countValue();
            Node key = stringNode(name);
            boolean isList = json.nextToken() == JsonToken.START_ARRAY;
            members.add(new NodeTuple(key, isList && listsToStream.contains(name) ? streamItems(name) : readNode()));
        }
        return new MappingNode(Tag.MAP, true, members, start, currentMark(), FlowStyle.FLOW);
    }

    private Node streamItems(String list) {
        Mark start = currentMark();
        while (json.nextToken() != JsonToken.END_ARRAY) {
            sink.accept(list, readItem());
        }
        return new SequenceNode(Tag.SEQ, true, List.of(), start, currentMark(), FlowStyle.FLOW);
    }

    private Node readItem() {
        if (limits == null) {
            return readNode();
        }
        limits.beginItem(json.currentTokenLocation().getLineNr());
        Node item = readNode();
        limits.endItem();
        return item;
    }

    private void countValue() {
        if (limits != null) {
            limits.addValue();
        }
    }

    private Node readNode() {
        countValue();
        if (json.currentToken() == JsonToken.START_OBJECT) {
            return readObject(Set.of());
        }
        Mark start = currentMark();
        if (json.currentToken() == JsonToken.START_ARRAY) {
            List<Node> items = new ArrayList<>();
            while (json.nextToken() != JsonToken.END_ARRAY) {
                items.add(readNode());
            }
            return new SequenceNode(Tag.SEQ, true, items, start, currentMark(), FlowStyle.FLOW);
        }
        JsonToken token = json.currentToken();
        if (token == null) {
            throw new UnexpectedEndOfInputException(json, null, "unexpected end of input");
        }
        return switch (token) {
            case VALUE_STRING -> stringNode(json.getString());
            case VALUE_NUMBER_INT -> plainNode(Tag.INT, json.getString());
            case VALUE_NUMBER_FLOAT -> plainNode(Tag.FLOAT, withoutExponent(json.getString()));
            case VALUE_TRUE, VALUE_FALSE -> plainNode(Tag.BOOL, json.getString());
            default -> plainNode(Tag.NULL, "null");
        };
    }

    static String withoutExponent(String number) {
        if (number.indexOf('e') < 0 && number.indexOf('E') < 0) {
            // A BigDecimal would drop the sign of -0.0.
            return number;
        }
        try {
            BigDecimal decimal = new BigDecimal(number);
            return Math.abs((long) decimal.scale()) > EXPONENT_MAX ? number : decimal.toPlainString();
        } catch (NumberFormatException e) {
            // The exponent does not fit into an int.
            return number;
        }
    }

    private ScalarNode stringNode(String text) {
        Mark position = currentMark();
        return new ScalarNode(Tag.STR, text, position, position, ScalarStyle.DOUBLE_QUOTED);
    }

    private ScalarNode plainNode(Tag tag, String text) {
        Mark position = currentMark();
        return new ScalarNode(tag, text, position, position, ScalarStyle.PLAIN);
    }

    private Mark currentMark() {
        TokenStreamLocation location = json.currentTokenLocation();
        return new Mark(SOURCE, 0, location.getLineNr() - 1, location.getColumnNr() - 1, new int[0], 0);
    }
}
