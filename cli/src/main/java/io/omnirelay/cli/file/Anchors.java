package io.omnirelay.cli.file;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/** Replaces YAML references by copies of what their anchors name, merge keys included. */
final class Anchors {
    /** A short file can ask for more copies than fit into any memory. No real record is this large. */
    private static final long NODES_MAX = 1_000_000;

    private final Faults faults;
    private final Map<Node, Long> sizes = new IdentityHashMap<>();
    private final Map<Node, Boolean> open = new IdentityHashMap<>();

    Anchors(Faults faults) {
        this.faults = faults;
    }

    /** @return the number of nodes with every reference expanded */
    long resolve(Node node) {
        Long known = sizes.get(node);
        if (known != null) {
            return known;
        }
        if (open.put(node, true) != null) {
            faults.add(node, "", "refers to itself");
            faults.throwIfAny();
        }
        long size = 1;
        if (node instanceof SequenceNode sequence) {
            for (Node item : sequence.getValue()) {
                size += resolve(item);
            }
        } else if (node instanceof MappingNode mapping) {
            for (NodeTuple entry : mapping.getValue()) {
                size += resolve(entry.getKeyNode()) + resolve(entry.getValueNode());
            }
            merge(mapping);
        }
        if (size > NODES_MAX) {
            faults.add(node, "", "has more than " + NODES_MAX + " values after expanding its aliases");
            faults.throwIfAny();
        }
        open.remove(node);
        sizes.put(node, size);
        return size;
    }

    /** A mapping's own keys win over merged ones, and of merged mappings the first wins. */
    private void merge(MappingNode mapping) {
        if (mapping.getValue().stream().noneMatch(Anchors::isMerge)) {
            return;
        }
        List<NodeTuple> entries = new ArrayList<>();
        List<NodeTuple> merged = new ArrayList<>();
        for (NodeTuple entry : mapping.getValue()) {
            if (isMerge(entry)) {
                merged.addAll(merged(entry.getValueNode()));
            } else {
                entries.add(entry);
            }
        }
        Set<String> names = new HashSet<>();
        entries.forEach(entry -> names.add(MessageReader.key(entry)));
        merged.stream().filter(entry -> names.add(MessageReader.key(entry))).forEach(entries::add);
        mapping.setValue(entries);
    }

    private static boolean isMerge(NodeTuple entry) {
        return entry.getKeyNode().getTag().equals(Tag.MERGE);
    }

    private List<NodeTuple> merged(Node node) {
        if (node instanceof MappingNode mapping) {
            return mapping.getValue();
        }
        List<NodeTuple> entries = new ArrayList<>();
        if (node instanceof SequenceNode sequence
                && sequence.getValue().stream().allMatch(MappingNode.class::isInstance)) {
            sequence.getValue().forEach(item -> entries.addAll(((MappingNode) item).getValue()));
        } else {
            faults.add(node, "<<", "must be a mapping, or a list of them");
        }
        return entries;
    }
}
