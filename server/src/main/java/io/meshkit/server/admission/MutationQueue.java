package io.meshkit.server.admission;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.meshkit.api.RegistryException;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Starts only as many mutations as the quorum answers quickly. The others wait, identities take turns, and a mutation
 * that would wait too long is refused before any work is done for it. Without this queue, an overloaded quorum applies
 * every mutation just after its caller has given up. Thread: any number.
 */
public final class MutationQueue {
    /** So many may always run, so that a few stuck mutations do not hold up the others. */
    static final int RUNNING_MIN = 64;

    /** While a mutation has been running for longer, the quorum counts as overloaded. */
    static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Callers that send no deadline also give up, often after about 5 s. */
    private static final long WAIT_MAX_MS = 2_500;

    private static final long RETRY_MS = 500;

    private final int runningMax;
    private final LongSupplier nanoTime;
    private final Refusals refusals;
    private final FairQueue<Turn> waiting = new FairQueue<>();
    private final WaitEstimate estimate = new WaitEstimate();
    /** The oldest comes first. */
    private final SequencedSet<Turn> running = new LinkedHashSet<>();

    /** @param runningMax enough to fill the log entries in flight and the next one */
    public MutationQueue(int runningMax, LongSupplier nanoTime, MetricRegistry metrics) {
        this.runningMax = runningMax;
        this.nanoTime = nanoTime;
        this.refusals = new Refusals(metrics);
        metrics.register("meshkit_admission_mutations_waiting", (Gauge<Integer>) this::waiting);
    }

    private synchronized int waiting() {
        return waiting.size();
    }

    /** The turn must be closed when the mutation has ended, or when its caller has gone. */
    public synchronized Turn join(String identity) {
        Turn turn = new Turn(identity, estimate.waitMs(waiting.ahead(identity), Math.max(RUNNING_MIN, running.size())));
        waiting.add(identity, turn);
        startNext();
        return turn;
    }

    private void startNext() {
        long now = nanoTime.getAsLong();
        while (!waiting.isEmpty() && hasRoom(now)) {
            Turn next = waiting.removeNext();
            if (next.started.complete(null)) {
                next.sinceNanos = now;
                running.add(next);
            }
        }
    }

    private boolean hasRoom(long nowNanos) {
        return running.size() < RUNNING_MIN
                || (running.size() < runningMax && nowNanos - running.getFirst().sinceNanos < SLOW_NANOS);
    }

    /** One mutation's place in the queue. */
    public final class Turn implements AutoCloseable {
        private final String identity;
        private final long expectedWaitMs;
        private final CompletableFuture<Void> started = new CompletableFuture<>();
        private long sinceNanos;

        private Turn(String identity, long expectedWaitMs) {
            this.identity = identity;
            this.expectedWaitMs = expectedWaitMs;
        }

        public boolean isWaiting() {
            return !started.isDone();
        }

        /**
         * Completes when the mutation may start, or fails with OVERLOADED after at most half of the remaining time. It
         * fails immediately if the queue is expected to take longer than that.
         */
        public CompletableFuture<Void> started(long remainingMs) {
            long waitMaxMs = Math.min(remainingMs / 2, WAIT_MAX_MS);
            return isWaiting() && expectedWaitMs > waitMaxMs
                    ? CompletableFuture.failedFuture(refusal(Math.clamp(expectedWaitMs, RETRY_MS, WAIT_MAX_MS)))
                    : Refusals.unlessWithin(started, waitMaxMs, () -> refusal(RETRY_MS));
        }

        private RegistryException refusal(long retryMs) {
            return refusals.jittered("mutations", "too many mutations are waiting on this node", retryMs);
        }

        @Override
        public void close() {
            synchronized (MutationQueue.this) {
                // A caller that has gone is not counted as refused when its time runs out.
                started.complete(null);
                waiting.remove(identity, this);
                if (running.remove(this)) {
                    estimate.add(nanoTime.getAsLong() - sinceNanos);
                }
                startNext();
            }
        }
    }
}
