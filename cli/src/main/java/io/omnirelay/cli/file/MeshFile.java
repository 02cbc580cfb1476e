package io.omnirelay.cli.file;

import com.google.protobuf.Message;
import io.omnirelay.cli.adapters.RecordAdapter;
import io.omnirelay.cli.adapters.RecordAdapters;
import io.omnirelay.cli.common.VisibleReads;
import io.omnirelay.cli.input.Faults;
import io.omnirelay.cli.input.TextFile;
import io.omnirelay.cli.input.YamlMessageReader;
import io.omnirelay.cli.input.YamlText;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;

/**
 * Reads a file of {@code kind: Mesh}, which {@code mesh export} writes and {@code mesh import} loads. Each of its YAML
 * documents has one list for each kind of registry record, such as peers, clusters and shards. The records are
 * streamed, so the file may have any size.
 */
public final class MeshFile {
    public static final String API_VERSION = "meshkit.io/v1";
    public static final String KIND = "Mesh";

    /** Truncated YAML can still be valid, so a file that begins with this line must end with {@link #LAST_LINE}. */
    public static final String FIRST_LINE = "# omnirelay mesh export; the last line is: # end";

    public static final String LAST_LINE = "# end";

    private static final Set<String> LIST_KEYS = Set.copyOf(RecordAdapters.listNames());

    private MeshFile() {}

    /** Receives each record with its kind and its node in the file. */
    interface Visitor {
        void record(RecordAdapter kind, Message record, Node recordNode, String path);
    }

    /**
     * Passes each record to the visitor, without the fields that only the registry writes. Returns true if the file is
     * marked as a limited export.
     */
    static boolean read(TextFile text, Faults errors, Visitor visitor) {
        AtomicBoolean isLimited = new AtomicBoolean();
        Map<String, Integer> itemCounts = new HashMap<>();
        YamlMessageReader reader = new YamlMessageReader(errors);
        BiConsumer<String, Node> itemHandler = (list, node) -> {
            RecordAdapter kind = RecordAdapters.findByListName(list);
            int index = itemCounts.merge(list, 1, Integer::sum) - 1;
            if (kind != null) {
                String path = list + "[" + index + "]";
                Message.Builder builder = kind.prototype().newBuilderForType();
                reader.read(node, path, builder);
                visitor.record(kind, kind.withoutServerFields(builder.build()), node, path);
            }
        };
        YamlText.parse(text, LIST_KEYS, itemHandler, tree -> {
            if (tree instanceof MappingNode mapping) {
                checkTopLevel(errors, mapping, itemHandler);
                if (mapping.getValue().stream()
                        .map(YamlMessageReader::key)
                        .anyMatch(VisibleReads.LIMITED_KEY::equals)) {
                    isLimited.set(true);
                }
            } else {
                errors.add(tree, "", "must be a mapping with apiVersion, kind and lists of records");
            }
            itemCounts.clear();
        });
        return isLimited.get();
    }

    /** Validates the top-level keys, and emits the items that the parser did not stream (lists with a YAML anchor). */
    private static void checkTopLevel(Faults errors, MappingNode mapping, BiConsumer<String, Node> itemHandler) {
        Map<String, NodeTuple> entriesByKey = new LinkedHashMap<>();
        for (NodeTuple entry : mapping.getValue()) {
            String key = YamlMessageReader.key(entry);
            if (entriesByKey.put(key, entry) != null) {
                errors.add(entry.getKeyNode(), key, "duplicate key");
            }
        }
        requireValue(errors, mapping, entriesByKey.remove("apiVersion"), "apiVersion", API_VERSION);
        requireValue(errors, mapping, entriesByKey.remove("kind"), "kind", KIND);
        entriesByKey.remove(VisibleReads.LIMITED_KEY);
        List<String> validKeys = new ArrayList<>(List.of("apiVersion", "kind"));
        for (RecordAdapter kind : RecordAdapters.ALL) {
            validKeys.add(kind.key());
            NodeTuple list = entriesByKey.remove(kind.key());
            if (list != null) {
                YamlMessageReader.items(list.getValueNode(), kind.key(), errors)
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
}
