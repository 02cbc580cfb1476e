package io.omnirelay.cli.ops.audit;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.api.internal.FutureFailures;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.AuditServiceGrpc;
import io.meshkit.v1.CountAuditRequest;
import io.meshkit.v1.CountAuditResponse;
import io.meshkit.v1.GetAuditEntryRequest;
import io.meshkit.v1.ListAuditRequest;
import io.meshkit.v1.ListAuditResponse;
import io.meshkit.v1.PageRequest;
import io.meshkit.v1.ReadLevel;
import io.meshkit.v1.ReadOptions;
import io.meshkit.v1.RevisionRange;
import io.omnirelay.cli.common.Session;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Reads a range of the audit history (one entry per revision) in order, and fails if an entry is missing. A restore
 * makes revisions jump ahead; the gap is not an error. {@code CountAuditResponse} lists the ranges from before such
 * jumps as {@code earlier}, and its entry count and oldest revision cover only the range since the last jump.
 *
 * <p>Each page is a new list request that starts where the last one ended. The history is immutable, so no cursor is
 * needed that could expire during a long read.
 */
public final class AuditWalk {
    private static final int PAGE_SIZE = 500;

    private final Session session;

    public AuditWalk(Session session) {
        this.session = session;
    }

    /** Fetches the number of entries and the revision of the oldest. */
    public CountAuditResponse count() {
        return session.call(AuditServiceGrpc.getCountAuditMethod(), CountAuditRequest.getDefaultInstance());
    }

    /** Returns the audit chain's hash at the revision, or empty if it is in the future or compacted. */
    public Optional<ByteString> hashAt(long revision) {
        try {
            return Optional.of(session.call(
                            AuditServiceGrpc.getGetAuditEntryMethod(),
                            GetAuditEntryRequest.newBuilder()
                                    .setRevision(revision)
                                    .build())
                    .getEntry()
                    .getHash());
        } catch (RegistryException e) {
            if (Set.of(ErrorCode.NOT_FOUND, ErrorCode.COMPACTED, ErrorCode.INVALID_REQUEST)
                    .contains(e.code())) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Returns the newest revision, or 0 if there are no entries. */
    public static long newestRevision(CountAuditResponse count) {
        return count.getEntries() == 0 ? 0 : count.getOldestRevision() + count.getEntries() - 1;
    }

    /** Returns the revision before the oldest retained entry, or the current revision if none is retained. */
    public static long revisionBeforeOldest(CountAuditResponse count) {
        if (count.getEntries() == 0) {
            return count.getReadInfo().getRevision();
        }
        return (count.getEarlierCount() > 0 ? count.getEarlier(0).getFirst() : count.getOldestRevision()) - 1;
    }

    /** Returns the count adjusted to include the entries from before a restore. */
    public static CountAuditResponse total(CountAuditResponse count) {
        long earlierRevisions = count.getEarlierList().stream()
                .mapToLong(range -> range.getLast() - range.getFirst() + 1)
                .sum();
        return earlierRevisions == 0
                ? count
                : count.toBuilder()
                        .setEntries(count.getEntries() + earlierRevisions)
                        .setOldestRevision(revisionBeforeOldest(count) + 1)
                        .build();
    }

    /** An inclusive range of revisions, which is empty if {@code to < from}. */
    public record Revisions(long from, long to) {}

    /** Returns the range of retained revisions between the filter's {@code since} and {@code until} times. */
    public Revisions revisionsMatching(ListAuditRequest filter, CountAuditResponse count) {
        long newestRevision = newestRevision(count);
        long from = revisionBeforeOldest(count) + 1;
        if (!filter.hasSince() && !filter.hasUntil()) {
            return new Revisions(from, newestRevision);
        }
        ListAuditRequest.Builder singleEntryRequest = ListAuditRequest.newBuilder()
                .setPage(PageRequest.newBuilder().setSize(1))
                .setFromRevision(from)
                .setToRevision(newestRevision);
        if (filter.hasSince()) {
            singleEntryRequest.setSince(filter.getSince());
        }
        if (filter.hasUntil()) {
            singleEntryRequest.setUntil(filter.getUntil());
        }
        if (newestRevision == 0) {
            return new Revisions(1, 0);
        }
        ListAuditResponse first = session.call(AuditServiceGrpc.getListAuditMethod(), singleEntryRequest.build());
        ListAuditResponse last = session.call(
                AuditServiceGrpc.getListAuditMethod(),
                singleEntryRequest.setDescending(true).build());
        return first.getEntriesCount() == 0 || last.getEntriesCount() == 0
                ? new Revisions(1, 0)
                : new Revisions(
                        first.getEntries(0).getRevision(), last.getEntries(0).getRevision());
    }

    /**
     * Passes every entry to the reader, in order, until it returns false.
     *
     * @param to inclusive; must exist on some node
     * @throws RegistryException COMPACTED if entries were removed meanwhile, CORRUPTION if one is missing
     */
    public void forEach(long from, long to, Predicate<AuditEntry> reader) {
        long next = from;
        CompletableFuture<ListAuditResponse> pending = from <= to ? page(from, to) : null;
        while (pending != null) {
            ListAuditResponse page = FutureFailures.join(pending);
            if (page.getEntriesCount() == 0) {
                requireRestoreGap(next, to);
                return;
            }
            // The node reads the next page while this one is processed.
            long last = page.getEntriesList().getLast().getRevision();
            pending = last < to ? page(last + 1, to) : null;
            for (AuditEntry entry : page.getEntriesList()) {
                if (entry.getRevision() != next) {
                    requireRestoreGap(next, entry.getRevision() - 1);
                }
                if (!reader.test(entry)) {
                    return;
                }
                next = entry.getRevision() + 1;
            }
        }
    }

    private CompletableFuture<ListAuditResponse> page(long from, long to) {
        MethodDescriptor<ListAuditRequest, ListAuditResponse> list = AuditServiceGrpc.getListAuditMethod();
        ListAuditRequest request = ListAuditRequest.newBuilder()
                // Always read from a node that has reached the last revision, because a lagging node would seem to have
                // lost entries.
                .setRead(ReadOptions.newBuilder()
                        .setLevel(ReadLevel.READ_LEVEL_AT_LEAST)
                        .setMinRevision(to))
                .setPage(PageRequest.newBuilder().setSize(PAGE_SIZE))
                .setFromRevision(from)
                .setToRevision(to)
                .build();
        return session.client().callAsync(list, request, session.settings());
    }

    /** Throws unless the missing revisions lie in a gap that a restore or recovery created. */
    private void requireRestoreGap(long first, long last) {
        CountAuditResponse count = count();
        List<RevisionRange> earlierRanges = count.getEarlierList();
        for (int i = 0; i < earlierRanges.size(); i++) {
            long next = i + 1 < earlierRanges.size() ? earlierRanges.get(i + 1).getFirst() : count.getOldestRevision();
            if (earlierRanges.get(i).getLast() < first && first <= last && last < next) {
                return;
            }
        }
        long oldest = revisionBeforeOldest(count) + 1;
        throw oldest > first
                ? RegistryException.of(
                        ErrorCode.COMPACTED,
                        "audit entry " + first + " has been compacted",
                        "Start at revision " + oldest + " or later, because that is the oldest available one.")
                : RegistryException.of(
                        ErrorCode.CORRUPTION,
                        "the audit history is missing the entry for revision " + first,
                        "To compare the nodes, run: omnirelay quorum hash");
    }
}
