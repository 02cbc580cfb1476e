package io.meshkit.domain.policies;

import static io.meshkit.domain.policies.ApprovalKind.APPROVAL;

import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.rows.IndexScans;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.Approval;

/**
 * Finds and removes expired approval records, using an index sorted by expiry time. An approval record holds a mutation
 * that a policy requires other people to approve before a deadline.
 */
public final class ExpiredApprovals {
    private ExpiredApprovals() {}

    /**
     * Returns true if any approval expired before that time.
     *
     * @param timeMs Unix ms
     */
    public static boolean exist(StoreView view, long timeMs) {
        return !IndexScans.expired(view, RowKeys.APPROVALS_BY_EXPIRY, timeMs, 1).isEmpty();
    }

    /** Stages the removal of a few expired approvals, without checking the caller's permissions on them. */
    public static void sweep(CommandContext context) {
        for (String id : IndexScans.expired(
                context.view(), RowKeys.APPROVALS_BY_EXPIRY, context.timeMs(), DomainLimits.APPROVAL_SWEEP)) {
            Approval approval = APPROVAL.get(context.view(), APPROVAL.ref(id));
            if (approval != null) {
                context.runUnchecked(() -> context.remove(APPROVAL.ref(id), approval));
            }
        }
    }
}
