package io.omnirelay.cli.file;

import com.google.protobuf.Message;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.v1.Cluster;
import io.meshkit.v1.Peer;
import io.omnirelay.cli.adapters.RecordAdapter;
import io.omnirelay.cli.adapters.RecordAdapters;
import io.omnirelay.cli.input.Faults;
import io.omnirelay.cli.input.InputErrors;
import io.omnirelay.cli.input.TextFile;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The records of one or more files. Each file is read once to validate it, and again to stream its records. Only the
 * record names, the services of Consul, and the clusters, which must be sorted by dependency, stay in memory.
 */
final class RecordFiles implements Records {
    private final List<RecordAdapter> selectedKinds;
    private final String nodeAddress;
    private final Consumer<String> notes;
    private final List<Source> sources = new ArrayList<>();
    private final Map<RecordAdapter, Map<String, Location>> locations = new HashMap<>();
    private final List<Cluster> clusters = new ArrayList<>();

    /** @param line 0 if it is not known */
    private record Location(String file, int line) {
        @Override
        public String toString() {
            return line == 0 ? file : file + ", line " + line;
        }
    }

    /** The positions of the first and the last record of one kind, among all records of a file. */
    private record Span(int first, int last) {}

    private static final class Source {
        final TextFile text;
        final Map<RecordAdapter, Span> spans = new HashMap<>();
        int count;
        boolean isLimited;

        /** Null unless it is a file of Consul services. */
        @Nullable
        List<Peer> consulPeers;

        Source(TextFile text) {
            this.text = text;
        }
    }

    /** One reading of a file, which emits these kinds. */
    private record Pass(Source source, List<RecordAdapter> kinds) {}

    RecordFiles(List<RecordAdapter> selectedKinds, String nodeAddress, Consumer<String> notes) {
        this.selectedKinds = selectedKinds;
        this.nodeAddress = nodeAddress;
        this.notes = notes;
    }

    /**
     * Reads and validates a whole file, which {@link #close} will close.
     *
     * @throws RegistryException INVALID_REQUEST listing the errors with their lines
     */
    void add(TextFile text) {
        Source source = new Source(text);
        sources.add(source);
        Optional<List<Peer>> consulPeers = ConsulServices.read(text, nodeAddress, notes);
        if (consulPeers.isEmpty()) {
            checkMeshFile(source);
            return;
        }
        source.consulPeers = consulPeers.get();
        for (Peer peer : consulPeers.get()) {
            String duplicate = define(source, RecordAdapters.PEER, peer.getId(), 0);
            if (duplicate != null) {
                throw InputErrors.invalidContent(text.name(), duplicate);
            }
        }
    }

    private void checkMeshFile(Source source) {
        if (source.text.isTruncated(MeshFile.FIRST_LINE, MeshFile.LAST_LINE)) {
            throw RegistryException.invalid(
                    source.text.name() + " is truncated: the export's last line, '" + MeshFile.LAST_LINE
                            + "', is missing",
                    "Nothing was sent. Use a complete export; to import this file anyway, remove its first line.");
        }
        Faults errors = new Faults(source.text.name());
        source.isLimited = MeshFile.read(source.text, errors, RecordAdapters.ALL, (kind, record, recordNode, path) -> {
            String name = RecordKinds.nameOf(record);
            String problem = name.isEmpty() || name.startsWith("/") || name.endsWith("/")
                    ? kind.idFieldName() + " is missing"
                    : define(source, kind, name, recordNode.getStartMark().getLine() + 1);
            if (problem != null) {
                errors.add(recordNode, path, problem);
            }
            if (record instanceof Cluster cluster) {
                clusters.add(cluster);
            } else if (selectedKinds.contains(kind)) {
                // Called only for its messages; emit repeats the conversion.
                var unused = StorableConfig.convertIfNeeded(record, notes);
            }
        });
        errors.throwIfAny();
    }

