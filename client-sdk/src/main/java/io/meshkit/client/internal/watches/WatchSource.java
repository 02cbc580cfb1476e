package io.meshkit.client.internal.watches;

import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.api.internal.Quantities;
import io.meshkit.client.CallReport;
import io.meshkit.client.ResyncReason;
import io.meshkit.client.RetryPolicy;
import io.meshkit.client.WatchSettings;
import io.meshkit.client.WatchSignal;
import io.meshkit.client.internal.calls.AttemptPermit;
import io.meshkit.client.internal.calls.CallContext;
import io.meshkit.client.internal.calls.Failures.Failure;
import io.meshkit.client.internal.calls.NodeChannel;
import io.meshkit.client.internal.calls.NodeRouter;
import io.meshkit.client.internal.calls.PermitQueue.Waiter;
import io.meshkit.client.internal.calls.RegionDiscovery;
import io.meshkit.client.internal.calls.RegionRoute;
import io.meshkit.client.internal.supervision.Backoff;
import io.meshkit.client.internal.supervision.Problems;
import io.meshkit.client.internal.supervision.Supervision;
import io.meshkit.client.internal.threads.ClientThreads;
import io.meshkit.client.internal.watches.WatchStream.Arrival;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.WatchOptions;
import io.meshkit.v1.WatchResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Turns successive streams into the events of one watch: it opens a stream to a node, and reconnects and resumes when
 * the stream breaks. It never blocks. When it has to wait, it arranges for the watch to be woken.
 *
 * <p>Each attempt needs a permit, which a node grants unless the client is backing off from it. A round tries each node
 * once without a delay, and the watch backs off between rounds. A stream that stays open for a while resets the
 * backoff. If a node refuses the request or credential when the stream opens, an application's watch ends, and one that
 * serves another task tries again. An error on an established stream only causes a reconnect, because the credential
 * may have been renewed since.
 *
 * <p>Used only during the watch's turns, except where noted.
 */
final class WatchSource implements RegionDiscovery.ActiveCall {
    /** Every refusal is audited, so the delay after one grows to this multiple of the policy's maximum. */
    private static final int REFUSAL_BACKOFF_FACTOR = 10;

    private static final String POSITION_UNKNOWN =
            "the client has moved to another region, where the watch cannot resume from its last revision";

    private final Watches watches;
    private final CallContext context;
    private final WatchSpec spec;
    private final WatchSettings settings;
    private final WatchOptions options;
    private final Supervision supervision;
    private final Runnable wake;
    private final @Nullable Consumer<RegistryException> onRefused;
    private final WatchResumeState resumeState;
    private final RegionRoute regionRoute;
    private final Queue<WatchSignal> signals = new ArrayDeque<>();
    private final Set<NodeChannel> triedNodes = new HashSet<>();
    private final WatchTimer timer;
    private final AtomicLong bytesReceived = new AtomicLong();

    /** The region to which the revisions and tokens of the resume state belong. */
    private NodeRouter region;

    private volatile @Nullable WatchStream stream;
    private volatile @Nullable Waiter permitWaiter;
    private volatile boolean backingOff;
    private @Nullable CompletableFuture<Metadata> headers;
    private long backoffEndNanos;
    private boolean awaitingMessage;
    private long silenceEndNanos;
    private volatile long lastBytesNanos;
    private long openedAtNanos;
    private int rounds;
    private int attempts;
    private boolean everOpened;
    private boolean ended;
    private @Nullable RegistryException endFailure;

    /**
     * Creates a source that has not connected yet.
     *
     * @param onRefused receives each refusal, or is null if a refusal ends the watch
     */
    WatchSource(
            Watches watches,
            WatchSpec spec,
            Supervision supervision,
            Runnable wake,
            @Nullable Consumer<RegistryException> onRefused) {
        this.watches = watches;
        this.context = watches.context();
        this.spec = spec;
        this.settings = spec.settings();
        this.options = spec.options();
        this.supervision = supervision;
        this.wake = wake;
        this.onRefused = onRefused;
        this.resumeState = new WatchResumeState(options, spec.isLinearizable());
        this.regionRoute = new RegionRoute(context, spec.regionTarget(), settings.node());
        this.region = regionRoute.router();
        this.timer = new WatchTimer(context, wake);
    }

