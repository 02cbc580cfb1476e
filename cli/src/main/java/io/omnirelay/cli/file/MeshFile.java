package io.omnirelay.cli.file;

import com.google.protobuf.Message;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.v1.Cluster;
import io.omnirelay.cli.adapters.RecordAdapter;
import io.omnirelay.cli.adapters.RecordAdapters;
import io.omnirelay.cli.input.Faults;
import io.omnirelay.cli.input.MessageReader;
import io.omnirelay.cli.input.TextFile;
import io.omnirelay.cli.input.YamlText;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;

/**
 * Reads a file of {@code kind: Mesh}, which {@code mesh export} writes and {@code mesh import} loads. It has one list
 * for each kind of registry record, such as peers, clusters and shards.
 *
 * <p>The file may have any size: it is read once to validate it, and again to stream its records. Only the record names
 * and the clusters, which must be sorted by dependency, stay in memory.
 */
public final class MeshFile implements Records {
    public static final String API_VERSION = "meshkit.io/v1";
    public static final String KIND = "Mesh";

    /** Truncated YAML can still be valid, so a file that begins with this line must end with {@link #LAST_LINE}. */
    public static final String FIRST_LINE = "# omnirelay mesh export; the last line is: # end";

    public static final String LAST_LINE = "# end";

    private static final Set<String> LIST_KEYS = Set.copyOf(RecordAdapters.listNames());

    private final TextFile text;
    private final List<RecordAdapter> selectedKinds;

    /** The number of records of each kind, in the file's order. */
    private final Map<RecordAdapter, Integer> counts = new LinkedHashMap<>();

    private final List<Message> clusters = new ArrayList<>();

    private MeshFile(TextFile text, List<RecordAdapter> selectedKinds) {
        this.text = text;
        this.selectedKinds = selectedKinds;
    }

    /** Receives each record with its kind and its node in the file. */
    private interface Visitor {
        void record(RecordAdapter kind, Message record, Node recordNode, String path);
    }

    /**
     * Reads and validates the whole file.
     *
     * @param selectedKinds the record kinds to import
     * @param notes receives messages about config documents that will be stored in another format
     * @throws RegistryException INVALID_REQUEST listing the errors with their lines
     */
    static MeshFile open(TextFile text, List<RecordAdapter> selectedKinds, Consumer<String> notes) {
        MeshFile file = new MeshFile(text, selectedKinds);
        file.check(notes);
        return file;
    }

    /** Returns the number of records of the selected kinds. */
    @Override
    public int size() {
        return selectedKinds.stream()
                .mapToInt(kind -> counts.getOrDefault(kind, 0))
                .sum();
    }

    /**
     * Emits the selected records, without the fields that only the registry writes, in an order in which they can be
     * created: by kind, and clusters after those that they depend on.
     *
     * @param sink returns false to stop reading
     */
    @Override
    public void forEach(BiPredicate<RecordAdapter, Message> sink) {
        try {
            emit(sink);
        } catch (StopReadingException e) {
            // The sink returned false.
        }
    }

    private void emit(BiPredicate<RecordAdapter, Message> sink) {
        if (selectedKinds.contains(RecordAdapters.CLUSTER)) {
            clusters.forEach(cluster -> emit(RecordAdapters.CLUSTER, cluster, sink));
        }
        for (List<RecordAdapter> passKinds : passes()) {
            Faults errors = new Faults(text.name());
            read(errors, passKinds, (kind, record, recordNode, path) -> {
                errors.throwIfAny();
                emit(kind, record, sink);
            });
            errors.throwIfAny();
        }
    }

    private static void emit(RecordAdapter kind, Message record, BiPredicate<RecordAdapter, Message> sink) {
        if (!sink.test(kind, StorableConfig.convertIfNeeded(record, note -> {}))) {
            throw new StopReadingException();
        }
    }

