package io.meshkit.domain.services;

import io.meshkit.domain.query.ReadMemory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Decides which records a discovery cache leaves out when it is full. It takes the writer or the role that uses the most
 * memory, and leaves out its largest record. Both count, because a team may write many roles with one identity, or one
 * role with many identities.
 *
 * <p>Only the key and the size of a record that is left out are kept, so that it can return when there is room. Not
 * thread-safe.
 */
public final class FairShares {
    private static final int ENTRY_BYTES = 224;
    private static final int GROUP_BYTES = 240;
    private static final Comparator<Entry> BY_WEIGHT =
            Comparator.comparingLong(Entry::weight).thenComparing(Entry::key);

    private final long bytesMax;
    private final long bytesPerRole;
    private final TreeMap<String, Entry> entries = new TreeMap<>();
    private final TreeMap<String, Group> groups = new TreeMap<>();
    private final TreeSet<Group> groupsByWeight =
            new TreeSet<>(Comparator.<Group>comparingLong(group -> group.weight).thenComparing(group -> group.name));
    private final TreeMap<String, LeftOut> leftOut = new TreeMap<>();
    private final TreeMap<Long, Integer> leftOutByRoleHash = new TreeMap<>();
    private long bytes;

    /** {@code weight} includes the overhead of the groups that the record has created. */
    private record Entry(String key, long bytes, long weight, Group writer, Group role) {}

    private record LeftOut(long weight, long roleHash) {}

    /** A record that the cache must drop, and the cause, such as "role shop" or "writer ann". */
    public record Eviction(String key, String cause) {}

    private static final class Group {
        final String name;
        final long overheadBytes;
        final TreeSet<Entry> entries = new TreeSet<>(BY_WEIGHT);
        long weight;

        Group(String name, long extraBytes) {
            this.name = name;
            this.overheadBytes = GROUP_BYTES + ReadMemory.textBytes(name) + extraBytes;
        }
    }

    /** @param bytesPerRole what the cache needs for each role, besides its records */
    public FairShares(long bytesMax, long bytesPerRole) {
        this.bytesMax = bytesMax;
        this.bytesPerRole = bytesPerRole;
    }

    /** Adds or replaces a record. Returns the records that no longer fit, which may include this one. */
    public List<Eviction> put(String key, String writer, String role, long recordBytes) {
        remove(key);
        long bytesBefore = bytes;
        Group writerGroup = group("writer " + writer, 0);
        Group roleGroup = group(roleGroupName(role), bytesPerRole);
        long entryBytes = ENTRY_BYTES + key.length() + recordBytes;
        bytes += entryBytes;
        Entry entry = new Entry(key, entryBytes, bytes - bytesBefore, writerGroup, roleGroup);
        entries.put(key, entry);
        for (Group group : List.of(writerGroup, roleGroup)) {
            group.entries.add(entry);
            addWeight(group, entry.weight());
        }
        List<Eviction> evictions = new ArrayList<>();
        while (bytes > bytesMax) {
            evictions.add(evictFrom(groupsByWeight.last()));
        }
        return evictions;
    }

    private Eviction evictFrom(Group group) {
        Entry largest = group.entries.last();
        remove(largest.key());
        long roleHash = ClusterSummaries.hash(largest.role().name);
        leftOut.put(largest.key(), new LeftOut(largest.weight(), roleHash));
        leftOutByRoleHash.merge(roleHash, 1, Integer::sum);
        return new Eviction(largest.key(), group.name);
    }

    /** Forgets the record, even if it is left out. */
    public void remove(String key) {
        LeftOut absent = leftOut.remove(key);
        if (absent != null) {
            leftOutByRoleHash.computeIfPresent(absent.roleHash(), (_, count) -> count == 1 ? null : count - 1);
        }
        Entry entry = entries.remove(key);
        if (entry != null) {
            bytes -= entry.bytes();
            for (Group group : List.of(entry.writer(), entry.role())) {
                group.entries.remove(entry);
                addWeight(group, -entry.weight());
            }
        }
    }

    private static String roleGroupName(String role) {
        return "role " + role;
    }

    private Group group(String name, long extraBytes) {
        return groups.computeIfAbsent(name, _ -> {
            Group group = new Group(name, extraBytes);
            bytes += group.overheadBytes;
            return group;
        });
    }

    private void addWeight(Group group, long weight) {
        groupsByWeight.remove(group);
        group.weight += weight;
        if (group.entries.isEmpty()) {
            groups.remove(group.name);
            bytes -= group.overheadBytes;
        } else {
            groupsByWeight.add(group);
        }
    }

    /** Returns records that are left out and would fit now. An eighth stays free, so that they do not come and go. */
    public List<String> fittingAgain() {
        List<String> keys = new ArrayList<>();
        long room = bytesMax - bytesMax / 8 - bytes;
        for (var records = leftOut.entrySet().iterator(); room > 0 && records.hasNext(); ) {
            Map.Entry<String, LeftOut> record = records.next();
            if (record.getValue().weight() <= room) {
                room -= record.getValue().weight();
                keys.add(record.getKey());
            }
        }
        return keys;
    }

    /** Returns a live view of the keys of the records that are left out. */
    public Set<String> leftOutKeys() {
        return Collections.unmodifiableSet(leftOut.keySet());
    }

    public int leftOutCount(String role) {
        return leftOut.isEmpty() ? 0 : leftOutByRoleHash.getOrDefault(ClusterSummaries.hash(roleGroupName(role)), 0);
    }

    /** Returns the estimated heap of the records that are not left out. */
    public long bytes() {
        return bytes;
    }
}
