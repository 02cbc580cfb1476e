package io.omnirelay.transport.internal.formats;

import io.omnirelay.transport.internal.formats.TextLimits.ExceededException;
import java.io.StringReader;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.representer.Representer;
import org.yaml.snakeyaml.resolver.Resolver;

/**
 * The entry points for parsing YAML, with limits on nesting and alias expansion. Scalars are not converted to numbers
 * or booleans, so a name such as {@code 01} or {@code no} keeps its text. The methods throw {@link YAMLException} if
 * the text is malformed, and those that read one document return null if it is empty.
 */
public final class YamlReader {
    private static final String MERGE_FIRST_CHARS = "<";
    private static final String NULL_FIRST_CHARS = "~nN\0";

    private YamlReader() {}

    /**
     * Parses one document into SnakeYAML nodes, which include their positions. Merge keys are applied.
     *
     * @throws ExceededException if the text exceeds one of the {@link TextLimits}
     */
    public static @Nullable Node readNodes(String text) {
        checkLimits(text);
        LoaderOptions options = options();
        options.setMergeOnCompose(true);
        return new Yaml(options).compose(new StringReader(text));
    }

    /**
     * Parses one document into maps, lists and strings, rejecting duplicate keys.
     *
     * @param resolveNulls whether nulls and the merge key are interpreted; otherwise they are strings too
     * @throws ExceededException if the text exceeds one of the {@link TextLimits}
     */
    public static @Nullable Object readValues(String text, boolean resolveNulls) {
        checkLimits(text);
        Resolver stringResolver = new Resolver() {
            @Override
            protected void addImplicitResolvers() {}
        };
        if (resolveNulls) {
            stringResolver.addImplicitResolver(Tag.MERGE, Resolver.MERGE, MERGE_FIRST_CHARS);
            stringResolver.addImplicitResolver(Tag.NULL, Resolver.NULL, NULL_FIRST_CHARS);
            stringResolver.addImplicitResolver(Tag.NULL, Resolver.EMPTY, null);
        }
        LoaderOptions options = new LoaderOptions();
        options.setAllowDuplicateKeys(false);
        DumperOptions unused = new DumperOptions();
        return new Yaml(new SafeConstructor(options), new Representer(unused), unused, options, stringResolver)
                .load(text);
    }

    /**
     * Parses all documents of a text into nodes. The caller must have checked its size and aliases with
     * {@link YamlCheck}.
     */
    public static Iterable<Node> readDocuments(String text) {
        LoaderOptions options = options();
        // No objects are created from tags, so applications may use any.
        options.setTagInspector(tag -> true);
        return new Yaml(options).composeAll(new StringReader(text));
    }

    /**
     * Parses one document of any size, streaming the items of some lists to the sink. Those lists are empty in the
     * result. Merge keys are applied.
     *
     * @param lists the names of the top-level lists to stream
     * @param sink receives the list's name and each item
     * @throws ExceededException if the text is nested too deeply, or its aliases expand too far
     */
    public static @Nullable Node stream(LimitingReader text, Set<String> lists, BiConsumer<String, Node> sink) {
        return streamingComposer(text, lists, sink).getSingleNode();
    }

    /** Like {@link #stream}, for any number of documents. Each goes to {@code documents} after its items. */
    public static void streamDocuments(
            LimitingReader text, Set<String> lists, BiConsumer<String, Node> sink, Consumer<Node> documents) {
        streamingComposer(text, lists, sink).forEachDocument(documents);
    }

    private static StreamingListComposer streamingComposer(
            LimitingReader text, Set<String> lists, BiConsumer<String, Node> sink) {
        LoaderOptions options = options();
        options.setCodePointLimit(Integer.MAX_VALUE);
        options.setMergeOnCompose(true);
        return new StreamingListComposer(text, new YamlCheck(text, options, text::addValue), options, lists, sink);
    }

    private static LoaderOptions options() {
        LoaderOptions options = new LoaderOptions();
        // YamlCheck limits what the aliases expand to, so their number does not matter.
        options.setMaxAliasesForCollections(Integer.MAX_VALUE);
        options.setNestingDepthLimit(TextLimits.YAML_DEPTH_MAX);
        return options;
    }

    private static void checkLimits(String text) {
        try {
            YamlCheck.check(text);
        } catch (ExceededException e) {
            throw e;
        } catch (IllegalArgumentException e) {
            // Leave syntax errors to the real parser, which reports them before it expands any alias.
        }
    }
}
