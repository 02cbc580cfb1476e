package io.omnirelay.cli.file;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.omnirelay.cli.output.JsonTree;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.io.StringReader;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.Node;

/**
 * Reads YAML or JSON into a tree whose nodes know their position. Creates no objects from tags, and limits aliases and
 * depth.
 */
public final class YamlText {
    private static final int BYTES_MAX = 256 << 20;

    /** Per tree; {@link Anchors} limits how large the aliases expand. */
    private static final int ALIASES_MAX = 10_000_000;

    static final int DEPTH_MAX = 64;

    /** How many characters to search for the first one that is not blank: it tells whether the text may be JSON. */
    private static final int LOOK_MAX = 4096;

    private YamlText() {}

    /**
     * The text of a file, or of standard input for "-".
     *
     * @throws RegistryException INVALID_REQUEST if it cannot be read or is not UTF-8
     */
    public static String read(String file, InputStream standardInput) {
        try (TextFile text = TextFile.open(file, standardInput);
                Reader reader = text.reader()) {
            StringBuilder read = new StringBuilder();
            char[] part = new char[1 << 16];
            for (int count = reader.read(part); count >= 0; count = reader.read(part)) {
                read.append(part, 0, count);
                if (read.length() > BYTES_MAX) {
                    throw RegistryException.of(
                            ErrorCode.INVALID_REQUEST,
                            file + " is larger than " + (BYTES_MAX >> 20) + " MiB",
                            "For a file of records, use omnirelay mesh import, which has no size limit.");
                }
            }
            return read.toString();
        } catch (IOException e) {
            throw TextFile.unreadable(file, e);
        }
    }

    /**
     * @param file  named in errors
     * @throws RegistryException INVALID_REQUEST with line and column if the text is malformed or empty
     */
    public static Node parse(String file, String text) {
        Optional<Node> json = isLikeJson(new StringReader(text)) ? JsonTree.parse(text, DEPTH_MAX) : Optional.empty();
        return json.orElseGet(() -> {
            YamlInput input = new YamlInput(new StringReader(text));
            Node tree = composed(file, () -> new Yaml(options()).compose(input));
            new Anchors(file, input).resolve(tree);
            return tree;
        });
    }

    /**
     * As {@link #parse(String, String)}, for files of any size: the items of some lists go to the sink as they are
     * read, and those lists are empty in the tree.
     *
     * @param lists members of the file's mapping
     * @param sink  is given the list's name and an item
     */
    static Node parse(TextFile file, Set<String> lists, BiConsumer<String, Node> sink) {
        try {
            if (isJson(file)) {
                try (Reader text = file.reader()) {
                    return JsonTree.parse(text, DEPTH_MAX, lists, sink);
                }
            }
            try (YamlInput text = new YamlInput(file.reader())) {
                Anchors anchors = new Anchors(file.name(), text);
                Node tree = composed(
                        file.name(),
                        () -> new ListedItems(text, options(), lists, (list, item) -> {
                                    anchors.resolve(item);
                                    sink.accept(list, item);
                                })
                                .getSingleNode());
                anchors.resolve(tree);
                return tree;
            }
        } catch (IOException e) {
            throw TextFile.unreadable(file.name(), e);
        }
    }

    private static boolean isJson(TextFile file) throws IOException {
        try (Reader begin = file.reader();
                Reader whole = file.reader()) {
            return isLikeJson(begin) && JsonTree.isJson(whole, DEPTH_MAX);
        }
    }

    private static boolean isLikeJson(Reader text) {
        try {
            for (int i = 0; i < LOOK_MAX; i++) {
                int c = text.read();
                if (!Character.isWhitespace(c)) {
                    return c == '{' || c == '[';
                }
            }
            return false;
        } catch (IOException e) {
            // The caller that reads the whole text reports it.
            return false;
        }
    }

    private static LoaderOptions options() {
        LoaderOptions options = new LoaderOptions();
        options.setCodePointLimit(Integer.MAX_VALUE);
        options.setMaxAliasesForCollections(ALIASES_MAX);
        options.setNestingDepthLimit(DEPTH_MAX);
        return options;
    }

    private static Node composed(String file, Supplier<@Nullable Node> composer) {
        try {
            Node tree = composer.get();
            if (tree == null) {
                throw RegistryException.of(ErrorCode.INVALID_REQUEST, file + " is empty", "");
            }
            return tree;
        } catch (MarkedYAMLException e) {
            Faults faults = new Faults(file);
            faults.add(e.getProblemMark(), "", "malformed: " + problem(e));
            throw faults.asException();
        } catch (YAMLException e) {
            if (e.getCause() instanceof IOException unread) {
                throw TextFile.unreadable(file, unread);
            }
            throw RegistryException.of(
                    ErrorCode.INVALID_REQUEST, file + ": malformed: " + e.getMessage(), "Correct the file.", e);
        }
    }

    private static String problem(MarkedYAMLException e) {
        String context = e.getContext();
        return (context == null ? "" : context + ", ") + e.getProblem();
    }
}