    /** Notes where a record is defined. Returns the problem if it is a duplicate, and otherwise null. */
    private @Nullable String define(Source source, RecordAdapter kind, String name, int line) {
        int position = source.count++;
        source.spans.merge(kind, new Span(position, position), (span, next) -> new Span(span.first(), position));
        Location earlier = locations
                .computeIfAbsent(kind, unusedKind -> new HashMap<>())
                .putIfAbsent(name, new Location(source.text.name(), line));
        if (earlier == null) {
            return null;
        }
        boolean isInSameFile = earlier.file().equals(source.text.name()) && earlier.line() != line;
        return "'" + name + "' is already defined " + (isInSameFile ? "on line " + earlier.line() : "in " + earlier);
    }

    /** Puts clusters after those that they depend on. Dependencies outside the files must exist already. */
    void sortClusters() {
        Map<String, Cluster> byId = new LinkedHashMap<>();
        clusters.forEach(cluster -> byId.put(cluster.getId(), cluster));
        clusters.clear();
        while (!byId.isEmpty()) {
            List<Cluster> readyClusters = byId.values().stream()
                    .filter(cluster -> cluster.getDependenciesList().stream().noneMatch(byId::containsKey))
                    .toList();
            if (readyClusters.isEmpty()) {
                throw InputErrors.invalidContent(
                        location(
                                RecordAdapters.CLUSTER, byId.keySet().iterator().next()),
                        "clusters: dependency cycle: " + byId.keySet());
            }
            readyClusters.forEach(cluster -> byId.remove(cluster.getId()));
            clusters.addAll(readyClusters);
        }
    }

    /** Returns the number of records of the selected kinds. */
    @Override
    public int size() {
        return selectedKinds.stream()
                .mapToInt(kind -> locations.getOrDefault(kind, Map.of()).size())
                .sum();
    }

    @Override
    public String location(RecordAdapter kind, String name) {
        Location location = locations.getOrDefault(kind, Map.of()).get(name);
        return location == null ? "" : location.toString();
    }

    @Override
    public Optional<String> limitedExport() {
        return sources.stream()
                .filter(source -> source.isLimited)
                .map(source -> source.text.name())
                .findFirst();
    }

    /** Emits the selected records by kind, and clusters after those that they depend on. */
    @Override
    public void forEach(BiPredicate<RecordAdapter, Message> sink) {
        try {
            if (selectedKinds.contains(RecordAdapters.CLUSTER)) {
                clusters.forEach(cluster -> emit(RecordAdapters.CLUSTER, cluster, sink));
            }
            passes().forEach(pass -> emit(pass, sink));
        } catch (StopReadingException e) {
            // The sink returned false.
        }
    }

    private static void emit(Pass pass, BiPredicate<RecordAdapter, Message> sink) {
        Source source = pass.source();
        if (source.consulPeers != null) {
            source.consulPeers.forEach(peer -> emit(RecordAdapters.PEER, peer, sink));
            return;
        }
        Faults errors = new Faults(source.text.name());
        MeshFile.read(source.text, errors, pass.kinds(), (kind, record, recordNode, path) -> {
            errors.throwIfAny();
            emit(kind, record, sink);
        });
        errors.throwIfAny();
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
     * Plans the readings of the files. Kinds share a pass if one file has them in the order of their creation, so an
     * export needs only one.
     */
    private List<Pass> passes() {
        List<Pass> passes = new ArrayList<>();
        int previousPosition = 0;
        for (RecordAdapter kind : RecordAdapters.ALL) {
            for (Source source : sources) {
                Span span = source.spans.get(kind);
                if (span == null || kind == RecordAdapters.CLUSTER || !selectedKinds.contains(kind)) {
                    continue;
                }
                if (passes.isEmpty() || passes.getLast().source() != source || span.first() < previousPosition) {
                    passes.add(new Pass(source, new ArrayList<>()));
                }
                passes.getLast().kinds().add(kind);
                previousPosition = span.last();
            }
        }
        return passes;
    }

    @Override
    public void close() {
        sources.forEach(source -> source.text.close());
    }
}