    /** Returns the next event without removing it, or null if there is none yet or the watch has ended. */
    @Nullable
    WatchSignal peek() {
        boolean hasAdvanced = true;
        while (signals.isEmpty() && !ended && hasAdvanced) {
            WatchStream current = stream;
            hasAdvanced = current == null ? connect() : receive(current);
        }
        return signals.peek();
    }

    void remove() {
        signals.remove();
    }

    boolean hasEnded() {
        return ended;
    }

    /** Returns the error that has ended the watch, or null if it has completed. */
    @Nullable
    RegistryException failure() {
        return endFailure;
    }

    long revision() {
        return resumeState.revision();
    }

    String token() {
        return resumeState.token();
    }

    /** Thread-safe. */
    long bytesReceived() {
        return bytesReceived.get();
    }

    private void onBytes(long bytes) {
        lastBytesNanos = context.nanoTime();
        bytesReceived.addAndGet(bytes);
    }

    private void end(@Nullable RegistryException failure) {
        ended = true;
        endFailure = failure;
    }

    /** Takes the next step towards a stream. Returns false if it has to wait. */
    private boolean connect() {
        if ((backingOff && !timer.hasPassed(backoffEndNanos)) || permitWaiter != null) {
            return false;
        }
        backingOff = false;
        NodeRouter router = regionRoute.selectRouter();
        NodeChannel pinned = regionRoute.pinnedChannel();
        if (pinned == null && regionRoute.pinnedNodeId() != null) {
            end(RegistryException.invalid(
                    "no endpoint is known for node " + settings.node(),
                    "Specify the node id of one of the client's endpoints."));
            return true;
        }
        if (router.isBackingOff(pinned)) {
            return awaitPermit(router, pinned);
        }
        // Watches that are pinned to a frozen node would hold up all others, so they are not counted.
        if (pinned == null && !watches.opening().tryEnter(wake)) {
            return false;
        }
        CompletableFuture<Metadata> fetch = headers == null ? fetchHeaders() : headers;
        if (!fetch.isDone()) {
            return false;
        }
        headers = null;
        if (fetch.isCompletedExceptionally()) {
            onMissingCredential(
                    fetch.handle((value, failure) -> Problems.of(failure)).join());
            return true;
        }
        AttemptPermit permit = pinned == null ? router.pickOrStartRound(false, triedNodes) : pinned.tryAcquire();
        if (permit == null) {
            return awaitPermit(router, pinned);
        }
        open(permit, fetch.join());
        return true;
    }

    private CompletableFuture<Metadata> fetchHeaders() {
        CompletableFuture<Metadata> fetch = context.headers();
        headers = fetch;
        var unused = fetch.whenComplete((value, failure) -> wake.run());
        return fetch;
    }

    /** Queues the watch until a node's backoff ends. Returns true if that has already happened. */
    private boolean awaitPermit(NodeRouter router, @Nullable NodeChannel pinned) {
        watches.opening().leave(wake);
        headers = null;
        Failure cause = router.unreachableCause(pinned);
        if (cause != null) {
            supervision.failedBriefly(new RegistryException(cause.detail()));
        }
        Runnable onRelease = () -> {
            synchronized (this) {
                permitWaiter = null;
            }
            wake.run();
        };
        synchronized (this) {
            permitWaiter = context.permits()
                    .enqueue(
                            router,
                            pinned,
                            onRelease,
                            () -> !router.isBackingOff(pinned) || regionRoute.needsReroute());
            return permitWaiter == null;
        }
    }

