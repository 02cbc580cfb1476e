package io.omnirelay.cli.file;

import com.google.protobuf.Message;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.v1.Cluster;
import io.meshkit.v1.Peer;
import io.omnirelay.cli.adapters.RecordAdapter;
import io.omnirelay.cli.adapters.RecordAdapters;
import io.omnirelay.cli.common.OversizedMessages;
import io.omnirelay.cli.input.Faults;
import io.omnirelay.cli.input.InputErrors;
import io.omnirelay.cli.input.TextFile;
import io.omnirelay.transport.internal.formats.LimitingReader.TooLargeException;
import io.omnirelay.transport.internal.formats.TextLimits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The records of one or more files. Each file is parsed once, and its records wait in a {@link Spool}.
 * Only the record names, and the clusters, which must be sorted by dependency, stay in memory.
 */
final class RecordFiles implements Records {
    private final List<RecordAdapter> selectedKinds;
    private final String nodeAddress;
    private final Consumer<String> notes;
    private final Spool spool = new Spool();
    private final Map<RecordAdapter, List<Supplier<Message>>> records = new HashMap<>();
    private final Set<String> unavailablePeers = new HashSet<>();
    private final Map<RecordAdapter, Map<String, Location>> locations = new HashMap<>();
    private final List<Cluster> clusters = new ArrayList<>();
    private @Nullable String limitedExport;

    /** @param line 0 if it is not known */
    private record Location(String file, int line) {
        @Override
        public String toString() {
            return line == 0 ? file : file + ", line " + line;
        }
    }

    RecordFiles(List<RecordAdapter> selectedKinds, String nodeAddress, Consumer<String> notes) {
        this.selectedKinds = selectedKinds;
        this.nodeAddress = nodeAddress;
        this.notes = notes;
    }

    /**
     * Reads and validates a whole file, and closes it.
     *
     * @throws RegistryException INVALID_REQUEST listing the errors with their lines; LIMIT_EXCEEDED for the first record
     *     that is too large to send
     */
    void add(TextFile text) {
        try (text) {
            ConsulServices.read(text, nodeAddress, notes, unavailablePeers::add)
                    .ifPresentOrElse(peers -> addConsulPeers(text.name(), peers), () -> addMeshFile(text));
        } catch (TooLargeException e) {
            throw OversizedMessages.unreadable(text.name(), String.valueOf(e.getMessage()));
        }
    }

    private void addConsulPeers(String file, List<Peer> peers) {
        Location location = new Location(file, 0);
        for (Peer peer : peers) {
            String duplicate = define(RecordAdapters.PEER, peer.getId(), location);
            if (duplicate != null) {
                throw InputErrors.invalidContent(file, duplicate);
            }
            keep(RecordAdapters.PEER, peer, location);
        }
    }

    private void addMeshFile(TextFile text) {
        if (text.isTruncated(MeshFile.FIRST_LINE, MeshFile.LAST_LINE)) {
            throw RegistryException.invalid(
                    text.name() + " is truncated: the export's last line, '" + MeshFile.LAST_LINE + "', is missing",
                    "Nothing was sent. Use a complete export; to import this file anyway, remove its first line.");
        }
        Faults errors = new Faults(text.name());
        boolean isLimited = MeshFile.read(text, errors, (kind, record, recordNode, path) -> {
            String name = RecordKinds.nameOf(record);
            Location location =
                    new Location(text.name(), recordNode.getStartMark().getLine() + 1);
            String problem = name.isEmpty() || name.startsWith("/") || name.endsWith("/")
                    ? kind.idFieldName() + " is missing"
                    : define(kind, name, location);
            if (problem != null) {
                errors.add(recordNode, path, problem);
            }
            keep(kind, record, location);
        });
        errors.throwIfAny();
        if (isLimited && limitedExport == null) {
            limitedExport = text.name();
        }
    }

    /** Notes where a record is defined. Returns the problem if it is a duplicate, and otherwise null. */
    private @Nullable String define(RecordAdapter kind, String name, Location location) {
        Location earlier =
                locations.computeIfAbsent(kind, unusedKind -> new HashMap<>()).putIfAbsent(name, location);
        if (earlier == null) {
            return null;
        }
        boolean isInSameFile = earlier.file().equals(location.file()) && earlier.line() != location.line();
        return "'" + name + "' is already defined " + (isInSameFile ? "on line " + earlier.line() : "in " + earlier);
    }

    private void keep(RecordAdapter kind, Message record, Location location) {
        boolean isSelected = selectedKinds.contains(kind);
        if (isSelected) {
            OversizedMessages.problemOfRecord(record).ifPresent(problem -> {
                throw OversizedMessages.refusal(location.file() + ": "
                        + (location.line() == 0 ? "" : "line " + location.line() + ": ") + kind.noun() + " "
                        + TextLimits.abbreviate(RecordKinds.nameOf(record)) + ": " + problem);
            });
        }
        if (record instanceof Cluster cluster) {
            clusters.add(cluster);
        } else if (isSelected) {
            records.computeIfAbsent(kind, unusedKind -> new ArrayList<>())
                    .add(spool.keep(StorableConfig.convertIfNeeded(record, notes)));
        }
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
    public boolean leavesOut(RecordAdapter kind, String name) {
        return kind == RecordAdapters.PEER && unavailablePeers.contains(name);
    }

    @Override
    public Optional<String> limitedExport() {
        return Optional.ofNullable(limitedExport);
    }

    /** Emits the selected records by kind, and clusters after those that they depend on. */
    @Override
    public void forEach(BiPredicate<RecordAdapter, Message> sink) {
        for (RecordAdapter kind : RecordAdapters.ALL) {
            if (selectedKinds.contains(kind) && !forEach(kind, record -> sink.test(kind, record))) {
                return;
            }
        }
    }

    private boolean forEach(RecordAdapter kind, Predicate<Message> sink) {
        if (kind == RecordAdapters.CLUSTER) {
            return clusters.stream().allMatch(sink);
        }
        return records.getOrDefault(kind, List.of()).stream().map(Supplier::get).allMatch(sink);
    }

    @Override
    public void close() {
        spool.close();
    }
}
