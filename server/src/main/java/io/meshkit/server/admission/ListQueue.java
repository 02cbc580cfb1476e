package io.meshkit.server.admission;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.meshkit.api.RegistryException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets only a few lists run at a time, because one can cost a thousand times as much as another call. Identities take
 * turns. A list that would wait too long is refused before any work is done for it. Thread: any number.
 */
public final class ListQueue {
    /** Smaller responses do not count towards the budget. */
    static final int LARGE_BYTES = 64 << 10;

    private static final long RETRY_MIN_MS = 100;
    private static final long RETRY_MAX_MS = 2_000;

    private final Supplier<ListLimits> limits;
    private final LongSupplier nanoTime;
    private final Refusals refusals;
    private final FairQueue<Turn> waiting = new FairQueue<>();
    private final Map<String, Long> bytesByIdentity = new HashMap<>();
    private final WaitEstimate estimate = new WaitEstimate();
    private int running;
    private long bytes;

    public ListQueue(Supplier<ListLimits> limits, LongSupplier nanoTime, MetricRegistry metrics) {
        this.limits = limits;
        this.nanoTime = nanoTime;
        this.refusals = new Refusals(metrics);
        metrics.register("meshkit_admission_lists_waiting", (Gauge<Integer>) this::waiting);
    }

    private synchronized int waiting() {
        return waiting.size();
    }

    Turn turn(String identity) {
        return new Turn(identity);
    }

    /** One call's place in the queue. */
    final class Turn implements ListTurn {
        private final String identity;
        private @Nullable CompletableFuture<Void> wanted;
        private boolean runs;
        private long sinceNanos;
        private long responseBytes;

        private Turn(String identity) {
            this.identity = identity;
        }

        @Override
        public CompletableFuture<Void> take(long remainingMs) {
            CompletableFuture<Void> granted = new CompletableFuture<>();
            long waitMaxMs = remainingMs / 2;
            synchronized (ListQueue.this) {
                release();
                long expectedMs =
                        estimate.waitMs(waiting.ahead(identity), limits.get().runningMax());
                if (expectedMs > waitMaxMs) {
                    return CompletableFuture.failedFuture(busy(expectedMs));
                }
                wanted = granted;
                waiting.add(identity, this);
                startNext();
            }
            return Refusals.unlessWithin(granted, waitMaxMs, () -> busy(waitMaxMs));
        }

        @Override
        public void release() {
            synchronized (ListQueue.this) {
                waiting.remove(identity, this);
                if (runs) {
                    runs = false;
                    running--;
                    estimate.add(nanoTime.getAsLong() - sinceNanos);
                    startNext();
                }
            }
        }

        /**
         * Counts the response until the call has {@link #ended}. An identity may always have one, so that a caller that
         * does not read cannot block the others.
         *
         * @throws RegistryException OVERLOADED if it must not be sent
         */
        void respond(int size) {
            if (size < LARGE_BYTES) {
                return;
            }
            synchronized (ListQueue.this) {
                if (bytes + size > limits.get().responseBytesMax() && bytesByIdentity.containsKey(identity)) {
                    throw refusals.jittered("bytes", "this node has too many large responses in flight", RETRY_MIN_MS);
                }
                responseBytes += size;
                bytes += size;
                bytesByIdentity.merge(identity, (long) size, Long::sum);
            }
        }

        /** The response has been delivered, or the caller has gone. */
        void ended() {
            synchronized (ListQueue.this) {
                release();
                long own = responseBytes;
                responseBytes = 0;
                bytes -= own;
                bytesByIdentity.computeIfPresent(identity, (name, all) -> all == own ? null : all - own);
            }
        }
    }

    private void startNext() {
        while (running < limits.get().runningMax() && !waiting.isEmpty()) {
            Turn next = waiting.removeNext();
            if (next.wanted != null && next.wanted.complete(null)) {
                next.runs = true;
                next.sinceNanos = nanoTime.getAsLong();
                running++;
            }
        }
    }

    private RegistryException busy(long waitMs) {
        return refusals.jittered(
                "lists", "too many lists are waiting on this node", Math.clamp(waitMs, RETRY_MIN_MS, RETRY_MAX_MS));
    }
}
