package io.meshkit.server.security.admission;

import com.codahale.metrics.MetricRegistry;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits how many expensive calls, such as mutations or lists, run at a time. Each call joins the queue and gets a
 * {@link Turn}, its right to run. Waiting calls are served round-robin by client identity. A call that would wait too
 * long is rejected with OVERLOADED before any work is done for it; otherwise an overloaded node would finish every call
 * just after its caller has timed out. Thread-safe.
 */
public final class TurnQueue {
    static final String BACK_OFF_HINT = "Retry after the suggested delay, with fewer concurrent calls.";

    /** This many mutations may always run, so that a few stuck ones do not block the others. */
    static final int MUTATIONS_RUNNING_MIN = 64;

    /**
     * A call that has run for longer than this indicates overload. Further calls then start only while fewer than
     * {@code runningMin} are running.
     */
    static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * When and how a queue rejects calls.
     *
     * @param refusals counts the OVERLOADED errors
     * @param name the metric label of its rejections
     * @param waitMaxMs the longest wait; half of the call's remaining time is a further limit
     * @param retryMinMs the shortest retry delay that is suggested to a rejected caller
     * @param retryMaxMs the longest such delay
     */
    private record RejectionPolicy(Refusals refusals, String name, long waitMaxMs, long retryMinMs, long retryMaxMs) {
        RegistryException refusal(long retryMs) {
            return refusals.counted(
                    name,
                    overloaded(
                            "too many " + name + " are waiting on this node",
                            BACK_OFF_HINT,
                            withJitter(Math.clamp(retryMs, retryMinMs, retryMaxMs))));
        }
    }

    private final IntSupplier runningMin;
    private final IntSupplier runningMax;
    private final int identityRunningMax;
    private final @Nullable RejectionPolicy rejectionPolicy;
    private final LongSupplier nanoTime;

    private final FairQueue<Turn> waitingTurns = new FairQueue<>();
    private final WaitEstimate estimate = new WaitEstimate();

    /** The running calls, oldest first. */
    private final SequencedSet<Turn> runningTurns = new LinkedHashSet<>();

    private final Multiset<String> runningIdentities = HashMultiset.create();

    private TurnQueue(
            IntSupplier runningMin,
            IntSupplier runningMax,
            int identityRunningMax,
            @Nullable RejectionPolicy rejectionPolicy,
            LongSupplier nanoTime) {
        this.runningMin = runningMin;
        this.runningMax = runningMax;
        this.identityRunningMax = identityRunningMax;
        this.rejectionPolicy = rejectionPolicy;
        this.nanoTime = nanoTime;
    }

    /** Creates a queue that never rejects, for the steps of calls that have already begun. */
    public static TurnQueue withoutRefusals(int runningMax, int identityRunningMax) {
        return new TurnQueue(() -> runningMax, () -> runningMax, identityRunningMax, null, System::nanoTime);
    }

    /**
     * Creates the queue for mutations. They wait for at most 2.5 s, because even callers that send no deadline give up,
     * often after about 5 s.
     *
     * @param runningMax the concurrency limit, which should be enough to fill the Raft log entries in flight and the
     *     next one
     */
    public static TurnQueue ofMutations(IntSupplier runningMax, LongSupplier nanoTime, MetricRegistry metrics) {
        RejectionPolicy rejectionPolicy = new RejectionPolicy(new Refusals(metrics), "mutations", 2_500, 500, 2_500);
        TurnQueue queue =
                new TurnQueue(() -> MUTATIONS_RUNNING_MIN, runningMax, Integer.MAX_VALUE, rejectionPolicy, nanoTime);
        metrics.registerGauge("meshkit_admission_mutations_waiting", queue::waiting);
        return queue;
    }

