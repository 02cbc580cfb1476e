package io.omnirelay.transport.internal.formats;

import com.google.common.io.CharStreams;
import com.google.protobuf.Message;
import io.omnirelay.transport.json.ProtoJson;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.DumperOptions.FlowStyle;
import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeId;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.resolver.Resolver;

/**
 * Writes Java values, protobuf messages or JSON text as YAML that all parsers read the same way: a string that could be
 * mistaken for another type is quoted. A text of several lines is a literal block wherever YAML allows one, so that a line diff of
 * the output shows the lines that have changed.
 */
public final class YamlWriter {
    /** Matches strings without special YAML syntax. The possessive quantifier avoids a stack frame per character. */
    private static final Pattern SAFE_UNQUOTED =
            Pattern.compile("[A-Za-z0-9/._](?:[A-Za-z0-9/._@()+=$-]|:(?=[^ ])|,(?=[^ ])| (?=[A-Za-z0-9/._@()+=$-]))*+");

    /** Matches what SnakeYAML reads as a string, but other YAML or JSON parsers read as a boolean or number. */
    private static final Pattern NON_STRING_IN_OTHER_PARSERS = Pattern.compile("[yYnN]|[-+]?[\\d.]+[eE][-+]?\\d+");

    /** The words that some parser reads as a boolean, a number or null, in lower case. */
    private static final Set<String> KEYWORDS =
            Set.of("y", "n", "yes", "no", "on", "off", "true", "false", "null", "nan", "infinity");

    private static final Pattern LEADING_ZERO = Pattern.compile("0[\\d_]+");
    private static final Resolver RESOLVER = new Resolver();

    /** A word that no text contains. The stand-ins made from it are replaced again in the emitter's output. */
    private static final String MARK =
            Long.toHexString(ThreadLocalRandom.current().nextLong() | Long.MIN_VALUE);

    private static final String PADDING = " <" + MARK + ">";
    private static final String TAB = "(" + MARK + ")";

    private YamlWriter() {}

    /**
     * Writes a map, a collection, a string, a number, a boolean or an {@link Inline}. The text ends with a line feed.
     */
    public static String print(Object value) {
        return document(yaml -> write(yaml, value, FlowStyle.BLOCK));
    }

    /** Writes a message with the names and values of its {@link ProtoJson JSON}. The text ends with a line feed. */
    public static String print(Message message, ProtoJson.Defaults defaults) {
        return document(yaml -> ProtoJson.print(message, defaults, yaml));
    }

    /** Writes messages as items that are indented for the list of a top-level key. */
    public static String printItems(List<? extends Message> messages, ProtoJson.Defaults defaults) {
        return document(yaml -> {
            yaml.writeStartArray();
            messages.forEach(message -> ProtoJson.print(message, defaults, yaml));
            yaml.writeEndArray();
        });
    }

    /** Converts JSON to YAML in block style. The text ends with a line feed. */
    public static String fromJson(String json) {
        Node tree = JsonNodeParser.parse(json, Integer.MAX_VALUE)
                .orElseThrow(() -> new IllegalArgumentException("the text is not valid JSON: " + json));
        return document(yaml -> writeInBlockStyle(yaml, tree));
    }

    /** Returns a string node that is always written in double quotes. */
    public static ScalarNode quoted(String text) {
        return new ScalarNode(Tag.STR, text, null, null, ScalarStyle.DOUBLE_QUOTED);
    }

    /** Returns a node that is written without quotes even if it looks like a number. */
    public static ScalarNode plain(String text) {
        if (LEADING_ZERO.matcher(text).matches()) {
            // The emitter would quote such a number anyway, and add a tag to preserve its type.
            return quoted(text);
        }
        return new ScalarNode(RESOLVER.resolve(NodeId.scalar, text, true), text, null, null, ScalarStyle.PLAIN);
    }

