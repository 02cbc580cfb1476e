package io.meshkit.client.internal.watches;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.WatchEvent;
import io.meshkit.v1.WatchEventType;
import io.meshkit.v1.WatchResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The local store of an informer: records by name, with secondary indexes, updated from watch messages.
 *
 * <p>Each message is applied under one lock, so readers always see whole revisions. A watch begins, and restarts after
 * a resync, with an initial state: OPENED, then STATE messages with all records, then SYNCED. That state is collected
 * separately and replaces the contents at SYNCED, so handlers receive only the differences. One thread may apply
 * messages while any number read.
 */
public final class InformerCache<T extends Message> {
    /** One change of the cache. {@code before} is null for an addition, and {@code after} for a deletion. */
    public record Delta<T>(
            String name, @Nullable T before, @Nullable T after) {}

    private final RecordType<T> type;
    private final int recordsMax;
    private final Map<String, Function<? super T, ? extends Collection<String>>> indexers;
    private final ReadWriteLock lock = new ReentrantReadWriteLock();
    private final TreeMap<String, T> recordsByName = new TreeMap<>();
    private final Map<String, Map<String, TreeSet<String>>> indexes = new HashMap<>();
    /** The keys under which each record is indexed, so that removing it does not depend on the key functions. */
    private final Map<String, List<IndexKey>> keysByName = new HashMap<>();

    private record IndexKey(String index, String key) {}

    /** The initial state that is being received, or null. */
    private @Nullable TreeMap<String, T> pendingState;

    private boolean synced;
    private long revision;
    private long version;

    public InformerCache(
            RecordType<T> type,
            int recordsMax,
            Map<String, Function<? super T, ? extends Collection<String>>> indexers) {
        this.type = type;
        this.recordsMax = recordsMax;
        this.indexers = indexers;
        indexers.keySet().forEach(index -> indexes.put(index, new HashMap<>()));
    }

    /**
     * Applies one watch message, and returns the resulting changes in order.
     *
     * @throws RegistryException LIMIT_EXCEEDED if there would be too many records; the cache is then unchanged
     */
    public List<Delta<T>> apply(WatchResponse message) {
        return switch (message.getEventCase()) {
            case OPENED -> {
                pendingState = new TreeMap<>();
                yield List.of();
            }
            case STATE -> {
                collectState(message.getState().getRecordsList());
                yield List.of();
            }
            case SYNCED -> replace(message.getRevision());
            case CHANGE -> applyEvents(message.getChange().getEventsList(), message.getRevision());
            case BOOKMARK -> applyEvents(List.of(), message.getRevision());
            default -> List.of();
        };
    }

    private void collectState(List<RegistryRecord> records) {
        TreeMap<String, T> stateSoFar = pendingState;
        if (stateSoFar == null) {
            throw new IllegalStateException("the watch delivered initial-state records when none were expected");
        }
        for (RegistryRecord record : records) {
            T value = type.unwrap().apply(record);
            stateSoFar.put(type.name().apply(value), value);
            checkSize(stateSoFar.size());
        }
    }

    /** Replaces the contents with the completed initial state, and returns the differences sorted by name. */
    private List<Delta<T>> replace(long atRevision) {
        TreeMap<String, T> newState = pendingState;
        pendingState = null;
        List<Delta<T>> deltas = new ArrayList<>();
        if (newState != null) {
            TreeSet<String> names = new TreeSet<>(recordsByName.keySet());
            names.addAll(newState.keySet());
            for (String name : names) {
                addIfChanged(deltas, new Delta<>(name, recordsByName.get(name), newState.get(name)));
            }
        }
        store(deltas, atRevision, true);
        return deltas;
    }

    private List<Delta<T>> applyEvents(List<WatchEvent> events, long atRevision) {
        Map<String, @Nullable T> changedInBatch = new HashMap<>();
        List<Delta<T>> deltas = new ArrayList<>();
        int size = recordsByName.size();
        for (WatchEvent event : events) {
            if (!event.getKind().equals(type.kind())) {
                continue;
            }
            String name = event.getName();
            T before = changedInBatch.containsKey(name) ? changedInBatch.get(name) : recordsByName.get(name);
            T after = event.getType() == WatchEventType.WATCH_EVENT_TYPE_PUT
                    ? type.unwrap().apply(event.getRecord())
                    : null;
            changedInBatch.put(name, after);
            addIfChanged(deltas, new Delta<>(name, before, after));
            size += (after == null ? 0 : 1) - (before == null ? 0 : 1);
        }
        checkSize(size);
        store(deltas, atRevision, synced);
        return deltas;
    }

