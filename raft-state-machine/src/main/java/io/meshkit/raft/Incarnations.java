package io.meshkit.raft;

import java.util.ArrayList;
import java.util.List;

/**
 * The start history of a Raft member's data directory: each start of the member (an incarnation) appends a random id.
 * Members exchange these histories at startup to detect a directory that was restored from an old copy. Such a copy
 * looks complete but lacks acknowledged log entries; it also lacks the later starts, which the other members remember.
 *
 * @param removalIndex the log index at which this history began anew, or 0 if it never did. After data loss, that is
 *     the index of the configuration that removed the member; after a disaster recovery, the index of the recovery
 * @param count the total number of starts
 * @param ids the random ids of the latest starts, oldest first
 */
public record Incarnations(long removalIndex, long count, List<Long> ids) {
    /**
     * How many of the latest ids are kept. Another member can still verify the history after missing this many starts.
     */
    static final int IDS_KEPT = 256;

    public Incarnations {
        ids = List.copyOf(ids);
        if (count < ids.size() || (count > 0 && ids.isEmpty())) {
            throw new IllegalArgumentException(
                    "invalid start history: it counts " + count + " starts, but lists " + ids.size() + " ids");
        }
    }

    /** Returns the history of a directory before its first start. */
    public static Incarnations empty(long removalIndex) {
        return new Incarnations(removalIndex, 0, List.of());
    }

    public Incarnations withStart(long id) {
        List<Long> allIds = new ArrayList<>(ids);
        allIds.add(id);
        return new Incarnations(
                removalIndex, count + 1, allIds.subList(Math.max(0, allIds.size() - IDS_KEPT), allIds.size()));
    }

    /** Returns true if the start with this number had this id, or is too old for its id to be retained. */
    public boolean containsStart(long startNumber, long id) {
        long position = startNumber - 1 - (count - ids.size());
        return startNumber <= count && (position < 0 || ids.get((int) position) == id);
    }
}