    /** Creates a queue for lists, each of which can cost a thousand times as much as another call. */
    static TurnQueue ofLists(IntSupplier runningMax, LongSupplier nanoTime, MetricRegistry metrics) {
        RejectionPolicy rejectionPolicy =
                new RejectionPolicy(new Refusals(metrics), "lists", Long.MAX_VALUE, 100, 2_000);
        return new TurnQueue(runningMax, runningMax, Integer.MAX_VALUE, rejectionPolicy, nanoTime);
    }

    synchronized int waiting() {
        return waitingTurns.size();
    }

    /** Enqueues a call. The returned turn must be closed when the work ends or is cancelled. */
    public synchronized Turn join(String identity) {
        // Estimate the wait from the calls that would be served first, and from the duration of recent calls.
        int concurrency = Math.max(runningMin.getAsInt(), runningTurns.size());
        Turn turn = new Turn(identity, estimate.waitMs(waitingTurns.maxElementsAhead(identity), concurrency));
        waitingTurns.add(identity, turn);
        startNext();
        return turn;
    }

    private void startNext() {
        long now = nanoTime.getAsLong();
        while (hasRoom(now)) {
            Turn next = waitingTurns.removeNext(identity -> runningIdentities.count(identity) < identityRunningMax);
            if (next == null) {
                return;
            }
            // This is false if the call has already timed out in the queue.
            if (next.started.complete(null)) {
                next.startNanos = now;
                runningTurns.add(next);
                runningIdentities.add(next.identity);
            }
        }
    }

    private boolean hasRoom(long nowNanos) {
        return runningTurns.size() < runningMin.getAsInt()
                || (runningTurns.size() < runningMax.getAsInt()
                        && nowNanos - runningTurns.getFirst().startNanos < SLOW_NANOS);
    }

    /** One call's place in the queue. */
    public final class Turn implements AutoCloseable {
        private final String identity;
        private final long expectedWaitMs;
        private final CompletableFuture<Void> started = new CompletableFuture<>();
        private long startNanos;

        private Turn(String identity, long expectedWaitMs) {
            this.identity = identity;
            this.expectedWaitMs = expectedWaitMs;
        }

        public boolean isWaiting() {
            return !started.isDone();
        }

        /** Completes when the call may start, however long that takes. */
        public CompletableFuture<Void> whenStarted() {
            return started;
        }

        /**
         * Completes when the call may start, or fails with OVERLOADED after at most half of the remaining time. It fails
         * immediately if the queue is expected to take longer than that.
         */
        public CompletableFuture<Void> whenStarted(long remainingMs) {
            RejectionPolicy policy = rejectionPolicy;
            if (policy == null || !isWaiting()) {
                return started;
            }
            long waitMaxMs = Math.min(remainingMs / 2, policy.waitMaxMs());
            return expectedWaitMs > waitMaxMs
                    ? CompletableFuture.failedFuture(policy.refusal(expectedWaitMs))
                    : started.orTimeout(waitMaxMs, TimeUnit.MILLISECONDS)
                            .exceptionallyCompose(
                                    timeout -> CompletableFuture.failedFuture(policy.refusal(expectedWaitMs)));
        }

        @Override
        public void close() {
            synchronized (TurnQueue.this) {
                // Complete the future, so that a cancelled call is not counted as rejected when its time runs out.
                started.complete(null);
                waitingTurns.remove(identity, this);
                if (runningTurns.remove(this)) {
                    runningIdentities.remove(identity);
                    estimate.add(nanoTime.getAsLong() - startNanos);
                }
                startNext();
            }
        }
    }

    static RegistryException overloaded(String message, String hint, long retryMs) {
        return new RegistryException(RegistryException.detail(ErrorCode.OVERLOADED, message, hint)
                .setRetryDelay(RegistryException.millis(retryMs))
                .build());
    }

    /** Returns a random delay of up to twice the given one, so that callers do not retry together. */
    static long withJitter(long retryMs) {
        return retryMs + ThreadLocalRandom.current().nextLong(retryMs + 1);
    }
}