    private static <T> void addIfChanged(List<Delta<T>> deltas, Delta<T> delta) {
        T before = delta.before();
        if (before == null ? delta.after() != null : !before.equals(delta.after())) {
            deltas.add(delta);
        }
    }

    private void checkSize(int size) {
        if (size > recordsMax) {
            throw RegistryException.of(
                    ErrorCode.LIMIT_EXCEEDED,
                    "the informer's request matches more than its limit of " + recordsMax + " records (recordsMax)",
                    "Raise recordsMax, or narrow the request's filter.");
        }
    }

    private void store(List<Delta<T>> deltas, long atRevision, boolean nowSynced) {
        // The key functions are the application's code, and must not block readers.
        Iterator<List<IndexKey>> newKeys =
                deltas.stream().map(delta -> keysOf(delta.after())).toList().iterator();
        lock.writeLock().lock();
        try {
            for (Delta<T> delta : deltas) {
                T after = delta.after();
                if (after == null) {
                    recordsByName.remove(delta.name());
                } else {
                    recordsByName.put(delta.name(), after);
                }
                updateIndexes(delta.name(), newKeys.next());
            }
            revision = atRevision;
            version += deltas.size();
            synced = nowSynced;
        } finally {
            lock.writeLock().unlock();
        }
    }

    private List<IndexKey> keysOf(@Nullable T record) {
        if (record == null || indexers.isEmpty()) {
            return List.of();
        }
        List<IndexKey> keys = new ArrayList<>();
        indexers.forEach(
                (index, function) -> function.apply(record).forEach(key -> keys.add(new IndexKey(index, key))));
        return keys;
    }

    private void updateIndexes(String name, List<IndexKey> keys) {
        List<IndexKey> oldKeys = keys.isEmpty() ? keysByName.remove(name) : keysByName.put(name, keys);
        for (IndexKey old : oldKeys == null ? List.<IndexKey>of() : oldKeys) {
            TreeSet<String> names = byKey(old.index()).get(old.key());
            if (names != null && names.remove(name) && names.isEmpty()) {
                byKey(old.index()).remove(old.key());
            }
        }
        for (IndexKey key : keys) {
            byKey(key.index()).computeIfAbsent(key.key(), _ -> new TreeSet<>()).add(name);
        }
    }

    private <R> R read(java.util.function.Supplier<R> reader) {
        lock.readLock().lock();
        try {
            return reader.get();
        } finally {
            lock.readLock().unlock();
        }
    }

    public Optional<T> get(String name) {
        return read(() -> Optional.ofNullable(recordsByName.get(name)));
    }

    /** Returns all records, sorted by name. */
    public List<T> list() {
        return read(() -> List.copyOf(recordsByName.values()));
    }

    /** Returns the records with this index key. Throws {@link IllegalArgumentException} for an unknown index. */
    public List<T> byIndex(String index, String key) {
        return read(() -> {
            TreeSet<String> names = byKey(index).getOrDefault(key, new TreeSet<>());
            List<T> matches = new ArrayList<>(names.size());
            names.forEach(name -> matches.add(recordsByName.get(name)));
            return List.copyOf(matches);
        });
    }

    /** Returns the sorted keys of an index. */
    public List<String> indexKeys(String index) {
        return read(() -> byKey(index).keySet().stream().sorted().toList());
    }

    private Map<String, TreeSet<String>> byKey(String index) {
        Map<String, TreeSet<String>> byKey = indexes.get(index);
        if (byKey == null) {
            throw new IllegalArgumentException(
                    "unknown index " + index + "; the informer has the indexes " + new TreeSet<>(indexes.keySet()));
        }
        return byKey;
    }

    public int size() {
        return read(recordsByName::size);
    }

    public long revision() {
        return read(() -> revision);
    }

    public boolean isSynced() {
        return read(() -> synced);
    }

    /** Returns the number of changes so far. Unlike the revision, it never repeats after a region failover. */
    public long version() {
        return read(() -> version);
    }
}