    private void onMissingCredential(RegistryException cause) {
        watches.opening().leave(wake);
        boolean isTemporary = cause.code().retryable();
        String hint = cause.detail().getHint();
        Failure failure = WatchStream.localFailure(
                isTemporary ? cause.code() : ErrorCode.UNAUTHENTICATED,
                "failed to get the bearer token: " + cause.detail().getMessage(),
                (isTemporary || cause.code() == ErrorCode.UNAUTHENTICATED) && !hint.isEmpty()
                        ? hint
                        : "Check the client's token file or token supplier.");
        context.notifyCallEnded(new CallReport(spec.methodName(), null, null, failure.detail()));
        RegistryException problem = new RegistryException(failure.detail());
        if (isTemporary && !supervision.isClosed()) {
            supervision.failedBriefly(problem);
            backOff(Backoff.nanos(context.retryPolicy(), rounds++));
            signals.add(new WatchSignal.Disconnected(problem));
        } else {
            onRefusal(problem);
        }
    }

    private void open(AttemptPermit permit, Metadata requestHeaders) {
        handleRegionChange();
        if (ended) {
            permit.end();
            return;
        }
        attempts++;
        Message request = spec.requestWith(
                resumeState.begin().toBuilder().setBatched(true).build());
        WatchStream opening = new WatchStream(
                permit, ClientThreads.WATCHES, wake, this::onBytes, this::leaveUnhealthyNode, this::hasAlternative);
        stream = opening;
        awaitingMessage = false;
        opening.start(spec.method(), request, requestHeaders);
    }

    /**
     * Restarts the watch if the client has moved to another region, whose revisions differ. Ends it if the settings
     * forbid starting again from the initial state (a resync).
     */
    private void handleRegionChange() {
        boolean moved = region != regionRoute.router();
        region = regionRoute.router();
        boolean hasPosition = everOpened
                || options.getFromRevision() > 0
                || !options.getResumeToken().isEmpty();
        if (!moved || !hasPosition) {
            return;
        }
        if (settings.resync()) {
            restart(ResyncReason.POSITION_UNKNOWN, POSITION_UNKNOWN);
            // The listener may block before the stream is read, and must not hold up the other watches.
            watches.opening().leave(wake);
        } else {
            end(RegistryException.of(
                    ErrorCode.COMPACTED, POSITION_UNKNOWN, "Start a new watch from the initial state."));
        }
    }

    /** Interrupts the stream if the client has moved to another region. Thread-safe. */
    @Override
    public boolean checkRegion(long nowNanos) {
        WatchStream current = stream;
        if (current != null && regionRoute.needsReroute()) {
            current.interrupt(
                    WatchStream.localFailure(ErrorCode.NO_QUORUM, "the client has moved to another region", ""));
        }
        return false;
    }

    /** Leaves an unhealthy node only if another is confirmed healthy, because the client itself may be slow. */
    private void leaveUnhealthyNode(WatchStream current) {
        NodeChannel node = current.node();
        if (regionRoute.pinnedNodeId() == null && regionRoute.router().hasConfirmedNodeExcept(node)) {
            current.interrupt(WatchStream.localFailure(
                    ErrorCode.NO_QUORUM, "node " + node.endpoint() + " is unreachable or unhealthy", ""));
        }
    }

    private boolean hasAlternative(NodeChannel node) {
        return regionRoute.pinnedNodeId() == null && regionRoute.router().hasResponsiveNodeExcept(node);
    }

