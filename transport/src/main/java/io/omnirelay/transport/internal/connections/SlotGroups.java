package io.omnirelay.transport.internal.connections;

import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** Groups connections by a key, and finds the largest group in logarithmic time. Not thread-safe. */
final class SlotGroups<K> {
    private record Group(long sequence, Set<ConnectionSlot> slots) {}

    private final Map<K, Group> byKey = new HashMap<>();
    private final TreeSet<Group> largestFirst = new TreeSet<>(
            Comparator.<Group>comparingInt(group -> -group.slots().size()).thenComparingLong(Group::sequence));
    private long nextSequence;
    private int size;

    void add(K key, ConnectionSlot slot) {
        Group group = byKey.computeIfAbsent(key, _ -> new Group(nextSequence++, new LinkedHashSet<>()));
        largestFirst.remove(group);
        group.slots().add(slot);
        largestFirst.add(group);
        size++;
    }

    void remove(K key, ConnectionSlot slot) {
        Group group = Objects.requireNonNull(byKey.get(key));
        largestFirst.remove(group);
        group.slots().remove(slot);
        if (group.slots().isEmpty()) {
            byKey.remove(key);
        } else {
            largestFirst.add(group);
        }
        size--;
    }

    int size() {
        return size;
    }

    int sizeOf(K key) {
        Group group = byKey.get(key);
        return group == null ? 0 : group.slots().size();
    }

    /** Returns the connections of the largest group, in the order in which they were added. */
    Set<ConnectionSlot> largest() {
        return largestFirst.isEmpty() ? Set.of() : largestFirst.first().slots();
    }
}
