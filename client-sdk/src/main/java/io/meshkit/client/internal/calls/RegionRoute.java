package io.meshkit.client.internal.calls;

import io.meshkit.api.ErrorCode;
import io.meshkit.client.internal.calls.Failures.Failure;
import io.meshkit.client.internal.supervision.Backoff;
import io.meshkit.v1.ErrorDetail;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks to which region one call or watch sends its attempts. It starts in the region that suits the RPC, and moves to
 * the primary region (the one that accepts writes) if a rejection names it or a failover occurs. The home region is the
 * quorum of the client's configured endpoints.
 *
 * <p>Attempts must update it one at a time, but any thread may read it.
 */
public final class RegionRoute {
    /** Caps the exponential backoff between redirects, because regions disagree about the primary only briefly. */
    private static final int ROUND_MAX = 3;

    private final CallContext context;
    private final RegionSelector regions;
    private final RegionTarget regionTarget;
    private final @Nullable String homeNodeId;
    private final Set<NodeChannel> tlsFailedNodes = ConcurrentHashMap.newKeySet();
    private volatile NodeRouter router;
    private volatile boolean redirected;
    private int redirects;
    private boolean returnedHome;

    /**
     * Creates the route of one call.
     *
     * @param homeNodeId the id of the home node to which the call is pinned, or null for any node
     */
    public RegionRoute(CallContext context, RegionTarget regionTarget, @Nullable String homeNodeId) {
        this.context = context;
        this.regions = context.regions();
        this.regionTarget = homeNodeId == null ? regionTarget : RegionTarget.HOME;
        this.homeNodeId = homeNodeId;
        this.router = targetRouter();
    }

    private NodeRouter targetRouter() {
        return redirected ? regions.primary() : regions.routerFor(regionTarget);
    }

    /** Chooses the region of the next attempt. */
    public NodeRouter selectRouter() {
        router = targetRouter();
        return router;
    }

    /** Returns the region of the most recent attempt. */
    public NodeRouter router() {
        return router;
    }

    /** Returns the id of the pinned node, or null. Pinning applies only in the home region. */
    public @Nullable String pinnedNodeId() {
        return router == regions.home() ? homeNodeId : null;
    }

    /** Returns the channel of the pinned node, or null if there is none or the client does not know it. */
    public @Nullable NodeChannel pinnedChannel() {
        String id = pinnedNodeId();
        return id == null ? null : regions.homeNode(id);
    }

    /** Returns true if the next attempt will go to another region. */
    public boolean needsReroute() {
        return router != targetRouter();
    }

    /** Returns true if a failover would change the call's region. */
    boolean followsFailover() {
        return redirected || regionTarget != RegionTarget.HOME;
    }

    /** Records that a node accepted the call. {@code longLived} is true for a watch that stays open. */
    public void recordAccepted(NodeChannel acceptingNode, boolean longLived) {
        tlsFailedNodes.clear();
        if (regionTarget != RegionTarget.HOME) {
            regions.recordAccepted(router);
        }
        if (followsFailover()) {
            // Starts the background polling for failovers, if it is not running yet.
            context.regionDiscovery().recordResponse(acceptingNode, longLived);
        }
    }

    /** Records a failed attempt. Returns true if it was rejected but another region may accept the call. */
    public boolean recordFailureAndCheckRedirect(NodeChannel failedNode, Failures.Failure failure) {
        if (!regions.isDiscoveryEnabled()) {
            return false;
        }
        if (failure.detail().hasPrimary()) {
            // Records the primary that the error names. The result is false if the client cannot use its nodes.
            boolean usable = regions.update(failure.detail().getPrimary());
            if (usable) {
                redirected = true;
                context.regionDiscovery().recordRedirect();
            }
            return usable;
        }
        if (failure.isCredentialError()) {
            // A read whose credential another region rejects is retried once at home, where the credential may be
            // valid.
            boolean retryAtHome =
                    regionTarget == RegionTarget.ANY && !returnedHome && regions.recordCredentialRejected(router);
            returnedHome |= retryAtHome;
            return retryAtHome;
        }
        if (failure.fromNode() && !failure.code().retryable()) {
            recordAccepted(failedNode, false);
        } else if (followsFailover() && failure.code() != ErrorCode.OVERLOADED) {
            // The region may be down, so poll all regions for a new primary.
            context.regionDiscovery().reportFailure();
        }
        return false;
    }

    /**
     * Returns true if TLS failed with this node and another should be tried, because one bad certificate must not fail
     * a call. With a wrong CA, the call fails once all nodes have failed, or a majority has and the others are
     * unreachable.
     */
    public boolean shouldRetryAfterTlsFailure(NodeChannel failedNode, Failures.Failure failure) {
        if (failure.mayHaveBeenSent() || failure.code() != ErrorCode.UNAUTHENTICATED || pinnedNodeId() != null) {
            return false;
        }
        int nodes = router.nodes().size();
        // On a node's first failure, retry unless all have failed. On a repeated one, retry unless a majority has.
        return tlsFailedNodes.add(failedNode) ? tlsFailedNodes.size() < nodes : 2 * tlsFailedNodes.size() <= nodes;
    }

    /**
     * Returns the delay after a redirect: none if the next attempt goes to another region, and a backoff if it goes to
     * the same region again.
     */
    long pauseNanos() {
        return needsReroute() ? 0 : Backoff.nanos(context.retryPolicy(), Math.min(redirects++, ROUND_MAX));
    }

    /** Adds the region's name and a hint to an error from a region that the user did not configure. */
    public ErrorDetail withRegionContext(Failures.Failure failure, ErrorDetail detail) {
        if (router == regions.home() || (failure.fromNode() && !failure.isCredentialError())) {
            return detail;
        }
        return failedInPrimaryRegion(router.region(), failure, detail);
    }

    private static ErrorDetail failedInPrimaryRegion(String region, Failure failure, ErrorDetail detail) {
        String hint = failure.isCredentialError()
                ? "Use a certificate or a JWT that all regions trust, create its binding in the primary region, and"
                        + " trust the CA of every region. Tokens and local.* bindings are valid in one region only."
                : "Check that the nodes of that region can be reached from here. If the region is lost, promote another"
                        + " region.";
        return detail.toBuilder()
                .setMessage("in the primary region " + region + ": " + detail.getMessage())
                .setHint(failure.code() == ErrorCode.FORBIDDEN ? (detail.getHint() + " " + hint).strip() : hint)
                .build();
    }
}
