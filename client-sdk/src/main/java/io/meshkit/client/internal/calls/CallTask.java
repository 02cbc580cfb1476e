package io.meshkit.client.internal.calls;

import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.api.internal.FutureFailures;
import io.meshkit.client.CallReport;
import io.meshkit.client.CallSettings;
import io.meshkit.client.Negotiated;
import io.meshkit.client.Reply;
import io.meshkit.client.ResponseInfo;
import io.meshkit.client.internal.calls.Failures.Failure;
import io.meshkit.client.internal.calls.MethodTraits.Hedging;
import io.meshkit.client.internal.calls.NodeTransport.Route;
import io.meshkit.client.internal.calls.PermitQueue.Waiter;
import io.meshkit.client.internal.supervision.Problems;
import io.meshkit.options.VerbKind;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.ReadLevel;
import io.omnirelay.transport.internal.ResponseCompression;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Executes one unary SDK call, retrying across nodes and regions until it succeeds, is rejected or reaches its
 * deadline.
 *
 * <p>Each attempt needs a permit, which a node grants unless the client is backing off from it, and then a route, which
 * is the transport to that node. A round tries each node once without a delay, and the call backs off between rounds.
 * {@link CallRetries} decides whether and when a failed attempt is retried.
 *
 * <p>A slow attempt may be hedged, that is, repeated on another node. The slow attempt stays in flight; its success
 * completes the call, and its failure is ignored. Only the thread that has {@linkplain CallAttempt#claimOutcome claimed
 * the outcome} of the last attempt continues the call, so the fields need no lock.
 */
