package io.meshkit.client.internal.calls;

import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.CallObserver;
import io.meshkit.client.CallReport;
import io.meshkit.client.CallSettings;
import io.meshkit.client.Negotiated;
import io.meshkit.client.Reply;
import io.meshkit.client.ResponseInfo;
import io.meshkit.client.internal.calls.Failures.Failure;
import io.meshkit.client.internal.calls.MethodTraits.Hedging;
import io.meshkit.client.internal.calls.NodeTransport.Route;
import io.meshkit.client.internal.calls.PermitQueue.Waiter;
import io.meshkit.options.VerbKind;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.ErrorDetail.Applied;
import io.meshkit.v1.ReadLevel;
import java.time.Duration;
import java.util.HashSet;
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
 * One call: attempts until an answer, a rejection or the deadline.
 *
 * <p>A round tries each node once without a pause; between rounds it backs off. {@link #mayRepeat} decides whether a
 * failed attempt is repeated. An attempt that is hedged stays in flight, but from then on only its success counts. So
 * one thread at a time continues the call, the one that has {@linkplain CallAttempt#takeOver taken over} from the last
 * attempt, and the fields need no lock.
 */
public final class CallTask<Q extends Message, R extends Message>
        implements RegionScout.Traveller, CallAttempt.Owner<R> {
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long HEDGE_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    /** The transport ends an attempt at the deadline and knows more about the cause, so it gets this long to do so. */
    private static final long DEADLINE_GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final CallContext context;
    private final MethodDescriptor<Q, R> method;
    private final MethodTraits traits;
    private final Q request;
    private final CallSettings settings;
    private final CallObserver observer;
    private final RegionRoute regionRoute;
    private final long startNanos;
    private final long deadlineNanos;
    private final boolean prefersLeader;
    private final CompletableFuture<Reply<R>> result = new CompletableFuture<>();
    private final Set<NodeChannel> tried = new HashSet<>();

    /** With the headers that each is sent with. */
    private final Map<CallAttempt<R>, Metadata> inFlight = new ConcurrentHashMap<>(4);

    private final AtomicBoolean finished = new AtomicBoolean();

    private final AtomicInteger attempts = new AtomicInteger();
    private int rounds;
    private int faults;
    /** The first region in which an attempt of this mutation may have been applied. */
    private @Nullable NodeRouter doubted;

    /** Of the last attempt that failed. */
    private @Nullable Failure lastFailure;

    private @Nullable ResponseInfo lastInfo;

    public CallTask(
            CallContext context,
            MethodDescriptor<Q, R> method,
            MethodTraits traits,
            Q request,
            CallSettings settings,
            CallObserver observer) {
        this.context = context;
        this.method = method;
        this.traits = traits;
        this.request = traits.withRequestId(request);
        this.settings = settings;
        this.observer = observer;
        this.regionRoute = new RegionRoute(context, traits.reach().narrowedBy(request), settings.node());
        this.startNanos = context.nanoTime();
        this.deadlineNanos = startNanos + settings.deadline().toNanos();
        this.prefersLeader = traits.prefersLeader(request);
    }

    /** Starts the first attempt. Cancelling the future cancels the attempts in flight. */
    public CompletableFuture<Reply<R>> start() {
        observeEnd();
        attempt();
        return result;
    }

    /** As {@link #start}, but a list or an ordinary mutation first waits for room in its {@link CallWindow}. */
    public CompletableFuture<Reply<R>> startInTurn() {
        CallWindow window = window();
        if (window == null) {
            return start();
        }
        observeEnd();
        CallWindow.Turn turn = window.join(startNanos, deadlineNanos);
        result.whenComplete((reply, failure) -> turn.end(context.nanoTime()));
        if (turn.started.isDone()) {
            attempt();
            return result;
        }
        turn.started.thenAccept(started -> {
            if (context.isClosed()) {
                giveUp(Failures.closedBeforeStart(), null);
            } else if (started && deadlineNanos - context.nanoTime() > 0) {
                attempt();
            } else {
                giveUp(Failures.notStarted(window.size), null);
            }
        });
        if (!context.later(turn::expire, deadlineNanos - context.nanoTime())) {
            turn.expire();
        }
        return result;
    }

    private @Nullable CallWindow window() {
        // Calls that are bound to a node which is down must not fill the window of all others.
        if (traits.hedging() == Hedging.IF_LATE || settings.node() != null) {
            return null;
        }
        if (traits.kind() == VerbKind.VERB_KIND_MUTATION) {
            return regionRoute.router().mutations();
        }
        ReadLevel level = traits.list() ? traits.level(request) : null;
        return level == null ? null : regionRoute.router().lists(level);
    }

    private void observeEnd() {
        context.scout().add(this);
        result.whenComplete((reply, failure) -> {
            context.scout().remove(this);
            if (result.isCancelled()) {
                observer.cancelled();
            }
            inFlight.keySet().forEach(CallAttempt::cancel);
        });
    }

    @Override
    public boolean look(long nowNanos) {
        boolean slow = regionRoute.follows() && nowNanos - startNanos >= SLOW_NANOS;

        if (slow && settings.retries() && regionRoute.needsReroute()) {
            // Another region is the primary now. An attempt that has no route yet fails by itself.
            inFlight.keySet().stream().filter(each -> each.negotiated() != null).forEach(CallAttempt::cancel);
        }
        return slow;
    }

    private void attempt() {
        if (result.isDone()) {
            return;
        }
        AttemptPermit permit = nextTurn();
        if (permit == null) {
            return;
        }
        attempts.incrementAndGet();
        CallAttempt<R> attempt = new CallAttempt<>(permit, this, context.nanoTime());
        try {
            inFlight.put(attempt, context.headers());
            if (!attempt.start()) {
                // A client that is closed runs no timers, but it gives every waiting attempt a route.
                context.later(() -> expireUnsent(attempt), deadlineNanos - context.nanoTime());
            }
        } catch (RuntimeException e) {
            attempt.cancel();
            broken(e);
        }
    }

    /** Setting up a transport can take seconds, and the deadline covers that as well. */
    private void expireUnsent(CallAttempt<R> attempt) {
        if (attempt.withdraw() && attempt.takeOver()) {
            giveUp(Failures.tooLate(attempt.node()), lastInfo);
        }
    }

    @Override
    public void routed(CallAttempt<R> attempt, Route route) {
        long remainingNanos = deadlineNanos - context.nanoTime();
        if (result.isDone() || remainingNanos <= 0) {
            attempt.cancel();
            if (attempt.takeOver()) {
                giveUp(Failures.tooLate(attempt.node()), info(attempt));
            }
            return;
        }
        long allowedNanos = settings.retries() && traits.repeatable()
                ? Math.min(
                        remainingNanos, context.retryPolicy().attemptTimeout().toNanos())
                : remainingNanos;
        Metadata headers = Objects.requireNonNull(inFlight.get(attempt));
        try {
            observer.attempt(attempt.node().endpoint(), route.kind(), headers);
            attempt.send(route, method, request, headers, allowedNanos);
        } catch (RuntimeException e) {
            attempt.cancel();
            broken(e);
        }
    }

    @Override
    public void check(CallAttempt<R> attempt, boolean unhealthy) {
        long now = context.nanoTime();
        if (now - deadlineNanos >= DEADLINE_GRACE_NANOS) {
            // The I/O threads may be stuck, and must not keep the caller waiting.
            if (attempt.takeOver()) {
                giveUp(Failures.unanswered(attempt.node()), info(attempt));
            }
        } else if (settings.retries() && regionRoute.node() == null && (unhealthy || isLate(attempt, now))) {
            hedge(attempt);
        }
    }

    private boolean isLate(CallAttempt<R> attempt, long now) {
        long delayNanos = Math.min(
                context.latency().limitNanos(HEDGE_MIN_NANOS),
                settings.deadline().toNanos() / 3);
        return traits.hedging() == Hedging.IF_LATE && now - attempt.startNanos() >= delayNanos;
    }

    /** Makes the next attempt now, if there is a healthy node at which the call is not in flight already. */
    private void hedge(CallAttempt<R> slow) {
        Set<NodeChannel> asked =
                inFlight.keySet().stream().map(CallAttempt::node).collect(Collectors.toSet());
        boolean overlaps = traits.hedging() != Hedging.NEVER;
        if (!regionRoute.router().hasServingBesides(asked) || !(overlaps || slow.withdraw()) || !slow.takeOver()) {
            return;
        }
        if (!overlaps) {
            inFlight.remove(slow);
        } else if (!traits.safe() && doubted == null) {
            doubted = regionRoute.router();
        }
        tried.clear();
        tried.addAll(asked);
        attempt();
    }

    /** Nothing that a registry says: for example, there is no token. */
    private void broken(RuntimeException e) {
        ErrorDetail detail = e instanceof RegistryException known
                ? known.detail()
                : RegistryException.detail(ErrorCode.INTERNAL, e.toString(), "").build();
        if (finish(new CallReport(method.getBareMethodName(), null, null, detail))) {
            result.completeExceptionally(e);
        }
    }

    /** Reports the end of the call. @return false if it has ended already */
    private boolean finish(CallReport report) {
        if (result.isDone() || finished.getAndSet(true)) {
            return false;
        }
        context.ended(report);
        observer.ended(report);
        return true;
    }

    /** Null if the attempt has no route yet. */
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

    /** The permission for the next attempt; null if the call waits for one, or is over. */
    private @Nullable AttemptPermit nextTurn() {
        while (true) {
            NodeRouter router = regionRoute.next();
            NodeChannel only = regionRoute.only();
            if (only == null && regionRoute.node() != null) {
                broken(unknownNode());
                return null;
            }
            AttemptPermit permit = only == null ? router.pickAnew(prefersLeader, tried) : only.enter();
            if (permit != null || waits(router, only)) {
                return permit;
            }
        }
    }

    /**
     * Waits for a node that may be tried: {@link #attempt} follows. Gives up at once if that cannot be before the
     * deadline, and at the deadline if it was not. False if one may be tried by now.
     */
    private boolean waits(NodeRouter router, @Nullable NodeChannel only) {
        long remainingNanos = deadlineNanos - context.nanoTime();
        if (remainingNanos <= router.nextOpen(only).heldNanos()) {
            giveUp(router.nextOpen(only));
            return true;
        }
        PermitQueue permits = context.permits();
        Runnable released = () -> {
            // The timer below may be late, and an attempt without time would only pass the permit on to the next call.
            if (deadlineNanos - context.nanoTime() > 0) {
                attempt();
            } else {
                giveUp(router.nextOpen(only));
            }
        };
        Waiter waiter =
                permits.await(router, only, released, () -> !router.isClosed(only) || regionRoute.needsReroute());
        if (waiter == null) {
            return false;
        }
        Runnable tooLate = () -> {
            if (permits.remove(waiter)) {
                giveUp(router.nextOpen(only));
            }
        };
        if (!context.later(tooLate, remainingNanos)) {
            tooLate.run();
        }
        return true;
    }

    /** Gives up because the node is away. */
    private void giveUp(NodeChannel away) {
        Failure failure = lastFailure;
        if (failure == null || failure.detail().hasPrimary()) {
            failure = away.away();
        }
        giveUp(failure == null ? Failures.tooLate(away) : failure, lastInfo);
    }

    private RegistryException unknownNode() {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "no endpoint is known for node " + settings.node(),
                "Known nodes: "
                        + String.join(
                                ", ",
                                regionRoute.router().nodes().stream()
                                        .map(NodeChannel::node)
                                        .toList()));
    }

    @Override
    public void succeeded(CallAttempt<R> attempt, R response) {
        inFlight.remove(attempt);
        attempt.takeOver();
        long tookNanos = context.nanoTime() - attempt.startNanos();
        // Some RPCs are slow by nature. While one waits, the probes measure the node.
        if (tookNanos < NodeHealth.CALL_INTERVAL_NANOS || traits.hedging() == Hedging.IF_LATE) {
            context.latency().add(tookNanos);
        }
        regionRoute.accepted(attempt.node(), false);
        context.observe(regionRoute.router(), attempt.node(), traits, response);
        ResponseInfo info = Objects.requireNonNull(info(attempt));
        if (finish(new CallReport(method.getBareMethodName(), info, response, null))) {
            result.complete(new Reply<>(response, info));
        }
    }

    @Override
    public void failed(CallAttempt<R> attempt, Failure failure) {
        inFlight.remove(attempt);
        if (!attempt.takeOver() || result.isDone()) {
            return;
        }
        NodeChannel node = attempt.node();
        if (!failure.fromNode() || failure.isAboutQuorum()) {
            regionRoute.router().notLeader(node);
        }
        regionRoute.router().learnLeader(failure.detail().getLeaderHint());
        ErrorDetail detail = failure.detail();
        boolean doubt = failure.connected() && detail.getApplied() == Applied.APPLIED_UNKNOWN && !traits.safe();
        ResponseInfo info = info(attempt);
        boolean onward = regionRoute.leadsOn(node, failure)
                && LeaseSplit.ofPrimary(LeaseSplit.ids(request), detail).isEmpty();
        if (!settings.retries() || !(onward || mayRepeat(failure) || regionRoute.mayTrustAnother(node, failure))) {
            giveUp(failure, info);
            return;
        }
        if (doubt && doubted == null) {
            doubted = regionRoute.router();
        }
        lastFailure = failure;
        lastInfo = info;
        tried.add(node);
        long pauseNanos = onward || regionRoute.needsReroute() ? regionRoute.pauseNanos() : pauseNanos(failure);
        if (deadlineNanos - context.nanoTime() <= pauseNanos) {
            giveUp(failure, info);
        } else if (pauseNanos == 0) {
            attempt();
        } else {
            context.afterPause(this::attempt, () -> giveUp(failure, info), pauseNanos);
        }
    }

    /**
     * Never a rejection. What certainly was not applied may be repeated when the code says that it can succeed later;
     * what may have been applied only by RPCs that tolerate it: safe ones, and mutations, by their request id. A
     * fault of one node (a bug, corrupt data) is worth one try on each other node.
     */
    private boolean mayRepeat(Failure failure) {
        ErrorCode code = failure.code();
        if (failure.detail().getApplied() != Applied.APPLIED_UNKNOWN) {
            return code.retryable();
        }
        if (!traits.repeatable()) {
            return false;
        }
        return code.retryable()
                || (regionRoute.node() == null
                        && ++faults < regionRoute.router().nodes().size());
    }

    /**
     * Zero while the round has nodes left, unless the node asked for patience and named nobody better; and when all are
     * away, because then the nodes' own pauses count.
     */
    private long pauseNanos(Failure failure) {
        ErrorDetail detail = failure.detail();
        String hint = detail.getLeaderHint();
        boolean elsewhere = !hint.isEmpty()
                && regionRoute.node() == null
                && regionRoute.router().find(hint) != null
                && !tried.contains(regionRoute.router().find(hint));
        if (elsewhere) {
            return 0;
        }
        if (detail.hasRetryDelay()) {
            return TimeUnit.SECONDS.toNanos(detail.getRetryDelay().getSeconds())
                    + detail.getRetryDelay().getNanos();
        }
        NodeRouter router = regionRoute.router();
        boolean roundOver = regionRoute.node() != null || router.isRoundOver(tried);
        boolean busy = ErrorCode.ofName(detail.getCode()) == ErrorCode.OVERLOADED;
        if (!roundOver && !busy) {
            return 0;
        }
        tried.clear();
        if (!failure.connected() && router.isClosed(regionRoute.only())) {
            return 0;
        }
        return Backoff.nanos(context.retryPolicy(), rounds++);
    }

    /**
     * Ends the call. A domain's rejection settles an earlier doubt, because the outcome is kept under the request id;
     * a refusal at a node's door, the word of another region, or no answer, does not.
     */
    private void giveUp(Failure failure, @Nullable ResponseInfo info) {
        ErrorDetail detail = regionRoute.explained(failure, Failures.withEarlierReason(failure, lastFailure));
        if (doubted != null && detail.getApplied() != Applied.APPLIED_UNKNOWN) {
            switch (failure.code()) {
                case UNAUTHENTICATED, FORBIDDEN, LIMIT_EXCEEDED, INVALID_REQUEST ->
                    detail = detail.toBuilder()
                            .setApplied(Applied.APPLIED_UNKNOWN)
                            .build();
                case OVERLOADED, NO_LEADER, NO_QUORUM ->
                    detail = RegistryException.detail(
                                    ErrorCode.DEADLINE_EXCEEDED,
                                    "no outcome after " + attempts.get() + " attempts; last error: "
                                            + detail.getMessage(),
                                    detail.getHint())
                            .build();
                default -> {
                    if (detail.hasPrimary() || !failure.fromNode() || doubted != regionRoute.router()) {
                        detail = detail.toBuilder()
                                .setApplied(Applied.APPLIED_UNKNOWN)
                                .build();
                    }
                }
            }
        } else if (traits.safe()) {
            detail = detail.toBuilder().setApplied(Applied.APPLIED_NO).build();
        }
        if (finish(new CallReport(method.getBareMethodName(), info, null, detail))) {
            result.completeExceptionally(new RegistryException(detail));
        }
    }
}
