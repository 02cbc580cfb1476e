package io.meshkit.domain.policies;

import io.meshkit.domain.kernel.Journal;
import io.meshkit.domain.query.Range;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.Times;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.Approval;
import io.meshkit.v1.ApprovalRejection;
import io.meshkit.v1.AuditEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/** Finds in the audit history the requests of one principal that someone else has rejected. */
final class Rejections {
    private static final long AGE_MS_MAX = 7 * 24 * 3_600_000L;

    /** These bound the work of one call. */
    private static final int ENTRIES_MAX = 500;

    private static final long BYTES_MAX = 8 << 20;

    private Rejections() {}

    /** Returns the recent ones, newest first. */
    static List<ApprovalRejection> of(StoreView view, String requester, long nowMs) {
        List<ApprovalRejection> rejections = new ArrayList<>();
        long bytes = 0;
        for (long revision : newestRevisions(view).reversed()) {
            AuditEntry entry = Journal.get(view, revision);
            if (entry == null || bytes > BYTES_MAX || nowMs - Times.unixMs(entry.getTime()) > AGE_MS_MAX) {
                break;
            }
            bytes += entry.getSerializedSize();
            if (entry.getVerb().equals("RejectMutation") && !entry.getActor().equals(requester)) {
                entry.getChangesList().stream()
                        .map(change -> change.getBefore().getApproval())
                        .filter(approval -> approval.getRequester().equals(requester))
                        .forEach(approval -> rejections.add(describe(approval, entry)));
            }
        }
        return rejections;
    }

    /** The index is sorted by id, which is not the order of time. */
    private static NavigableSet<Long> newestRevisions(StoreView view) {
        NavigableSet<Long> revisions = new TreeSet<>();
        try (Cursor index = Range.prefix(Tables.INDEX, RowKeys.auditByKindPrefix(ApprovalKind.APPROVAL.name()))
                .scan(view)) {
            while (index.next()) {
                revisions.add(RowKeys.revisionOf(index.key()));
                if (revisions.size() > ENTRIES_MAX) {
                    revisions.removeFirst();
                }
            }
        }
        return revisions;
    }

    private static ApprovalRejection describe(Approval approval, AuditEntry entry) {
        return ApprovalRejection.newBuilder()
                .setApproval(approval.toBuilder().clearMutation().clearMutationSha256())
                .setRejectedBy(entry.getActor())
                .setRejectedByName(entry.getActorName())
                .setReason(entry.getReason())
                .setRejectedAt(entry.getTime())
                .build();
    }
}
