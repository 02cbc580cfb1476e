package io.meshkit.client.internal.calls;

import io.meshkit.api.ErrorCode;
import io.meshkit.v1.ErrorDetail;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The way of one call or watch through the regions. Its attempts use it one after another; any thread may ask where it is. */
public final class RegionRoute {
    /** Regions disagree only for the moment of a handover, so the pauses stay short. */
    private static final int ROUND_MAX = 3;

    private final CallContext context;
    private final Regions regions;
    private final Reach reach;
    private final @Nullable String node;
    private final Set<NodeChannel> untrusted = ConcurrentHashMap.newKeySet();
    private volatile NodeRouter router;
    private volatile boolean redirected;
    private int redirects;
    private boolean turnedBack;

    /** @param node the only one to ask at home; null: any */
    public RegionRoute(CallContext context, Reach reach, @Nullable String node) {
        this.context = context;
        this.regions = context.regions();
        this.reach = node == null ? reach : Reach.HOME;
        this.node = node;
        this.router = wanted();
    }

    private NodeRouter wanted() {
        return redirected ? regions.primary() : regions.start(reach);
    }

    /** Chooses the region of the next attempt. */
    public NodeRouter next() {
        router = wanted();
        return router;
    }

    /** The region of the attempt that was begun last. */
    public NodeRouter router() {
        return router;
    }

    /** The only node to ask; another region may have one of the same id, which is not meant. */
    public @Nullable String node() {
        return router == regions.home() ? node : null;
    }

    /** The channel of {@link #node}; null also if the client has no such endpoint. */
    public @Nullable NodeChannel only() {
        String id = node();
        return id == null ? null : router.find(id);
    }

    /** The next attempt will be made in another region. */
    public boolean needsReroute() {
        return router != wanted();
    }

    /** Whether a failover would change where it goes. */
    boolean follows() {
        return redirected || reach != Reach.HOME;
    }

    /** @param lasting it is a watch that stays open */
    public void accepted(NodeChannel by, boolean lasting) {
        untrusted.clear();
        if (reach != Reach.HOME) {
            regions.acceptedBy(router);
        }
        if (follows()) {
            context.scout().answered(by, lasting);
        }
    }

    /** Learns from a failed attempt. @return whether it was refused, but another region may take it */
    public boolean leadsOn(NodeChannel at, Failures.Failure failure) {
        if (!regions.areFollowed()) {
            return false;
        }
        if (failure.detail().hasPrimary()) {
            boolean usable = regions.learn(failure.detail().getPrimary());
            if (usable) {
                redirected = true;
                context.scout().redirected();
            }
            return usable;
        }
        if (failure.isAboutCredential()) {
            boolean back = reach == Reach.ANY && !turnedBack && regions.refusedBy(router);
            turnedBack |= back;
            return back;
        }
        if (failure.fromNode() && !failure.code().retryable()) {
            accepted(at, false);
        } else if (follows() && failure.code() != ErrorCode.OVERLOADED) {
            context.scout().troubled();
        }
        return false;
    }

    /**
     * Whether TLS has failed, and may work with another node. One node's certificate must not fail a call; with a wrong CA it
     * ends when all have failed, or a majority has and the others are away.
     */
    public boolean mayTrustAnother(NodeChannel at, Failures.Failure failure) {
        if (failure.connected() || failure.code() != ErrorCode.UNAUTHENTICATED || node() != null) {
            return false;
        }
        int nodes = router.nodes().size();
        return untrusted.add(at) ? untrusted.size() < nodes : 2 * untrusted.size() <= nodes;
    }

    /** After {@link #leadsOn}: none on the way to another region, which takes a greater epoch each time. */
    long pauseNanos() {
        return needsReroute() ? 0 : Backoff.nanos(context.retryPolicy(), Math.min(redirects++, ROUND_MAX));
    }

    /** Names the region, if the trouble is with one that the user has never named. */
    public ErrorDetail explained(Failures.Failure failure, ErrorDetail detail) {
        boolean credential = failure.isAboutCredential();
        if (router == regions.home() || (failure.fromNode() && !credential)) {
            return detail;
        }
        String hint = credential
                ? "Use a certificate or a JWT that all regions trust, with a binding made at the primary, and trust the"
                        + " CA of every region. Tokens and local.* bindings are valid in one region only."
                : "Check that the nodes of that region can be reached from here. If it is gone, promote another.";
        return detail.toBuilder()
                .setMessage("at the primary, region " + router.region() + ": " + detail.getMessage())
                .setHint(failure.code() == ErrorCode.FORBIDDEN ? (detail.getHint() + " " + hint).strip() : hint)
                .build();
    }
}