    /** Ends the reading of a file early. */
    private static final class StopReadingException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        StopReadingException() {
            super(null, null, false, false);
        }
    }

    /**
     * Splits the selected kinds into one group per pass over the file. A new pass starts whenever the next kind to
     * create appears earlier in the file than the previous one.
     */
    private List<List<RecordAdapter>> passes() {
        List<RecordAdapter> kindsInFileOrder = List.copyOf(counts.keySet());
        List<List<RecordAdapter>> passes = new ArrayList<>();
        int previousPosition = Integer.MAX_VALUE;
        for (RecordAdapter kind : RecordAdapters.ALL) {
            int position = kindsInFileOrder.indexOf(kind);
            if (kind == RecordAdapters.CLUSTER || position < 0 || !selectedKinds.contains(kind)) {
                continue;
            }
            if (position < previousPosition) {
                passes.add(new ArrayList<>());
            }
            passes.getLast().add(kind);
            previousPosition = position;
        }
        return passes;
    }

    private void check(Consumer<String> notes) {
        if (text.isTruncated(FIRST_LINE, LAST_LINE)) {
            throw ImportFileErrors.truncatedExport(text.name());
        }
        Faults errors = new Faults(text.name());
        Map<RecordAdapter, Map<String, Integer>> lineNumbersByKind = new HashMap<>();
        Node tree = read(errors, RecordAdapters.ALL, (kind, record, recordNode, path) -> {
            counts.merge(kind, 1, Integer::sum);
            String name = RecordKinds.nameOf(record);
            int line = recordNode.getStartMark().getLine() + 1;
            Integer earlierLine = lineNumbersByKind
                    .computeIfAbsent(kind, unusedKind -> new HashMap<>())
                    .putIfAbsent(name, line);
            if (name.isEmpty() || name.startsWith("/") || name.endsWith("/")) {
                errors.add(recordNode, path, kind.idFieldName() + " is missing");
            } else if (earlierLine != null) {
                errors.add(recordNode, path, "'" + name + "' is already defined on line " + earlierLine);
            }
            if (kind == RecordAdapters.CLUSTER) {
                clusters.add(record);
            } else if (selectedKinds.contains(kind)) {
                // Called only for its messages; emit repeats the conversion.
                var unused = StorableConfig.convertIfNeeded(record, notes);
            }
        });
        sortClusters(errors, tree);
        errors.throwIfAny();
    }

    /** Passes each record of the given kinds to the visitor, and returns the file's tree without the streamed items. */
    private Node read(Faults errors, List<RecordAdapter> kinds, Visitor visitor) {
        Map<String, Integer> itemCounts = new HashMap<>();
        BiConsumer<String, Node> itemHandler = (list, node) -> {
            RecordAdapter kind = RecordAdapters.findByListName(list);
            int index = itemCounts.merge(list, 1, Integer::sum) - 1;
            if (kind != null && kinds.contains(kind)) {
                String path = list + "[" + index + "]";
                Message.Builder builder = kind.prototype().newBuilderForType();
                new MessageReader(errors).read(node, path, builder);
                visitor.record(kind, kind.withoutServerFields(builder.build()), node, path);
            }
        };
        Node tree = YamlText.parse(text, LIST_KEYS, itemHandler);
        if (tree instanceof MappingNode mapping) {
            checkTopLevel(errors, mapping, itemHandler);
        } else {
            errors.add(tree, "", "must be a mapping with apiVersion, kind and lists of records");
        }
        return tree;
    }

    /** Validates the top-level keys, and emits the items that the parser did not stream (lists with a YAML anchor). */
    private static void checkTopLevel(Faults errors, MappingNode mapping, BiConsumer<String, Node> itemHandler) {
        Map<String, NodeTuple> entriesByKey = new LinkedHashMap<>();
        for (NodeTuple entry : mapping.getValue()) {
            String key = MessageReader.key(entry);
            if (entriesByKey.put(key, entry) != null) {
                errors.add(entry.getKeyNode(), key, "duplicate key");
            }
        }
        requireValue(errors, mapping, entriesByKey.remove("apiVersion"), "apiVersion", API_VERSION);
        requireValue(errors, mapping, entriesByKey.remove("kind"), "kind", KIND);
        List<String> validKeys = new ArrayList<>(List.of("apiVersion", "kind"));
        for (RecordAdapter kind : RecordAdapters.ALL) {
            validKeys.add(kind.key());
            NodeTuple list = entriesByKey.remove(kind.key());
            if (list != null) {
                MessageReader.items(list.getValueNode(), kind.key(), errors)
                        .forEach(node -> itemHandler.accept(kind.key(), node));
            }
        }
        entriesByKey.forEach((key, entry) -> errors.addUnknownField(entry.getKeyNode(), key, key, validKeys));
    }

    private static void requireValue(
            Faults errors, MappingNode mapping, @Nullable NodeTuple entry, String key, String expected) {
        if (entry == null) {
            errors.add(mapping, key, "is missing; it must be " + expected);
        } else if (!(entry.getValueNode() instanceof ScalarNode scalar)
                || !scalar.getValue().equals(expected)) {
            errors.add(entry.getValueNode(), key, "must be " + expected);
        }
    }

    /** Puts clusters after those that they depend on. Dependencies outside the file must exist already. */
    private void sortClusters(Faults errors, Node tree) {
        Map<String, Cluster> byId = new LinkedHashMap<>();
        clusters.forEach(each -> byId.put(((Cluster) each).getId(), (Cluster) each));
        clusters.clear();
        while (!byId.isEmpty()) {
            List<Cluster> readyClusters = byId.values().stream()
                    .filter(cluster -> cluster.getDependenciesList().stream().noneMatch(byId::containsKey))
                    .toList();
            if (readyClusters.isEmpty()) {
                errors.add(tree, RecordAdapters.CLUSTER.key(), "dependency cycle: " + byId.keySet());
                return;
            }
            readyClusters.forEach(cluster -> byId.remove(cluster.getId()));
            clusters.addAll(readyClusters);
        }
    }

    @Override
    public void close() {
        text.close();
    }
}
