package io.omnirelay.cli.input;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.omnirelay.transport.internal.formats.JsonNodeParser;
import io.omnirelay.transport.internal.formats.JsonTrees;
import io.omnirelay.transport.internal.formats.LimitingReader;
import io.omnirelay.transport.internal.formats.LimitingReader.TooLargeException;
import io.omnirelay.transport.internal.formats.TextLimits;
import io.omnirelay.transport.internal.formats.TextLimits.ExceededException;
import io.omnirelay.transport.internal.formats.YamlErrors;
import io.omnirelay.transport.internal.formats.YamlReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.ScalarNode;

/**
 * Parses the CLI's YAML or JSON input into a SnakeYAML node tree, which retains line and column numbers for error
 * messages. It is safe for untrusted input: tags create no objects, and alias expansion and depth are limited.
 */
public final class YamlText {
    private static final int DEPTH_MAX = TextLimits.YAML_DEPTH_MAX;

    /** The number of leading characters searched for the bracket that starts a JSON text. */
    private static final int LOOKAHEAD_CHARS_MAX = 4096;

    private YamlText() {}

    /**
     * Reads a whole file, or standard input for "-".
     *
     * @throws RegistryException INVALID_REQUEST if it is unreadable or wrongly encoded; LIMIT_EXCEEDED if it is too
     *     large
     */
    public static String read(String file, InputStream standardInput) {
        TextFile text = TextFile.open(file, standardInput);
        try (Reader reader = LimitingReader.ofJson(text.reader())) {
            String content = reader.readAllAsString();
            if (content.contains("\0")) {
                throw InputErrors.zeroBytes(file);
            }
            return content;
        } catch (TooLargeException e) {
            throw tooLarge(file, e);
        } catch (IOException e) {
            throw text.readError(e);
        } finally {
            text.close();
        }
    }

    /**
     * Parses a text that is already in memory.
     *
     * @param file the file name for error messages
     * @throws RegistryException INVALID_REQUEST with line and column if the text is malformed or empty
     */
    public static Node parse(String file, String text) {
        try {
            Optional<Node> json = parseJson(text);
            if (json.isPresent()) {
                return json.get();
            }
            rejectJsonComments(file, text);
            LimitingReader.checkLines(new StringReader(text));
            LimitingReader input = LimitingReader.ofYaml(new StringReader(text));
            // No lists are streamed here, so the whole document ends up in the tree.
            return requireNonEmpty(file, YamlReader.stream(input, Set.of(), (list, item) -> {}));
        } catch (TooLargeException e) {
            throw tooLarge(file, e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (ExceededException e) {
            throw InputErrors.invalidContent(file, String.valueOf(e.getMessage()));
        } catch (YAMLException e) {
            throw malformed(file, YamlErrors.describe(text, e));
        }
    }

    private static Optional<Node> parseJson(String text) throws IOException {
        if (!startsLikeJson(new StringReader(text)) || !JsonNodeParser.isJson(new StringReader(text), DEPTH_MAX)) {
            return Optional.empty();
        }
        Reader input = LimitingReader.ofJson(new StringReader(text));
        return Optional.of(JsonNodeParser.parse(input, DEPTH_MAX, Set.of(), (list, item) -> {}));
    }

    /**
     * Parses a file of any size, with one or more documents. The items of the named lists are streamed to the sink, and
     * left out of the trees.
     *
     * @param lists the top-level keys whose lists are streamed
     * @param sink receives the list's key and one item
     * @param documents receives the tree of each document that is not empty, after its items
     * @throws TooLargeException if an item, or the rest of a document, is too large to hold in memory
     */
    public static void parse(
            TextFile file, Set<String> lists, BiConsumer<String, Node> sink, Consumer<Node> documents) {
        try {
            if (isJson(file)) {
                try (Reader text = LimitingReader.ofJson(file.reader())) {
                    documents.accept(JsonNodeParser.parse(text, DEPTH_MAX, lists, sink));
                    return;
                }
            }
            String smallFileText = file.textIfSmall();
            rejectJsonComments(file.name(), smallFileText);
            try (Reader lines = file.reader();
                    LimitingReader text = LimitingReader.ofYaml(file.reader())) {
                LimitingReader.checkLines(lines);
                AtomicBoolean hasContent = new AtomicBoolean();
                YamlReader.streamDocuments(text, lists, sink, tree -> {
                    if (!isBlank(tree)) {
                        hasContent.set(true);
                        documents.accept(tree);
                    }
                });
                if (!hasContent.get()) {
                    throw empty(file.name());
                }
            } catch (ExceededException e) {
                throw InputErrors.invalidContent(file.name(), String.valueOf(e.getMessage()));
            } catch (YAMLException e) {
                throw e.getCause() instanceof IOException ioError
                        ? file.readError(ioError)
                        : malformed(file.name(), YamlErrors.describe(smallFileText, e));
            }
        } catch (IOException e) {
            throw file.readError(e);
        }
    }

    /** Returns true for a document without content, such as the one after a final {@code ---}. */
    private static boolean isBlank(Node document) {
        return document instanceof ScalarNode scalar && scalar.getValue().isEmpty();
    }

    private static boolean isJson(TextFile file) throws IOException {
        try (Reader headReader = file.reader();
                Reader fullReader = file.reader()) {
            return startsLikeJson(headReader) && JsonNodeParser.isJson(fullReader, DEPTH_MAX);
        }
    }

    private static boolean startsLikeJson(Reader text) {
        try {
            for (int i = 0; i < LOOKAHEAD_CHARS_MAX; i++) {
                int c = text.read();
                if (!Character.isWhitespace(c)) {
                    return c == '{' || c == '[';
                }
            }
            return false;
        } catch (IOException e) {
            // The read error is reported later, when the whole text is read.
            return false;
        }
    }

    private static Node requireNonEmpty(String file, @Nullable Node tree) {
        if (tree == null) {
            throw empty(file);
        }
        return tree;
    }

    private static void rejectJsonComments(String file, String text) {
        JsonTrees.describeComment(text).ifPresent(error -> {
            throw malformed(file, error);
        });
    }

    private static RegistryException tooLarge(String file, TooLargeException cause) {
        return RegistryException.of(
                ErrorCode.LIMIT_EXCEEDED,
                file + ": " + cause.getMessage() + ", far more than the 1 MiB of a request",
                "Nothing was sent. Reduce its size. For a file of many records, use omnirelay mesh import FILE.");
    }

    private static RegistryException empty(String file) {
        return RegistryException.invalid(file + " is empty", "Provide YAML or JSON content.");
    }

    private static RegistryException malformed(String file, String syntaxError) {
        return RegistryException.invalid(file + " is malformed: " + syntaxError, "Nothing was sent. Correct the file.");
    }
}
