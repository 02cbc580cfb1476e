package io.meshkit.domain.audit;

import com.google.protobuf.Timestamp;
import io.meshkit.domain.kernel.Journal;
import io.meshkit.domain.kernel.LogTime;
import io.meshkit.domain.kernel.StateRows;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Errors;
import io.meshkit.storage.StorageException;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.ListAuditRequest;
import io.meshkit.v1.StateRow;

/**
 * Converts the {@code since} and {@code until} times of an audit log query to a range of revisions, by binary search.
 *
 * <p>The search needs entry times that never decrease. Stored times can decrease if an administrator has set the
 * registry's clock back, so it uses {@link LogTime#effectiveTime}, which corrects the times of earlier entries.
 */
final class AuditTimes {
    /** The latest valid time, 9999-12-31T23:59:59Z, in epoch seconds. */
    private static final long SECONDS_MAX = 253_402_300_799L;

    private AuditTimes() {}

    /** A range of revisions that includes {@code from} and excludes {@code to}. */
    record Revisions(long from, long to) {}

    static void check(ListAuditRequest request, Check check) {
        checkTimestamp("since", request.getSince(), check);
        checkTimestamp("until", request.getUntil(), check);
        check.that(
                !request.hasSince() || !request.hasUntil() || compare(request.getSince(), request.getUntil()) <= 0,
                () -> Errors.invalid(
                        "until",
                        "the end of the time range is before its start",
                        "Set until to a time at or after since."));
    }

    private static void checkTimestamp(String field, Timestamp time, Check check) {
        boolean isValid = time.getSeconds() >= 0
                && time.getSeconds() <= SECONDS_MAX
                && time.getNanos() >= 0
                && time.getNanos() <= 999_999_999;
        check.that(
                isValid,
                () -> Errors.invalid(
                        field,
                        field + " must be a time between the years 1970 and 9999",
                        "Specify a time such as 2027-01-31T12:00:00Z."));
    }

    /** Returns the revisions in the time range of the request, up to the view's newest revision. */
    static Revisions toRevisions(StoreView view, ListAuditRequest request) {
        long from = request.hasSince() ? firstAtOrAfter(view, request.getSince()) : 0;
        long to = request.hasUntil()
                ? firstAtOrAfter(view, request.getUntil())
                : StateRows.read(view).getRevision() + 1;
        return new Revisions(from, to);
    }

    /** Returns the first revision at or after the time, or the newest revision plus one if there is none. */
    private static long firstAtOrAfter(StoreView view, Timestamp time) {
        StateRow state = StateRows.read(view);
        // Search by position among the uncompacted revisions, because revision numbers may have gaps.
        KeptRevisions retainedRevisions = KeptRevisions.of(state);
        long low = 0;
        long high = retainedRevisions.count();
        while (low < high) {
            long middle = low + (high - low) / 2;
            AuditEntry entry = Journal.get(view, retainedRevisions.revisionAt(middle));
            if (entry == null) {
                throw new StorageException("the store is inconsistent: the audit history has no entry for revision "
                        + retainedRevisions.revisionAt(middle));
            }
            if (compare(LogTime.effectiveTime(state, entry), time) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low < retainedRevisions.count() ? retainedRevisions.revisionAt(low) : state.getRevision() + 1;
    }

    private static int compare(Timestamp first, Timestamp second) {
        int bySeconds = Long.compare(first.getSeconds(), second.getSeconds());
        return bySeconds != 0 ? bySeconds : Integer.compare(first.getNanos(), second.getNanos());
    }
}
