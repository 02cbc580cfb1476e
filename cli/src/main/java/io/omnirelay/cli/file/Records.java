package io.omnirelay.cli.file;

import com.google.protobuf.Message;
import io.omnirelay.cli.adapters.RecordAdapter;
import io.omnirelay.cli.input.TextFile;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/**
 * The validated registry records that an import will create, read from {@code kind: Mesh} files (the format of
 * {@code mesh export}) or converted from Consul or etcd. Each comes with the {@link RecordAdapter} of its kind.
 */
public interface Records extends AutoCloseable {
    int size();

    /**
     * Passes the records to the sink in an order in which they can be created.
     *
     * @param sink returns false to stop
     */
    void forEach(BiPredicate<RecordAdapter, Message> sink);

    /** Returns the file and line of a record, for an error message, or "" if they are not known. */
    default String location(RecordAdapter kind, String name) {
        return "";
    }

    /** Returns true if the input names the record, but says that it is not to be imported now. It is then not pruned. */
    default boolean leavesOut(RecordAdapter kind, String name) {
        return false;
    }

    /** Returns the name of a file that is marked as a limited export, if there is one. */
    default Optional<String> limitedExport() {
        return Optional.empty();
    }

    @Override
    default void close() {}

    /** Wraps in-memory records of one kind. */
    static Records of(RecordAdapter kind, List<? extends Message> records) {
        return new Records() {
            @Override
            public int size() {
                return records.size();
            }

            @Override
            public void forEach(BiPredicate<RecordAdapter, Message> sink) {
                // allMatch stops as soon as the sink returns false.
                var unused = records.stream().allMatch(record -> sink.test(kind, record));
            }
        };
    }

    /**
     * Opens and validates {@code kind: Mesh} files and files of Consul services, detecting the format of each.
     *
     * @param names the names of files and directories, or "-" for standard input
     * @param selectedKinds the record kinds to import
     * @param nodeAddress the host to use for Consul services without an address; may be empty
     * @param notes receives messages about content that is skipped or converted
     */
    static Records open(
            List<String> names,
            InputStream standardInput,
            List<RecordAdapter> selectedKinds,
            String nodeAddress,
            Consumer<String> notes) {
        RecordFiles files = new RecordFiles(selectedKinds, nodeAddress, notes);
        try {
            InputNames.expand(names).forEach(name -> files.add(TextFile.open(name, standardInput)));
            files.sortClusters();
            return files;
        } catch (RuntimeException e) {
            files.close();
            throw e;
        }
    }
}