    /** Handles the stream's next message or its end. Returns false if it has to wait. */
    private boolean receive(WatchStream current) {
        Arrival arrival = current.poll(resumeState.isSynced());
        if (arrival == null) {
            return checkSilence(current);
        }
        awaitingMessage = false;
        WatchResponse message = arrival.message();
        if (message == null) {
            onStreamEnd(current, arrival.failure());
            return true;
        }
        boolean wasOpened = resumeState.isOpened();
        WatchResumeState.Verdict verdict = resumeState.accept(message);
        if (verdict == WatchResumeState.Verdict.BROKEN) {
            onStreamEnd(
                    current,
                    WatchStream.localFailure(
                            ErrorCode.INTERNAL,
                            "node " + current.node().endpoint() + " violated the watch protocol: "
                                    + resumeState.fault(),
                            "Check the node's log."));
            return true;
        }
        if (!wasOpened) {
            onOpened(current, message);
        } else if (!message.hasState()) {
            // Only now does the watch work: a stream may break in every initial state.
            supervision.succeeded();
        }
        if (verdict == WatchResumeState.Verdict.DELIVER) {
            signals.add(new WatchSignal.Received(message));
        }
        if (context.nanoTime() - openedAtNanos
                > context.retryPolicy().maxBackoff().toNanos()) {
            triedNodes.clear();
            rounds = 0;
        }
        return true;
    }

    /** Ends a stream that has been silent for too long. The time that the listener takes does not count. */
    private boolean checkSilence(WatchStream current) {
        Duration allowed = resumeState.isOpened()
                ? settings.silence()
                : context.retryPolicy().attemptTimeout();
        if (!awaitingMessage) {
            awaitingMessage = true;
            silenceEndNanos = context.nanoTime() + allowed.toNanos();
        }
        // A large message can take longer than that to arrive.
        if (bytesReceived.get() > 0 && lastBytesNanos + allowed.toNanos() - silenceEndNanos > 0) {
            silenceEndNanos = lastBytesNanos + allowed.toNanos();
        }
        if (!timer.hasPassed(silenceEndNanos)) {
            return false;
        }
        onStreamEnd(
                current,
                WatchStream.localFailure(
                        ErrorCode.NO_QUORUM,
                        "node " + current.node().endpoint() + " sent no message on the watch stream for "
                                + Quantities.format(allowed),
                        ""));
        return true;
    }

    private void onOpened(WatchStream current, WatchResponse message) {
        watches.opening().leave(wake);
        openedAtNanos = context.nanoTime();
        current.recordResponse();
        regionRoute.recordAccepted(current.node(), !options.getUntilSynced());
        context.recordAuthenticated();
        context.notifyCallEnded(new CallReport(spec.methodName(), current.info(attempts), message.getOpened(), null));
        context.observer().watchConnected(spec.methodName(), everOpened);
        attempts = 0;
        everOpened = true;
        signals.add(new WatchSignal.Connected(current.node().node()));
    }

    /**
     * Ends the watch, or prepares the next attempt.
     *
     * @param streamFailure null if the node has ended the stream without an error
     */
    private void onStreamEnd(WatchStream current, @Nullable Failure streamFailure) {
        stream = null;
        watches.opening().leave(wake);
        if (supervision.isClosed() || (streamFailure == null && options.getUntilSynced() && resumeState.isSynced())) {
            current.cancel();
            end(null);
            return;
        }
        NodeChannel node = current.node();
        Failure failure = streamFailure != null
                ? streamFailure
                : WatchStream.localFailure(
                        ErrorCode.NO_QUORUM,
                        "node " + node.endpoint() + " ended the stream: it may be shutting down",
                        "");
        if (!regionRoute.needsReroute()) {
            current.recordFailure(failure);
        }
        current.cancel();
        boolean redirected = regionRoute.needsReroute() || regionRoute.recordFailureAndCheckRedirect(node, failure);
        ErrorDetail detail = redirected ? failure.detail() : regionRoute.withRegionContext(failure, failure.detail());
        context.notifyCallEnded(new CallReport(spec.methodName(), current.info(attempts), null, detail));
        RegistryException cause = new RegistryException(detail);
        ResyncReason reason = resumeState.resyncReason(failure, settings.resync());
        if (reason == null && !redirected && isRefusal(node, failure)) {
            if (onRefused == null || (failure.code() == ErrorCode.INVALID_REQUEST && !everOpened)) {
                end(cause);
            } else {
                onRefusal(cause);
            }
            return;
        }
        // A stream also ends when its token expires. Only the next attempt shows whether the access is refused.
        supervision.failedBriefly(
                failure.code() == ErrorCode.FORBIDDEN || failure.code() == ErrorCode.UNAUTHENTICATED
                        ? RegistryException.of(ErrorCode.NO_QUORUM, detail.getMessage(), detail.getHint(), cause)
                        : cause);
        signals.add(new WatchSignal.Disconnected(cause));
        if (reason != null) {
            restart(reason, detail.getMessage());
        }
        triedNodes.add(node);
        if (!regionRoute.needsReroute()) {
            backOff(backoffNanos(failure));
        }
    }

