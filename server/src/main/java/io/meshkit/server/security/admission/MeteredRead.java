package io.meshkit.server.security.admission;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.api.internal.Quantities;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.budget.MeteredView;
import io.meshkit.storage.StoreView;
import java.util.function.BooleanSupplier;

/**
 * Counts what one read takes from the store, because its cost depends on the stored records and not on its request. A
 * read that is too large for its queue must start again in a slower one, and a read whose call has ended stops. Not
 * thread-safe.
 */
public final class MeteredRead implements MeteredView.Meter {
    /** A read of one record stays below this. */
    private static final long SMALL_BYTES_MAX = 4 << 20;

    private static final long LIST_BYTES_MAX = 32 << 20;
    private static final long CHECK_INTERVAL_BYTES = 1 << 20;

    private final Permit permit;
    private final BooleanSupplier isPastDeadline;
    private long bytes;
    private long nextCheckBytes = CHECK_INTERVAL_BYTES;

    /** Thrown when the read must wait for another turn. It holds no memory while it does so. */
    public static final class RequeuedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private RequeuedException() {
            super(null, null, false, false);
        }
    }

    MeteredRead(Permit permit, BooleanSupplier isPastDeadline) {

        this.permit = permit;
        this.isPastDeadline = isPastDeadline;
    }

    /** Meters the view for the current call. The node's own reads are not metered. */
    public static StoreView of(StoreView view, BooleanSupplier isPastDeadline) {
        Permit permit = Permit.KEY.get();
        return permit == null
                ? view
                : StateMeta.withStateRow(
                        new MeteredView(view, new MeteredRead(permit, isPastDeadline)), StateMeta.row(view));
    }

    @Override
    public void chargeRead(long readBytes) {
        bytes += readBytes;
        if (bytes < nextCheckBytes) {
            return;
        }
        nextCheckBytes = bytes + CHECK_INTERVAL_BYTES;
        if (permit.isClosed() || (isPastDeadline.getAsBoolean() && permit.delaysOthers())) {
            throw RegistryException.of(
                    ErrorCode.DEADLINE_EXCEEDED,
                    "the read timed out after scanning " + Quantities.formatMiB(bytes) + " of records",
                    "Use a narrower filter, such as a namespace or a role, or increase the timeout.");
        }
        if ((bytes > SMALL_BYTES_MAX && permit.requeue(CallKind.SMALL, CallKind.LIST))
                || (bytes > LIST_BYTES_MAX && permit.requeue(CallKind.LIST, CallKind.SCAN))) {
            throw new RequeuedException();
        }
    }
}
