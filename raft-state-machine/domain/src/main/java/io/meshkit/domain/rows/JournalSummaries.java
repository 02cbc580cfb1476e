package io.meshkit.domain.rows;

import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.DeniedAttempt;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.RegistryRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * Summarizes each block of {@link #BLOCK_REVISIONS} journal entries, so that a filter can skip the blocks in which
 * nothing matches (docs/adr/state-machine.md). Unlike an index, a summary is written only when its block gains a new
 * actor, RPC or the like, so most mutations write nothing for it.
 *
 * <p>A summary is a row of the meta table that has the sorted 32-bit hashes of the block's terms. A block that began
 * before summaries were kept, or that has too many terms, has no summary and must be read.
 */
public final class JournalSummaries {
    public static final int BLOCK_REVISIONS = 256;

    private static final int TERMS_MAX = 4 * BLOCK_REVISIONS;
    private static final byte[] PREFIX = "journal-summary/".getBytes(StandardCharsets.US_ASCII);

    /** What an entry can be filtered by. The numbers are part of the stored hashes. */
    public enum Field {
        ACTOR(1),
        RPC(2),
        TICKET(3),
        OUTCOME(4),
        KIND(5),
        NAMESPACE(6);

        private final int number;

        Field(int number) {
            this.number = number;
        }

        public int term(String value) {
            return 31 * value.hashCode() + number;
        }
    }

    private JournalSummaries() {}

    public static int outcomeTerm(boolean isDenied) {
        return Field.OUTCOME.term(isDenied ? "denied" : "applied");
    }

    /** Returns the first revision of the block that contains the revision. */
    public static long blockStart(long revision) {
        return revision - revision % BLOCK_REVISIONS;
    }

    /** Returns the rows of all summaries. */
    public static KeyRange rows() {
        return KeyRange.prefix(Tables.META, PREFIX);
    }

    /** Adds the newest entry to the summary of its block. */
    public static void add(Overlay overlay, AuditEntry entry) {
        byte[] key = key(entry.getRevision());
        byte[] summary =
                blockStart(entry.getRevision()) == entry.getRevision() ? Bytes.NONE : overlay.get(Tables.META, key);
        if (summary == null) {
            return;
        }
        TreeSet<Integer> terms = new TreeSet<>();
        for (int term : termsOf(entry)) {
            if (!contains(summary, term)) {
                terms.add(term);
            }
        }
        if (terms.isEmpty()) {
            return;
        }
        for (ByteBuffer known = ByteBuffer.wrap(summary); known.hasRemaining(); ) {
            terms.add(known.getInt());
        }
        if (terms.size() > TERMS_MAX) {
            overlay.delete(Tables.META, key);
            return;
        }
        ByteBuffer row = ByteBuffer.allocate(terms.size() * Integer.BYTES);
        terms.forEach(row::putInt);
        overlay.put(Tables.META, key, row.array());
    }

    /** Removes the summary of a compacted entry's block, if the oldest entry that is left belongs to a later one. */
    public static void onRemoved(Overlay overlay, long revision, long oldestRevision) {
        if (blockStart(revision) < blockStart(oldestRevision)) {
            overlay.delete(Tables.META, key(revision));
        }
    }

    static byte[] key(long revision) {
        return RowKeys.withRevision(PREFIX, blockStart(revision));
    }

    static boolean contains(byte[] summary, int term) {
        ByteBuffer terms = ByteBuffer.wrap(summary);
        int low = 0;
        int high = summary.length / Integer.BYTES;
        while (low < high) {
            int middle = (low + high) >>> 1;
            int found = terms.getInt(middle * Integer.BYTES);
            if (found == term) {
                return true;
            }
            if (found < term) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return false;
    }

    private static List<Integer> termsOf(AuditEntry entry) {
        List<Integer> terms = new ArrayList<>();
        terms.add(Field.ACTOR.term(entry.getActor()));
        terms.add(Field.RPC.term(entry.getVerb()));
        terms.add(Field.TICKET.term(entry.getChangeTicket()));
        terms.add(outcomeTerm(entry.getDeniedCount() > 0));
        for (DeniedAttempt attempt : entry.getDeniedList()) {
            terms.add(Field.ACTOR.term(attempt.getActor()));
            terms.add(Field.RPC.term(attempt.getVerb()));
        }
        for (RecordChange change : entry.getChangesList()) {
            terms.add(Field.KIND.term(change.getKind()));
            RegistryRecord record = change.hasAfter() ? change.getAfter() : change.getBefore();
            if (record.hasShard()) {
                terms.add(Field.NAMESPACE.term(record.getShard().getNamespace()));
            }
        }
        return terms;
    }
}
