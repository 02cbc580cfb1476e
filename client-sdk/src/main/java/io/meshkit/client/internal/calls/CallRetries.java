package io.meshkit.client.internal.calls;

import io.meshkit.api.ErrorCode;
import io.meshkit.client.internal.calls.Failures.Failure;
import io.meshkit.client.internal.supervision.Backoff;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.ErrorDetail.Applied;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the failed attempts of one {@link CallTask}, and decides from them whether and when the call is retried,
 * and with which error it fails. Only the thread that continues the call may use it.
 */
final class CallRetries {
    private final CallContext context;
    private final MethodTraits traits;
    private final RegionRoute regionRoute;
    private final Set<NodeChannel> triedNodes = new HashSet<>();
    private int rounds;
    private int nodeFaultCount;

    /** The first region in which an attempt of this mutation may have been applied. */
    private @Nullable NodeRouter maybeAppliedIn;

    /** The failure of the most recent failed attempt. */
    private @Nullable Failure lastFailure;

    CallRetries(CallContext context, MethodTraits traits, RegionRoute regionRoute) {
        this.context = context;
        this.traits = traits;
        this.regionRoute = regionRoute;
    }

    /** Returns the nodes that the current round has tried. The router clears the set when it starts a new round. */
    Set<NodeChannel> triedNodes() {
        return triedNodes;
    }

    /** Starts a round in which only these nodes count as tried. */
    void restartRound(Set<NodeChannel> tried) {
        triedNodes.clear();
        triedNodes.addAll(tried);
    }

    /** Records a failed attempt that may be retried. */
    void recordFailure(NodeChannel node, Failure failure) {
        if (failure.mayHaveBeenSent()
                && failure.detail().getApplied() == Applied.APPLIED_UNKNOWN
                && !traits.readOnly()) {
            recordMaybeApplied();
        }
        lastFailure = failure;
        triedNodes.add(node);
    }

    /** Records that an attempt of this mutation may have been applied in the current region. */
    void recordMaybeApplied() {
        if (maybeAppliedIn == null) {
            maybeAppliedIn = regionRoute.router();
        }
    }

    /**
     * Returns true if the failed attempt may be retried. An attempt that was not applied is retried if its error code
     * is retryable. One that may have been applied is retried only if the RPC is read-only or has a request id. A fault
     * of one node, such as a bug or corrupt data, is retried once on each other node.
     */
    boolean mayRetry(Failure failure) {
        ErrorCode code = failure.code();
        if (failure.detail().getApplied() != Applied.APPLIED_UNKNOWN) {
            // The provider may have taken the code or token that it did not answer for, and accepts each only once.
            return code.retryable() && !(failure.fromNode() && code == ErrorCode.PROVIDER_UNAVAILABLE);
        }
        // An oversized response would be as large on every other node.
        if (!traits.isIdempotent() || code == ErrorCode.LIMIT_EXCEEDED) {
            return false;
        }
        return code.retryable()
                || (regionRoute.pinnedNodeId() == null
                        && ++nodeFaultCount < regionRoute.router().nodes().size());
    }

    /**
     * Returns the delay before the next attempt. It is zero while the round has untried nodes, unless the node asked
     * for a delay and gave no leader hint. It is also zero if all nodes are unreachable, because their own backoffs
     * then apply.
     */
    long pauseNanos(Failure failure) {
        ErrorDetail detail = failure.detail();
        String hint = detail.getLeaderHint();
        boolean hasUntriedLeader = !hint.isEmpty()
                && regionRoute.pinnedNodeId() == null
                && regionRoute.router().find(hint) != null
                && !triedNodes.contains(regionRoute.router().find(hint));
        if (hasUntriedLeader) {
            return 0;
        }
        if (detail.hasRetryDelay()) {
            return TimeUnit.SECONDS.toNanos(detail.getRetryDelay().getSeconds())
                    + detail.getRetryDelay().getNanos();
        }
        NodeRouter router = regionRoute.router();
        boolean roundOver = regionRoute.pinnedNodeId() != null || router.isRoundOver(triedNodes);
        boolean busy = ErrorCode.ofName(detail.getCode()) == ErrorCode.OVERLOADED;
        if (!roundOver && !busy) {
            return 0;
        }
        triedNodes.clear();
        if (!failure.mayHaveBeenSent() && router.isBackingOff(regionRoute.pinnedChannel())) {
            return 0;
        }
        return Backoff.nanos(context.retryPolicy(), rounds++);
    }

    /** Returns the failure to report if the call ends while it waits for an unreachable node. */
    Failure failureFor(NodeChannel unreachable) {
        Failure failure = lastFailure;
        // A redirect to the primary region does not explain the failure, so report why the node is unreachable.
        if (failure == null || failure.detail().hasPrimary()) {
            failure = unreachable.unreachableCause();
        }
        return failure == null ? CallErrors.connectTimeout(unreachable) : failure;
    }

    /** Returns the call's error. If an earlier attempt may have been applied, it says that the outcome is unknown. */
    ErrorDetail finalError(Failure failure, int attempts, String requestId) {
        ErrorDetail detail = regionRoute.withRegionContext(failure, Failures.withEarlierReason(failure, lastFailure));
        if (maybeAppliedIn != null && detail.getApplied() != Applied.APPLIED_UNKNOWN) {
            detail = Failures.afterUnknownOutcome(failure, detail, attempts, maybeAppliedIn == regionRoute.router());
        } else if (traits.readOnly()) {
            detail = detail.toBuilder().setApplied(Applied.APPLIED_NO).build();
        }
        if (detail.getApplied() == Applied.APPLIED_UNKNOWN) {
            detail = CallErrors.withUnknownOutcomeHint(detail, failure, requestId);
        }
        return detail;
    }
}
