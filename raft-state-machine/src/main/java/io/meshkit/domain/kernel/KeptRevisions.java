package io.meshkit.domain.kernel;

import io.meshkit.v1.RevisionRange;
import io.meshkit.v1.StateRow;
import java.util.ArrayList;
import java.util.List;

/**
 * The revisions whose audit entries are kept. They are consecutive, except where a restore or recovery has skipped some.
 *
 * @param ranges oldest first; none is empty
 */
public record KeptRevisions(List<RevisionRange> ranges) {
    public static KeptRevisions of(StateRow state) {
        List<RevisionRange> ranges = new ArrayList<>();
        long first = StateRows.oldestKept(state);
        for (RevisionRange gap : state.getJournalGapsList()) {
            ranges.add(range(first, gap.getFirst() - 1));
            first = gap.getLast() + 1;
        }
        ranges.add(range(first, state.getRevision()));
        return new KeptRevisions(
                ranges.stream().filter(range -> size(range) > 0).toList());
    }

    static RevisionRange range(long first, long last) {
        return RevisionRange.newBuilder().setFirst(first).setLast(last).build();
    }

    public static long size(RevisionRange range) {
        return range.getLast() - range.getFirst() + 1;
    }

    public long count() {
        return ranges.stream().mapToLong(KeptRevisions::size).sum();
    }

    /** @param index 0 for the oldest kept entry; less than {@link #count} */
    public long revisionAt(long index) {
        long rest = index;
        for (RevisionRange range : ranges) {
            if (rest < size(range)) {
                return range.getFirst() + rest;
            }
            rest -= size(range);
        }
        throw new IndexOutOfBoundsException("entry " + index + " of " + count());
    }
}
