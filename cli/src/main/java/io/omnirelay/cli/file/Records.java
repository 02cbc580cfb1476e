package io.omnirelay.cli.file;

import com.google.protobuf.Message;
import io.meshkit.v1.Peer;
import io.omnirelay.cli.adapters.RecordAdapter;
import io.omnirelay.cli.adapters.RecordAdapters;
import io.omnirelay.cli.input.TextFile;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/**
 * The validated registry records that an import will create, read from a {@code kind: Mesh} file (the format of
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
     * Opens a {@code kind: Mesh} file or a file of Consul services, detecting the format.
     *
     * @param name the file name, or "-" for standard input
     * @param selectedKinds the record kinds to import
     * @param nodeAddress the host to use for Consul services without an address; may be empty
     * @param notes receives messages about content that is skipped or converted
     */
    static Records open(
            String name,
            InputStream standardInput,
            List<RecordAdapter> selectedKinds,
            String nodeAddress,
            Consumer<String> notes) {
        TextFile text = TextFile.open(name, standardInput);
        try {
            Optional<List<Peer>> peers = ConsulServices.read(text, nodeAddress, notes);
            if (peers.isEmpty()) {
                return MeshFile.open(text, selectedKinds, notes);
            }
            text.close();
            return of(RecordAdapters.PEER, selectedKinds.contains(RecordAdapters.PEER) ? peers.get() : List.of());
        } catch (RuntimeException e) {
            text.close();
            throw e;
        }
    }
}
