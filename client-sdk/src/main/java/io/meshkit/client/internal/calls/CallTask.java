package io.meshkit.client.internal.calls;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.CallObserver;
import io.meshkit.client.CallReport;
import io.meshkit.client.CallSettings;
import io.meshkit.client.DowngradeEvent;
import io.meshkit.client.Negotiated;
import io.meshkit.client.Reply;
import io.meshkit.client.ResponseInfo;
import io.meshkit.client.internal.calls.Failures.Failure;
import io.meshkit.client.internal.calls.NodeTransport.Route;
import io.meshkit.client.internal.calls.PermitQueue.Waiter;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.ErrorDetail.Applied;
import io.omnirelay.transport.DowngradeHeader;
import io.omnirelay.transport.NegotiatedTransport;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * One call: attempts, one at a time, until an answer, a rejection or the deadline.
 *
 * <p>A round tries each node once without a pause; between rounds it backs off. What decides whether an attempt is
 * repeated is {@link #mayRepeat}. Attempts follow one another, so that the fields need no lock: gRPC's callbacks of
 * one attempt happen before the next one starts.
 */
public final class CallTask<Q extends Message, R extends Message> implements RegionScout.Traveller {
    private static final Metadata.Key<String> TRANSPORT =
            Metadata.Key.of(NegotiatedTransport.HEADER, Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> DOWNGRADE =
            Metadata.Key.of(DowngradeHeader.NAME, Metadata.ASCII_STRING_MARSHALLER);
    private static final String PROTOBUF = NegotiatedTransport.Encoding.PROTOBUF.label();
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final CallContext context;
    private final MethodDescriptor<Q, R> method;
    private final MethodTraits traits;
    private final Q request;
    private final CallSettings settings;
    private final CallObserver observer;
    private final Itinerary itinerary;
    private final long startNanos;
    private final long deadlineNanos;
    private final boolean prefersLeader;
    private final CompletableFuture<Reply<R>> result = new CompletableFuture<>();
    private final Set<NodeChannel> tried = new HashSet<>();

    private int attempts;
    private int rounds;
    private int faults;
    /** The first region in which an attempt of this mutation may have been applied. */
    private @Nullable NodeRouter doubted;

    /** Of the last attempt that failed. */
    private @Nullable Failure lastFailure;

    private @Nullable ResponseInfo lastInfo;

    private volatile @Nullable Attempt current;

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
        this.itinerary = new Itinerary(context, traits.reach().narrowedBy(request), settings.node());
        this.startNanos = context.nanoTime();
        this.deadlineNanos = startNanos + settings.deadline().toNanos();
        this.prefersLeader = traits.prefersLeader(request);
    }

    /** Starts the first attempt. Cancelling the future cancels the attempt under way. */
    public CompletableFuture<Reply<R>> start() {
        context.scout().add(this);
        result.whenComplete((reply, failure) -> {
            context.scout().remove(this);

            if (result.isCancelled()) {
                observer.cancelled();
                cancel("cancelled by the caller");
            }
        });
        attempt();
        return result;
    }

    @Override
    public boolean look(long nowNanos) {
        boolean slow = itinerary.follows() && nowNanos - startNanos >= SLOW_NANOS;

        if (slow && settings.retries() && itinerary.isAstray()) {
            cancel("another region is the primary now");
        }
        return slow;
    }

    private void cancel(String why) {
        Attempt attempt = current;
        ClientCall<Q, R> call = attempt == null ? null : attempt.call;
        if (call != null) {
            call.cancel(why, null);
        }
    }

    private void attempt() {
        if (result.isDone()) {
            return;
        }
        AttemptPermit permit = nextTurn();
        if (permit == null) {
            return;
        }
        attempts++;
        try {
            sendWhenRouted(permit, context.headers());
        } catch (RuntimeException e) {
            permit.end();
            broken(e);
        }
    }

    /** Setting up a transport can take seconds, and the deadline covers that as well. */
    private void sendWhenRouted(AttemptPermit permit, Metadata headers) {
        AtomicBoolean waiting = new AtomicBoolean(true);
        permit.choose(route -> {
            if (waiting.getAndSet(false)) {
                send(permit, route, headers);
            }
        });
        if (!waiting.get()) {
            return;
        }
        Runnable tooLate = () -> {
            if (waiting.getAndSet(false)) {
                permit.end();
                if (!result.isDone()) {
                    giveUp(Failures.tooLate(permit.node()), lastInfo);
                }
            }
        };
        // A client that is closed runs no timers, but it gives every waiting attempt a route.
        context.later(tooLate, deadlineNanos - context.nanoTime());
    }

    /** Sends the attempt; from here on it may have been applied. */
    private void send(AttemptPermit permit, Route route, Metadata headers) {
        if (result.isDone()) {
            permit.end();
            return;
        }
        long remainingNanos = deadlineNanos - context.nanoTime();
        if (remainingNanos <= 0) {
            permit.end();
            giveUp(Failures.tooLate(permit.node()), info(permit.node(), route, PROTOBUF));
            return;
        }
        long allowedNanos = settings.retries() && traits.repeatable()
                ? Math.min(
                        remainingNanos, context.retryPolicy().attemptTimeout().toNanos())
                : remainingNanos;
        DowngradeEvent downgrade = route.downgrade();
        if (downgrade != null) {
            headers.put(DOWNGRADE, downgrade.reason().label());
        }
        observer.attempt(permit.node().endpoint(), route.kind(), headers);
        try {
            ClientCall<Q, R> call = route.channel()
                    .newCall(method, CallOptions.DEFAULT.withDeadlineAfter(allowedNanos, TimeUnit.NANOSECONDS));

            Attempt attempt = new Attempt(permit, route);
            current = attempt;
            call.start(attempt, headers);
            call.request(2);
            call.sendMessage(request);
            call.halfClose();
            // Only now: a call that another thread has cancelled cannot be sent.
            attempt.call = call;
            if (result.isCancelled()) {
                cancel("cancelled by the caller");
            }
        } catch (RuntimeException e) {
            permit.end();
            broken(e);
        }
    }

    /** Nothing that a registry says: for example, there is no token. */
    private void broken(RuntimeException e) {
        ErrorDetail detail = e instanceof RegistryException known
                ? known.detail()
                : RegistryException.detail(ErrorCode.INTERNAL, e.toString(), "").build();
        ended(new CallReport(method.getBareMethodName(), null, null, detail));
        result.completeExceptionally(e);
    }

    private void ended(CallReport report) {
        context.ended(report);
        observer.ended(report);
    }

    private ResponseInfo info(NodeChannel node, Route route, String encoding) {
        return new ResponseInfo(
                node.node(),
                new Negotiated(route.kind(), encoding, route.downgrade()),
                attempts,
                traits.requestId(request),
                Duration.ofNanos(context.nanoTime() - startNanos));
    }

    /** The permission for the next attempt; null if the call waits for one, or is over. */
    private @Nullable AttemptPermit nextTurn() {
        while (true) {
            NodeRouter router = itinerary.next();
            NodeChannel only = itinerary.only();
            if (only == null && itinerary.node() != null) {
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
        Waiter waiter =
                permits.await(router, only, this::attempt, () -> !router.isClosed(only) || itinerary.isAstray());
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
                                itinerary.router().nodes().stream()
                                        .map(NodeChannel::node)
                                        .toList()));
    }

    private void succeeded(AttemptPermit permit, Route route, String encoding, R response) {
        NodeChannel node = permit.node();
        permit.answered(route);
        itinerary.accepted(node, false);
        context.observe(itinerary.router(), node, traits, response);
        ResponseInfo info = info(node, route, encoding);
        ended(new CallReport(method.getBareMethodName(), info, response, null));
        result.complete(new Reply<>(response, info));
    }

    private void failed(AttemptPermit permit, Route route, String encoding, Failure failure) {
        NodeChannel node = permit.node();
        learn(permit, route, failure);
        ErrorDetail detail = failure.detail();
        boolean doubt = failure.connected() && detail.getApplied() == Applied.APPLIED_UNKNOWN && !traits.safe();
        ResponseInfo info = info(node, route, encoding);
        boolean onward = itinerary.leadsOn(node, failure)
                && LeaseSplit.ofPrimary(LeaseSplit.ids(request), detail).isEmpty();
        if (!settings.retries() || !(onward || mayRepeat(failure) || itinerary.mayTrustAnother(node, failure))) {
            giveUp(failure, info);
            return;
        }
        if (doubt && doubted == null) {
            doubted = itinerary.router();
        }
        lastFailure = failure;
        lastInfo = info;
        tried.add(node);
        long pauseNanos = onward || itinerary.isAstray() ? itinerary.pauseNanos() : pauseNanos(failure);
        if (deadlineNanos - context.nanoTime() <= pauseNanos) {
            giveUp(failure, info);
        } else if (pauseNanos == 0) {
            attempt();
        } else if (!context.later(this::attempt, pauseNanos)) {
            giveUp(failure, info);
        }
    }

    private void learn(AttemptPermit permit, Route route, Failure failure) {
        NodeChannel node = permit.node();
        if (failure.fromNode()) {
            permit.answered(route);
        } else {
            permit.failed(route, failure);
            itinerary.router().notLeader(node);
        }
        switch (failure.code()) {
            case NO_LEADER, NO_QUORUM, LEADERSHIP_LOST -> itinerary.router().notLeader(node);
            default -> {}
        }
        itinerary.router().learnLeader(failure.detail().getLeaderHint());
    }

    /**
     * Never a rejection. What certainly was not applied may be repeated when the code says that it can succeed later;
     * what may have been applied only by verbs that tolerate it: safe ones, and mutations, by their request id. A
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
                || (itinerary.node() == null
                        && ++faults < itinerary.router().nodes().size());
    }

    /**
     * Zero while the round has nodes left, unless the node asked for patience and named nobody better; and when all are
     * away, because then the nodes' own pauses count.
     */
    private long pauseNanos(Failure failure) {
        ErrorDetail detail = failure.detail();
        String hint = detail.getLeaderHint();
        boolean elsewhere = !hint.isEmpty()
                && itinerary.node() == null
                && itinerary.router().find(hint) != null
                && !tried.contains(itinerary.router().find(hint));
        if (elsewhere) {
            return 0;
        }
        if (detail.hasRetryDelay()) {
            return TimeUnit.SECONDS.toNanos(detail.getRetryDelay().getSeconds())
                    + detail.getRetryDelay().getNanos();
        }
        NodeRouter router = itinerary.router();
        boolean roundOver = itinerary.node() != null || router.isRoundOver(tried);
        boolean busy = ErrorCode.ofName(detail.getCode()) == ErrorCode.OVERLOADED;
        if (!roundOver && !busy) {
            return 0;
        }
        tried.clear();
        if (!failure.connected() && router.isClosed(itinerary.only())) {
            return 0;
        }
        return Backoff.nanos(context.retryPolicy(), rounds++);
    }

    /**
     * Ends the call. A domain's rejection settles an earlier doubt, because the outcome is kept under the request id;
     * a refusal at a node's door, the word of another region, or no answer, does not.
     */
    private void giveUp(Failure failure, @Nullable ResponseInfo info) {
        ErrorDetail detail = itinerary.explained(failure, withEarlierReason(failure));
        if (doubted != null && detail.getApplied() != Applied.APPLIED_UNKNOWN) {
            switch (failure.code()) {
                case UNAUTHENTICATED, FORBIDDEN, LIMIT_EXCEEDED, INVALID_REQUEST ->
                    detail = detail.toBuilder()
                            .setApplied(Applied.APPLIED_UNKNOWN)
                            .build();
                case OVERLOADED, NO_LEADER, NO_QUORUM ->
                    detail = RegistryException.detail(
                                    ErrorCode.DEADLINE_EXCEEDED,
                                    "no outcome after " + attempts + " attempts; the last: " + detail.getMessage(),
                                    detail.getHint())
                            .build();
                default -> {
                    if (detail.hasPrimary() || !failure.fromNode() || doubted != itinerary.router()) {
                        detail = detail.toBuilder()
                                .setApplied(Applied.APPLIED_UNKNOWN)
                                .build();
                    }
                }
            }
        } else if (traits.safe()) {
            detail = detail.toBuilder().setApplied(Applied.APPLIED_NO).build();
        }
        ended(new CallReport(method.getBareMethodName(), info, null, detail));
        result.completeExceptionally(new RegistryException(detail));
    }

    /** An attempt that the deadline cut off says nothing; what the registry answered to the one before does. */
    private ErrorDetail withEarlierReason(Failure failure) {
        ErrorDetail detail = failure.detail();
        Failure earlier = lastFailure;
        if (failure.code() != ErrorCode.DEADLINE_EXCEEDED
                || earlier == null
                || earlier == failure
                || !earlier.fromNode()) {
            return detail;
        }
        return detail.toBuilder()
                .setMessage("no answer in time; the one before was: "
                        + earlier.detail().getMessage())
                .setHint(earlier.detail().getHint())
                .build();
    }

    /** Listens to one attempt. */
    private final class Attempt extends ClientCall.Listener<R> {
        private final AttemptPermit permit;
        private final Route route;
        private String encoding = PROTOBUF;
        private @Nullable R response;
        private volatile @Nullable ClientCall<Q, R> call;

        Attempt(AttemptPermit permit, Route route) {
            this.permit = permit;
            this.route = route;
        }

        /** The first time, there is a stream on a connection. */
        @Override
        public void onReady() {
            permit.connected();
        }

        @Override
        public void onHeaders(Metadata headers) {
            String named = headers.get(TRANSPORT);
            if (named != null) {
                encoding = named.substring(named.indexOf(';') + 1);
            }
        }

        @Override
        public void onMessage(R message) {
            response = message;
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            try {
                ended(status, trailers);
            } finally {
                permit.end();
            }
        }

        private void ended(Status status, Metadata trailers) {
            R answer = response;
            if (status.isOk() && answer != null) {
                succeeded(permit, route, encoding, answer);
            } else if (status.isOk()) {
                failed(
                        permit,
                        route,
                        encoding,
                        Failures.of(Status.INTERNAL.withDescription("no message in the answer"), null, permit.node()));
            } else if (!result.isDone()) {
                failed(permit, route, encoding, Failures.of(status, trailers, permit.node()));
            }
        }
    }
}