    private void onRefusal(RegistryException cause) {
        if (onRefused == null && !everOpened) {
            end(cause);
            return;
        }
        supervision.failed(cause);
        RetryPolicy policy = context.retryPolicy();
        Duration delayMax = policy.maxBackoff().multipliedBy(REFUSAL_BACKOFF_FACTOR);
        backOff(Backoff.nanos(new RetryPolicy(policy.initialBackoff(), delayMax, policy.attemptTimeout()), rounds++));
        signals.add(new WatchSignal.Disconnected(cause));
        if (onRefused != null) {
            onRefused.accept(cause);
        }
    }

    private void restart(ResyncReason reason, String cause) {
        resumeState.restart(reason == ResyncReason.POSITION_UNKNOWN);
        signals.add(new WatchSignal.Resync(reason, cause));
    }

    private boolean isRefusal(NodeChannel node, Failure failure) {
        if (regionRoute.shouldRetryAfterTlsFailure(node, failure)) {
            return false;
        }
        return switch (failure.code()) {
            case COMPACTED -> failure.fromNode() && !settings.resync();
            case INVALID_REQUEST, UNAUTHENTICATED, FORBIDDEN, NOT_FOUND, LIMIT_EXCEEDED -> !resumeState.isOpened();
            default -> false;
        };
    }

    /**
     * Returns the delay before the next attempt, which is zero unless the round is over or an overloaded node asked for
     * one. The round's backoff is skipped if all nodes are unreachable, because each node's own backoff then applies.
     */
    private long backoffNanos(Failure failure) {
        ErrorDetail detail = failure.detail();
        NodeRouter router = regionRoute.router();
        boolean roundOver = settings.node() != null || router.isRoundOver(triedNodes);
        long nanos = 0;
        if (roundOver) {
            triedNodes.clear();
            boolean unreachable = !failure.mayHaveBeenSent() && router.isBackingOff(regionRoute.pinnedChannel());
            nanos = unreachable ? 0 : Backoff.nanos(context.retryPolicy(), rounds++);
        }
        if (detail.hasRetryDelay() && (roundOver || detail.getCode().equals(ErrorCode.OVERLOADED.name()))) {
            nanos = Math.max(
                    nanos,
                    TimeUnit.SECONDS.toNanos(detail.getRetryDelay().getSeconds())
                            + detail.getRetryDelay().getNanos());
        }
        return nanos;
    }

    private void backOff(long nanos) {
        backoffEndNanos = context.nanoTime() + nanos;
        backingOff = true;
    }

    /** Makes the next attempt start at once. Thread-safe. */
    void endBackoff() {
        backingOff = false;
        wake.run();
    }

    /** Cancels the current stream, if any. Thread-safe. */
    void cancelStream() {
        WatchStream current = stream;
        if (current != null) {
            current.cancel();
        }
    }

    /** Gives up the stream and the places in queues. */
    void close() {
        cancelStream();
        stream = null;
        watches.opening().leave(wake);
        Waiter waiter = permitWaiter;
        if (waiter != null) {
            context.permits().remove(waiter);
        }
    }
}