public final class CallTask<Q extends Message, R extends Message>
        implements RegionDiscovery.ActiveCall, CallAttempt.Owner<R> {
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long HEDGE_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    /** The time after the deadline in which the transport can fail the attempt with a more specific error. */
    private static final long DEADLINE_GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final CallContext context;
    private final MethodDescriptor<Q, R> method;
    private final MethodTraits traits;
    private final Q request;
    private final CallSettings settings;
    private final CallHooks hooks;
    private final RegionRoute regionRoute;
    private final long startNanos;
    private final long deadlineNanos;
    private final boolean prefersLeader;
    private final CompletableFuture<Reply<R>> result = new CompletableFuture<>();
    private final CallRetries retries;

    /** The attempts in flight, with their request headers. */
    private final Map<CallAttempt<R>, Metadata> inFlight = new ConcurrentHashMap<>(4);

    private final AtomicBoolean finished = new AtomicBoolean();

    private final AtomicInteger attempts = new AtomicInteger();
    private long attemptTimeoutNanos;
    private @Nullable ResponseInfo lastInfo;

    /** The route that has refused the call. It is to blame if HTTP/3 does not refuse the call too. */
    private volatile @Nullable BulkRoute refusingRoute;

    public CallTask(
            CallContext context,
            MethodDescriptor<Q, R> method,
            MethodTraits traits,
            Q request,
            CallSettings settings,
            CallHooks hooks) {
        this.context = context;
        this.method = method;
        this.traits = traits;
        this.request = traits.withRequestId(request);
        this.settings = settings;
        this.hooks = hooks;
        this.regionRoute = new RegionRoute(context, traits.regionTarget().narrowedBy(request), settings.node());
        this.startNanos = context.nanoTime();
        this.deadlineNanos = startNanos + settings.deadline().toNanos();
        // A node finishes hashing all records even if the attempt is abandoned, which would delay the next attempt.
        this.attemptTimeoutNanos = "GetStateHash".equals(method.getBareMethodName())
                ? settings.deadline().toNanos()
                : context.retryPolicy().attemptTimeout().toNanos();
        this.prefersLeader = traits.prefersLeader(request);
        this.retries = new CallRetries(context, traits, regionRoute);
    }

    /** Starts the first attempt. Cancelling the future cancels the attempts in flight. */
    public CompletableFuture<Reply<R>> start() {
        registerCompletionHandler();
        attempt();
        return result;
    }

    /** Like {@link #start}, but a list or an ordinary mutation first waits for a slot in its {@link CallWindow}. */
    public CompletableFuture<Reply<R>> startThrottled() {
        CallWindow window = window();
        if (window == null) {
            return start();
        }
        registerCompletionHandler();
        CallWindow.Ticket ticket = window.enqueue(startNanos, deadlineNanos);
        result.whenComplete((reply, failure) -> ticket.end(context.nanoTime()));
        if (ticket.started.isDone()) {
            attempt();
            return result;
        }
        ticket.started.thenAccept(started -> {
            if (context.isClosed()) {
                giveUp(CallErrors.closedBeforeStart(), null);
            } else if (started && deadlineNanos - context.nanoTime() > 0) {
                attempt();
            } else {
                giveUp(notStarted(window.size), null);
            }
        });
        if (!context.schedule(ticket::expire, deadlineNanos - context.nanoTime())) {
            ticket.expire();
        }
        return result;
    }

    private @Nullable CallWindow window() {
        // Latency-critical calls (IF_LATE) never queue. Nor do calls pinned to one node: if that node were down, they
        // would fill the window that all other calls share.
        if (traits.hedging() == Hedging.IF_LATE || settings.node() != null) {
            return null;
        }
        if (traits.kind() == VerbKind.VERB_KIND_MUTATION) {
            return regionRoute.router().mutationWindow();
        }
        ReadLevel level = traits.isList() ? traits.level(request) : null;
        return level == null ? null : regionRoute.router().listWindow(level);
    }

    private void registerCompletionHandler() {
        context.regionDiscovery().add(this);
        result.whenComplete((reply, failure) -> {
            context.regionDiscovery().remove(this);
            if (result.isCancelled()) {
                hooks.cancelled();
            }
            inFlight.keySet().forEach(CallAttempt::cancel);
        });
    }

    /** Moves a slow call to a new primary region. Returns true if the call is slow and a failover would affect it. */
    @Override
    public boolean checkRegion(long nowNanos) {
        boolean isSlow = regionRoute.followsFailover() && nowNanos - startNanos >= SLOW_NANOS;

        if (isSlow && settings.retries() && regionRoute.needsReroute()) {
            // Another region has become the primary, so cancel the attempts that were sent. An attempt that has no
            // route yet fails by itself.
            inFlight.keySet().stream()
                    .filter(activeAttempt -> activeAttempt.negotiated() != null)
                    .forEach(CallAttempt::cancel);
        }
        return isSlow;
    }

    private void attempt() {
        if (isOver()) {
            return;
        }
        AttemptPermit permit = acquirePermit();
        if (permit == null) {
            return;
        }
        attempts.incrementAndGet();
        CallAttempt<R> attempt = new CallAttempt<>(permit, this, context.nanoTime());
        CompletableFuture<Metadata> headers = hooks.headers();
        if (!headers.isDone()) {
            context.schedule(() -> expireUnsent(attempt), deadlineNanos - context.nanoTime());
        }
        var unused = headers.whenComplete((ready, failure) -> {
            if (failure == null && !isOver()) {
                start(attempt, ready);
            } else {
                attempt.cancel();
                if (failure != null) {
                    failLocally(FutureFailures.unwrap(failure));
                }
            }
        });
    }

    private boolean isOver() {
        return finished.get() || result.isDone();
    }

    private void start(CallAttempt<R> attempt, Metadata headers) {
        try {
            inFlight.put(attempt, headers);
            if (!attempt.start()) {
                // The attempt is waiting for a route, so limit the wait. If the client is closed this timer never runs,
                // but closing gives every waiting attempt a route.
                context.schedule(() -> expireUnsent(attempt), deadlineNanos - context.nanoTime());
            }
        } catch (RuntimeException e) {
            attempt.cancel();
            failLocally(e);
        }
    }

    /** Fails an attempt that is still waiting at the deadline, because setting up a transport can take seconds. */
    private void expireUnsent(CallAttempt<R> attempt) {
        if (attempt.withdraw() && attempt.claimOutcome()) {
            giveUp(CallErrors.connectTimeout(attempt.node()), lastInfo);
        }
    }

    @Override
    public void onRouteChosen(CallAttempt<R> attempt, Route route) {
        var unused = hooks.attempt(
                        attempt.node().endpoint(), route.kind(), Objects.requireNonNull(inFlight.get(attempt)))
                .thenAccept(headers -> send(attempt, route, headers));
    }

    private void send(CallAttempt<R> attempt, Route route, Metadata headers) {
        long remainingNanos = deadlineNanos - context.nanoTime();
        if (isOver() || remainingNanos <= 0) {
            attempt.cancel();
            if (attempt.claimOutcome()) {
                giveUp(CallErrors.connectTimeout(attempt.node()), info(attempt));
            }
            return;
        }
        NodeChannel node = attempt.node();
        BulkTransfer transfer = node.isBulk(method, traits, request)
                ? new BulkTransfer(node, context::nanoTime, request.getSerializedSize())
                : null;
        // The length of a compressed response can reveal a secret in it, and only mutations return secrets.
        if (transfer != null && traits.readOnly() && node.speed().isSlow(context.nanoTime())) {
            ResponseCompression.request(headers);
        }
        // For a bulk transfer, the attempt's timeout counts only the time without progress.
        long allowedNanos = hasAttemptTimeout() && transfer == null
                ? Math.min(remainingNanos, attemptTimeoutNanos)
                : remainingNanos;
        try {
            attempt.send(
                    hooks.isBackground() ? node.backgroundRoute(route, request) : route,
                    method,
                    request,
                    headers,
                    allowedNanos,
                    transfer);
        } catch (RuntimeException e) {
            attempt.cancel();
            failLocally(e);
        }
    }

    private boolean hasAttemptTimeout() {
        return settings.retries() && traits.isIdempotent();
    }

    @Override
    public boolean isRepeatable() {
        return settings.retries() && traits.hedging() != Hedging.NEVER;
    }

    @Override
    public boolean isLargeRead(NodeChannel node) {
        return settings.retries() && refusingRoute == null && traits.readOnly() && node.isBulk(method, traits, request);
    }

    /** Called periodically for an attempt in flight, to enforce the deadline and to hedge. */
    @Override
    public void check(CallAttempt<R> attempt, boolean unhealthy) {
        long now = context.nanoTime();
        BulkTransfer transfer = attempt.transfer();
        if (now - deadlineNanos >= DEADLINE_GRACE_NANOS) {
            // The I/O threads may be stuck, and must not keep the caller waiting.
            if (attempt.claimOutcome()) {
                giveUp(Failures.responseTimeout(attempt.node()), info(attempt));
            }
        } else if (transfer != null && hasAttemptTimeout() && transfer.silentNanos() >= attemptTimeoutNanos) {
            attempt.abort(Status.DEADLINE_EXCEEDED);
        } else if (mayMove(attempt) && (unhealthy || isLate(attempt, now))) {
            hedge(attempt);
        }
    }

    private boolean mayMove(CallAttempt<R> attempt) {
        BulkTransfer transfer = attempt.transfer();
        return settings.retries()
                && regionRoute.pinnedNodeId() == null
                && (transfer == null || !transfer.isReceiving());
    }

    @Override
    public boolean hasAlternative(CallAttempt<R> attempt) {
        return mayMove(attempt) && isRepeatable() && regionRoute.router().hasResponsiveNodeExcept(attempt.node());
    }

    private boolean isLate(CallAttempt<R> attempt, long now) {
        long delayNanos = Math.min(
                context.latency().timeoutNanos(HEDGE_MIN_NANOS),
                settings.deadline().toNanos() / 3);
        return traits.hedging() == Hedging.IF_LATE && now - attempt.startNanos() >= delayNanos;
    }

    /** Starts another attempt immediately, if a healthy node has no attempt of this call in flight. */
    private void hedge(CallAttempt<R> slowAttempt) {
        Set<NodeChannel> attempted =
                inFlight.keySet().stream().map(CallAttempt::node).collect(Collectors.toSet());
        boolean mayRunConcurrently = traits.hedging() != Hedging.NEVER;
        if (!regionRoute.router().hasHealthyNodeExcept(attempted)
                || !(mayRunConcurrently || slowAttempt.withdraw())
                || !slowAttempt.claimOutcome()) {
            return;
        }
        if (!mayRunConcurrently) {
            inFlight.remove(slowAttempt);
        } else if (!traits.readOnly()) {
            retries.recordMaybeApplied();
        }
        retries.restartRound(attempted);
        attempt();
    }

    /** Fails the call with a local error, such as a missing token. */
    private void failLocally(@Nullable Throwable thrown) {
        Throwable cause = Objects.requireNonNull(thrown);
        CallReport report = new CallReport(
                method.getBareMethodName(), null, null, Problems.of(cause).detail());
        finish(report, () -> result.completeExceptionally(cause));
    }

    /** Reports the end of the call to the observers and then completes it, unless it has already ended. */
    private void finish(CallReport report, Runnable complete) {
        if (!result.isDone() && !finished.getAndSet(true)) {
            hooks.ended(report, complete);
        }
    }

    /** Describes the attempt for the caller, or returns null if it has no route yet. */
    private @Nullable ResponseInfo info(CallAttempt<R> attempt) {
        Negotiated negotiated = attempt.negotiated();
        return negotiated == null
                ? null
                : new ResponseInfo(
                        attempt.node().node(),
                        negotiated,
                        attempts.get(),
                        traits.requestId(request),
                        Duration.ofNanos(context.nanoTime() - startNanos));
    }

    /** Returns the permit for the next attempt, or null if the call is waiting for one or has failed. */
    private @Nullable AttemptPermit acquirePermit() {
        while (true) {
            NodeRouter router = regionRoute.selectRouter();
            NodeChannel pinnedNode = regionRoute.pinnedChannel();
            if (pinnedNode == null && regionRoute.pinnedNodeId() != null) {
                failLocally(unknownNode());
                return null;
            }
            AttemptPermit permit = pinnedNode == null
                    ? router.pickOrStartRound(prefersLeader, retries.triedNodes())
                    : pinnedNode.tryAcquire();
            if (permit != null || awaitPermit(router, pinnedNode)) {
                return permit;
            }
        }
    }

    /**
     * Queues the call until a node's backoff ends, and then runs {@link #attempt}. The call fails at its deadline, or
     * immediately if no backoff ends before then. Returns false if a node is already available.
     */
    private boolean awaitPermit(NodeRouter router, @Nullable NodeChannel pinnedNode) {
        long remainingNanos = deadlineNanos - context.nanoTime();
        if (remainingNanos <= router.nextAvailable(pinnedNode).remainingDelayNanos()) {
            giveUp(router.nextAvailable(pinnedNode));
            return true;
        }
        PermitQueue permits = context.permits();
        Runnable onPermitAvailable = () -> {
            // The timer below may fire late, and an attempt with no time left would waste the permit.
            if (deadlineNanos - context.nanoTime() > 0) {
                attempt();
            } else {
                giveUp(router.nextAvailable(pinnedNode));
            }
        };
        Waiter waiter = permits.enqueue(
                router,
                pinnedNode,
                onPermitAvailable,
                () -> !router.isBackingOff(pinnedNode) || regionRoute.needsReroute());
        if (waiter == null) {
            return false;
        }
        Runnable onDeadline = () -> {
            if (permits.remove(waiter)) {
                giveUp(router.nextAvailable(pinnedNode));
            }
        };
        if (!context.schedule(onDeadline, remainingNanos)) {
            onDeadline.run();
        }
        return true;
    }

    /** Fails the call because the node is unreachable. */
    private void giveUp(NodeChannel unreachable) {
        giveUp(retries.failureFor(unreachable), lastInfo);
    }

    private RegistryException unknownNode() {
        return RegistryException.invalid(
                "no endpoint is known for node " + settings.node(),
                "Specify one of these nodes: "
                        + String.join(
                                ", ",
                                regionRoute.router().nodes().stream()
                                        .map(NodeChannel::node)
                                        .toList()) + ".");
    }

    @Override
    public void succeeded(CallAttempt<R> attempt, R response) {
        inFlight.remove(attempt);
        attempt.claimOutcome();
        long tookNanos = context.nanoTime() - attempt.startNanos();
        // Leave inherently slow RPCs out of the latency estimate. While they run, health probes supply samples.
        if (tookNanos < NodeHealth.CALL_INTERVAL_NANOS || traits.hedging() == Hedging.IF_LATE) {
            context.latency().add(tookNanos);
        }
        attempt.node().recordSuccess(method, traits, response, tookNanos);
        BulkRoute refusing = refusingRoute;
        if (refusing != null) {
            refusing.suspend();
        }
        regionRoute.recordAccepted(attempt.node(), false);
        context.learnLeaderFrom(regionRoute.router(), attempt.node(), traits, response);
        ResponseInfo info = Objects.requireNonNull(info(attempt));
        finish(
                new CallReport(method.getBareMethodName(), info, response, null),
                () -> result.complete(new Reply<>(response, info)));
    }

    @Override
    public void failed(CallAttempt<R> attempt, Failure failure) {
        inFlight.remove(attempt);
        if (!attempt.claimOutcome() || isOver()) {
            return;
        }
        NodeChannel node = attempt.node();
        if (!failure.fromNode() || failure.isQuorumError()) {
            regionRoute.router().clearLeaderHint(node);
        }
        regionRoute.router().setLeaderHint(failure.detail().getLeaderHint());
        ErrorDetail detail = failure.detail();
        ResponseInfo info = info(attempt);
        // Follow a redirect to the primary region, unless that region manages only some of the call's leases.
        boolean redirected = regionRoute.recordFailureAndCheckRedirect(node, failure)
                && LeaseSplit.primaryLeaseIds(LeaseSplit.leaseIds(request), detail)
                        .isEmpty();
        boolean leavesBulkRoute = node.bulkRoute().mayHaveCaused(attempt.route(), failure);
        if (leavesBulkRoute && failure.fromNode()) {
            refusingRoute = node.bulkRoute();
        } else if (leavesBulkRoute) {
            node.bulkRoute().suspend();
        }
        if (!settings.retries()
                || !(redirected
                        || leavesBulkRoute
                        || retries.mayRetry(failure)
                        || regionRoute.shouldRetryAfterTlsFailure(node, failure))) {
            giveUp(failure, info);
            return;
        }
        if (traits.readOnly() && failure.code() == ErrorCode.DEADLINE_EXCEEDED) {
            // A read of a large registry may be this slow on every node.
            attemptTimeoutNanos = Math.max(attemptTimeoutNanos, 2 * (context.nanoTime() - attempt.startNanos()));
        }
        retries.recordFailure(node, failure);
        lastInfo = info;
        long pauseNanos =
                redirected || regionRoute.needsReroute() ? regionRoute.pauseNanos() : retries.pauseNanos(failure);
        if (deadlineNanos - context.nanoTime() <= pauseNanos) {
            giveUp(failure, info);
        } else if (pauseNanos == 0) {
            attempt();
        } else {
            context.scheduleRetry(this::attempt, () -> giveUp(failure, info), pauseNanos);
        }
    }

    private void giveUp(Failure failure, @Nullable ResponseInfo info) {
        ErrorDetail detail = retries.finalError(failure, attempts.get(), traits.requestId(request));
        RegistryException error = new RegistryException(detail);
        finish(
                new CallReport(method.getBareMethodName(), info, null, detail),
                () -> result.completeExceptionally(error));
    }

    private static Failure notStarted(int inFlight) {
        ErrorDetail detail = RegistryException.detail(
                        ErrorCode.DEADLINE_EXCEEDED,
                        "the call was not sent, because it timed out in the client's queue behind " + inFlight
                                + " calls in flight",
                        "Send fewer concurrent calls, increase the timeout, or check the quorum with omnirelay quorum"
                                + " status.")
                .setApplied(ErrorDetail.Applied.APPLIED_NO)
                .build();
        return new Failure(detail, false, false);
    }
}
