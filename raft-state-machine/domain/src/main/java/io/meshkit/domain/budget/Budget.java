package io.meshkit.domain.budget;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.internal.Quantities;
import io.meshkit.domain.rows.EncodedDocuments;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.domain.validation.Errors;
import io.meshkit.options.Scope;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ErrorDetail;
import java.util.function.LongFunction;

/**
 * Meters the work of one command in the state machine (bytes read, config values parsed, bytes changed and response
 * size), so that one mutation cannot stall the apply thread. A charge that exceeds a limit throws, which aborts the
 * handler; {@code EntryApplier} catches the exception and discards the staged changes.
 *
 * <p>A command above {@link #ORDINARY_COST_MAX} is "costly". A Raft log entry batches many commands and may do only a
 * limited amount of work, so a costly command can be postponed to a later entry.
 *
 * <p>All members must compute the same result, so the limits and charges must not change. They apply once the cluster's
 * feature level (its version gate) is 4 or higher. Not thread-safe.
 */
public final class Budget implements MeteredView.Meter {
    /** The limit on bytes read. The most expensive command, which creates a shard rebalance plan, stays below it. */
    public static final long READ_BYTES_MAX = 64 << 20;

    /** The limit on JSON values in the config documents read. The largest document has 250,000. */
    public static final long VALUES_MAX = 300_000;

    /** The limit on the size of the changed records, before and after. The largest possible record has 2.2 MB. */
    public static final long CHANGED_BYTES_MAX = 8 << 20;

    /** The limit on the response, which must fit into one 4 MiB message between members. */
    public static final int RESPONSE_BYTES_MAX = (4 << 20) - (64 << 10);

    /** A command up to this cost is never postponed. Above it, a command is costly. */
    public static final long ORDINARY_COST_MAX = 128 << 10;

    /**
     * An internal command that batches steps, such as lease expiries, stops after this many bytes of changes. The
     * leader proposes the remaining steps again.
     */
    public static final long STEPS_BYTES_MAX = 2 << 20;

    /** The cost of looking up a row, in addition to its size. */
    public static final int ROW_BYTES = 64;

    /** An unlimited budget that charges nothing, and can therefore be shared. */
    public static final Budget NONE = new Budget(false, true);

    private static final String HINT = "Split the request into several mutations that each involve fewer records.";

    private final boolean limited;
    private final boolean mayBeCostly;
    private long readBytes;
    private long valueCount;
    private long changedBytes;
    private long responseBytes;

    private Budget(boolean limited, boolean mayBeCostly) {
        this.limited = limited;
        this.mayBeCostly = mayBeCostly;
    }

    /**
     * Creates the budget of a request. Internal commands, which have no RPC, get {@link #NONE}.
     *
     * @param mayBeCostly if false, the command is postponed once it costs more than {@link #ORDINARY_COST_MAX}
     */
    public static Budget forOperation(Message operation, boolean mayBeCostly) {
        RpcRule rule = RpcRule.of(operation);
        // Admin RPCs are metered and may be postponed, but are exempt from the limits.
        return rule == null ? NONE : new Budget(rule.scope() != Scope.SCOPE_ADMIN, mayBeCostly);
    }

    /**
     * Returns true if the limits apply to the operation. Internal commands and admin RPCs are exempt, because a restore
     * or a revocation must succeed on any state.
     */
    public static boolean isLimited(Message operation) {
        return forOperation(operation, true).limited;
    }

    /** Returns the budget for a dry run of another operation within this command. */
    public Budget forTrial(Message otherOperation) {
        return isLimited(otherOperation) ? this : NONE;
    }

    /** Returns a view that charges every read to this budget. */
    public StoreView meter(StoreView view) {
        return isMetered() ? new MeteredView(view, this) : view;
    }

    @SuppressWarnings("ReferenceEquality") // NONE is a singleton that all threads share, so it must never be charged.
    public boolean isMetered() {
        return this != NONE;
    }

    @Override
    public void chargeRead(long bytes) {
        readBytes += bytes;
        enforceLimit(readBytes, READ_BYTES_MAX, "the records that the mutation reads exceed", Quantities::formatBytes);
    }

    /** Charges the JSON values even if the handler does not parse them, because the receiver of the response will. */
    @Override
    public void chargeDocument(byte[] row) {
        valueCount += EncodedDocuments.countValues(row);
        enforceLimit(
                valueCount, VALUES_MAX, "the config documents that the mutation reads exceed", max -> max + " values");
    }

    /** Charges the encoded size of a change to a record. */
    public void chargeChange(long bytes) {
        if (isMetered()) {
            changedBytes += bytes;
            enforceLimit(
                    changedBytes,
                    CHANGED_BYTES_MAX,
                    "the mutation's old and new records exceed",
                    Quantities::formatBytes);
        }
    }

    /** Charges the size of the response. */
    public void chargeResponse(long bytes) {
        if (isMetered()) {
            responseBytes = bytes;
            enforceLimit(responseBytes, RESPONSE_BYTES_MAX, "the response would exceed", Quantities::formatBytes);
        }
    }

    /** Returns all charges together, in bytes. */
    long cost() {
        return readBytes + valueCount * EncodedDocuments.VALUE_BYTES + changedBytes + responseBytes;
    }

    private void enforceLimit(long total, long max, String problem, LongFunction<String> format) {
        if (!mayBeCostly && cost() > ORDINARY_COST_MAX) {
            throw new PostponedException();
        }
        if (limited && total > max) {
            throw new ExceededException(
                    Errors.of(ErrorCode.LIMIT_EXCEEDED, problem + " the limit of " + format.apply(max), HINT));
        }
    }

    /** Thrown when a command exceeds one of the limits. */
    public static final class ExceededException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final transient ErrorDetail error;

        private ExceededException(ErrorDetail error) {
            super(error.getMessage(), null, false, false);
            this.error = error;
        }

        public ErrorDetail error() {
            return error;
        }
    }

    /** Thrown when a command turns out to be costly and must be retried later. */
    public static final class PostponedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private PostponedException() {
            super(null, null, false, false);
        }
    }
}
