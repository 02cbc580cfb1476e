package io.omnirelay.transport.internal.formats;

import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.composer.Composer;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.SequenceStartEvent;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.resolver.Resolver;

/**
 * A SnakeYAML composer that streams the items of selected top-level lists to a consumer instead of keeping them, so
 * that a file of any length needs only the memory of one item. Those lists are empty in the resulting tree.
 */
final class StreamingListComposer extends Composer {
    private final LimitingReader text;
    private final YamlCheck limits;
    private final Set<String> streamedLists;
    private final BiConsumer<String, Node> sink;
    private @Nullable MappingNode root;

    /**
     * Creates a composer.
     *
     * @param limits the parser of {@code text}
     * @param streamedLists the names of the top-level lists to stream
     * @param sink receives the list's name and each item
     */
    StreamingListComposer(
            LimitingReader text,
            YamlCheck limits,
            LoaderOptions options,
            Set<String> streamedLists,
            BiConsumer<String, Node> sink) {
        super(limits, new NullAndMergeResolver(), options);
        this.text = text;
        this.limits = limits;
        this.streamedLists = streamedLists;
        this.sink = sink;
    }

    /** Skips the patterns of numbers, booleans and dates, which are slow, and whose tags no reader uses. */
    private static final class NullAndMergeResolver extends Resolver {
        @Override
        protected void addImplicitResolvers() {
            addImplicitResolver(Tag.MERGE, MERGE, "<", "<<".length());
            addImplicitResolver(Tag.NULL, NULL, "~nN\0", "null".length());
            addImplicitResolver(Tag.NULL, EMPTY, null, 0);
        }
    }

    /** Passes each document to the consumer, after its streamed items have gone to the sink. */
    void forEachDocument(Consumer<Node> documents) {
        while (checkNode()) {
            root = null;
            documents.accept(endItem(getNode()));
        }
    }

    private Node endItem(Node item) {
        limits.endItem(item.getStartMark(), text.count());
        text.endItem();
        return item;
    }

    /** SnakeYAML's own error has the position of whatever follows the mapping. */
    @Override
    protected MappingNode asMappingNode(Node mergedValue) {
        if (mergedValue instanceof MappingNode mapping) {
            return mapping;
        }
        throw new YAMLException(YamlErrors.positionPrefix(mergedValue.getStartMark()) + YamlCheck.MERGE_PROBLEM);
    }

    @Override
    protected void composeMappingChildren(List<NodeTuple> children, MappingNode node) {
        if (root == null) {
            root = node;
        }
        if (node != root) {
            super.composeMappingChildren(children, node);
            return;
        }
        Node key = composeKeyNode(node);
        if (key.getTag().equals(Tag.MERGE)) {
            node.setMerged(true);
        }
        boolean isStreamed =
                key instanceof ScalarNode name && streamedLists.contains(name.getValue()) && isUnanchoredList();
        children.add(new NodeTuple(
                key, isStreamed ? streamItems(((ScalarNode) key).getValue(), node) : composeValueNode(node)));
    }

    /** Returns true if the next value is a list without an anchor. An anchored list must be kept for its aliases. */
    private boolean isUnanchoredList() {
        return parser.checkEvent(Event.ID.SequenceStart)
                && ((SequenceStartEvent) parser.peekEvent()).getAnchor() == null;
    }

    /** Passes each item of the list to the sink, and returns an empty list node in its place. */
    private Node streamItems(String list, MappingNode parent) {
        SequenceStartEvent start = (SequenceStartEvent) parser.getEvent();
        while (!parser.checkEvent(Event.ID.SequenceEnd)) {
            text.beginItem(parser.peekEvent().getStartMark().getLine() + 1L);
            sink.accept(list, endItem(composeValueNode(parent)));
        }
        Event end = parser.getEvent();
        return new SequenceNode(Tag.SEQ, true, List.of(), start.getStartMark(), end.getEndMark(), start.getFlowStyle());
    }
}
