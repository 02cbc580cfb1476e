package io.omnirelay.cli.input;

import io.omnirelay.transport.internal.formats.LineLimitingReader;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * Expands the aliases and merge keys of a YAML file, with limits on size and depth that guard against "billion laughs"
 * input. Use one instance per file. Not thread-safe.
 */
final class Anchors {
    /** The maximum number of nodes in one expanded tree. No real record is this large. */
    private static final long NODES_MAX = 1_000_000;

    /** The maximum number of characters that aliases may add to one tree. */
    private static final long ADDED_CHARS_MAX = 16 << 20;

    /**
     * The nodes and characters that the whole file may expand to, per character of input. Without these limits, each of
     * a file's many items could expand to the limits for one tree.
     */
    private static final long NODES_PER_CHAR_MAX = 10;

    private static final long CHARS_PER_CHAR_MAX = 1_000;

    /**
     * The maximum recursion depth. It exceeds the limit on a tree's depth, because merge keys add nesting that
     * disappears when they are merged.
     */
    private static final int RECURSION_MAX = 4 * YamlText.DEPTH_MAX;

    private final Faults errors;
    private final LineLimitingReader input;
    private Map<Node, Size> sizes = new IdentityHashMap<>();
    private final Map<Node, Boolean> ancestors = new IdentityHashMap<>();
    private long fileNodes;
    private long fileChars;

    /** The size of a YAML node with all its aliases expanded. */
    private record Size(long nodes, long chars, int height) {}

    Anchors(String file, LineLimitingReader input) {
        this.errors = new Faults(file);
        this.input = input;
    }

    /**
     * Applies the merge keys of a tree in place, and checks its expanded size.
     *
     * @param tree the whole file, or one of its items
     * @throws io.meshkit.api.RegistryException INVALID_REQUEST if it expands too far, or has an invalid merge key
     */
    void resolve(Node tree) {
        // A new map is used because clear() takes time proportional to the largest item so far.
        sizes = new IdentityHashMap<>();
        Size size = expand(tree);
        fileNodes += size.nodes();
        fileChars += size.chars();
        // input.count() is the number of characters read from the file so far.
        if (fileNodes > 2 * NODES_MAX + NODES_PER_CHAR_MAX * input.count()
                || fileChars > ADDED_CHARS_MAX + CHARS_PER_CHAR_MAX * input.count()) {
            fail(tree, "the YAML aliases (*name) up to here expand to too many values for a file of this size");
        }
        errors.throwIfAny();
    }

    private Size expand(Node node) {
        Size cachedSize = sizes.get(node);
        if (cachedSize != null) {
            return cachedSize;
        }
        if (ancestors.put(node, true) != null) {
            fail(node, "this value refers to itself through an alias");
        }
        if (ancestors.size() > RECURSION_MAX) {
            fail(node, "this value is reached through more than " + RECURSION_MAX + " levels of aliases");
        }
        long nodes = 1;
        long chars = node instanceof ScalarNode scalar ? scalar.getValue().length() : 0;
        for (Node child : children(node)) {
            Size size = expand(child);
            nodes += size.nodes();
            chars += size.chars();
        }
        if (nodes > NODES_MAX) {
            fail(node, "this entry has more than " + NODES_MAX + " values after expanding its aliases");
        }
        if (chars > ADDED_CHARS_MAX + input.count()) {
            fail(node, "this entry has more than " + ADDED_CHARS_MAX + " characters after expanding its aliases");
        }
        if (node instanceof MappingNode mapping) {
            merge(mapping);
        }
        int height = 0;
        for (Node child : children(node)) {
            height = Math.max(height, expand(child).height() + 1);
        }
        if (height > 2 * YamlText.DEPTH_MAX) {
            fail(
                    node,
                    "this value is more than " + 2 * YamlText.DEPTH_MAX + " levels deep after expanding its aliases");
        }
        ancestors.remove(node);
        Size size = new Size(nodes, chars, height);
        sizes.put(node, size);
        return size;
    }

    private static List<Node> children(Node node) {
        if (!(node instanceof MappingNode mapping)) {
            return node instanceof SequenceNode sequence ? sequence.getValue() : List.of();
        }
        List<Node> children = new ArrayList<>();
        for (NodeTuple entry : mapping.getValue()) {
            children.add(entry.getKeyNode());
            children.add(entry.getValueNode());
        }
        return children;
    }

    private void fail(Node node, String problem) {
        errors.add(node, "", problem);
        errors.throwIfAny();
    }

    /** Applies merge keys. The mapping's own keys take precedence, followed by the merged mappings in order. */
    private void merge(MappingNode mapping) {
        if (mapping.getValue().stream().noneMatch(Anchors::isMerge)) {
            return;
        }
        List<NodeTuple> entries = new ArrayList<>();
        List<NodeTuple> inheritedEntries = new ArrayList<>();
        for (NodeTuple entry : mapping.getValue()) {
            if (isMerge(entry)) {
                inheritedEntries.addAll(entriesToMerge(entry.getValueNode()));
            } else {
                entries.add(entry);
            }
        }
        Set<String> names = new HashSet<>();
        entries.forEach(entry -> names.add(MessageReader.key(entry)));
        inheritedEntries.stream()
                .filter(entry -> names.add(MessageReader.key(entry)))
                .forEach(entries::add);
        mapping.setValue(entries);
    }

    private static boolean isMerge(NodeTuple entry) {
        return entry.getKeyNode().getTag().equals(Tag.MERGE);
    }

    private List<NodeTuple> entriesToMerge(Node node) {
        if (node instanceof MappingNode mapping) {
            return mapping.getValue();
        }
        List<NodeTuple> entries = new ArrayList<>();
        if (node instanceof SequenceNode sequence
                && sequence.getValue().stream().allMatch(MappingNode.class::isInstance)) {
            sequence.getValue().forEach(item -> entries.addAll(((MappingNode) item).getValue()));
        } else {
            errors.add(node, "<<", "must be a mapping or a list of mappings");
        }
        return entries;
    }
}