    private static String document(Consumer<YamlEvents> content) {
        StringBuilder text = new StringBuilder();
        YamlEvents yaml = new YamlEvents(CharStreams.asWriter(text));
        content.accept(yaml);
        yaml.close();
        return text.toString().replace(PADDING, "").replace(TAB, "\t");
    }

    private static void write(YamlEvents yaml, Object value, FlowStyle style) {
        switch (value) {
            case Inline inline -> write(yaml, inline.value(), FlowStyle.FLOW);
            case Map<?, ?> map -> {
                yaml.startMapping(style);
                map.forEach((name, member) -> {
                    write(yaml, name, style);
                    write(yaml, member, style);
                });
                yaml.writeEndObject();
            }
            case Collection<?> items -> {
                yaml.startSequence(style);
                items.forEach(item -> write(yaml, item, style));
                yaml.writeEndArray();
            }
            case ScalarNode scalar -> yaml.writeScalar(scalar);
            case String text -> yaml.writeString(text);
            default -> yaml.writePlain(value);
        }
    }

    private static void writeInBlockStyle(YamlEvents yaml, Node node) {
        if (node instanceof MappingNode mapping) {
            yaml.writeStartObject();
            for (NodeTuple member : mapping.getValue()) {
                writeInBlockStyle(yaml, member.getKeyNode());
                writeInBlockStyle(yaml, member.getValueNode());
            }
            yaml.writeEndObject();
        } else if (node instanceof SequenceNode sequence) {
            yaml.writeStartArray();
            sequence.getValue().forEach(item -> writeInBlockStyle(yaml, item));
            yaml.writeEndArray();
        } else {
            String text = ((ScalarNode) node).getValue();
            // The text decides a number's tag. With the tag of a float, 1e16 would be written as a quoted integer.
            yaml.writeScalar(node.getTag().equals(Tag.STR) ? string(text) : plain(text));
        }
    }

    static ScalarNode string(String text) {
        if (isSafeUnquoted(text)) {
            return new ScalarNode(Tag.STR, text, null, null, ScalarStyle.PLAIN);
        }
        return text.contains("\n") && text.codePoints().allMatch(YamlWriter::isAllowedInBlock)
                ? new ScalarNode(Tag.STR, disguised(text), null, null, ScalarStyle.LITERAL)
                : quoted(text);
    }

    /**
     * A block has no escapes. So it cannot hold control characters, a byte order mark, or the other line breaks, which
     * some or all parsers turn into line feeds.
     */
    private static boolean isAllowedInBlock(int codePoint) {
        return StreamReader.isPrintable(codePoint) && "\r\u0085\u2028\u2029\uFEFF".indexOf(codePoint) < 0;
    }

    /**
     * Hides tabs and the blanks at the ends of lines, for which the emitter would quote a text although YAML allows a
     * block. Padding before a leading tab makes it state the indentation, which libyaml needs there.
     */
    private static String disguised(String text) {
        return (text.startsWith("\t") ? PADDING : "")
                + text.replace(" \n", " " + PADDING + "\n").replace("\t", TAB)
                + (text.endsWith(" ") ? PADDING : "");
    }

    private static boolean isSafeUnquoted(String text) {
        return isWord(text)
                || (SAFE_UNQUOTED.matcher(text).matches()
                        && PlainScalar.classify(text) == PlainScalar.TEXT
                        && RESOLVER.resolve(NodeId.scalar, text, true).equals(Tag.STR)
                        && !NON_STRING_IN_OTHER_PARSERS.matcher(text).matches());
    }

    /** Recognizes most keys and names without the patterns. */
    private static boolean isWord(String text) {
        if (text.isEmpty() || !Character.isLetter(text.charAt(0)) || KEYWORDS.contains(text.toLowerCase(Locale.ROOT))) {
            return false;
        }
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c > 'z' || !(Character.isLetterOrDigit(c) || c == '-' || c == '_')) {
                return false;
            }
        }
        return true;
    }
}
