package io.meshkit.raft.reads;

import io.meshkit.raft.pacing.Pacer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Batches concurrent callers onto a shared operation (a round), such as one leadership check for many linearizable
 * reads. A caller never joins a round that has started, so that it gets no result that was computed before it arrived.
 * A {@link Pacer} decides whether rounds overlap.
 *
 * <p>This class only does the bookkeeping. Its owner calls {@link #tryStart} after each {@link #add} and each end of a
 * round, and ends every round once. Not thread-safe.
 *
 * @param <C> the type of a caller
 */
public final class SharedRounds<C> {
    private final Pacer pacer;
    private final LongSupplier nanoTime;
    private final List<Batch<C>> running = new ArrayList<>();
    private List<C> waiting = new ArrayList<>();

    /** The callers of one round. */
    public static final class Batch<C> {
        private final List<C> callers;
        private final long startNanos;

        private Batch(List<C> callers, long startNanos) {
            this.callers = callers;
            this.startNanos = startNanos;
        }

        long startNanos() {
            return startNanos;
        }
    }

    public SharedRounds(Pacer pacer, LongSupplier nanoTime) {
        this.pacer = pacer;
        this.nanoTime = nanoTime;
    }

    /** Adds a caller to the next round. */
    public void add(C caller) {
        waiting.add(caller);
    }

    /**
     * Returns the waiting callers if the owner must start a round for them now.
     *
     * @param retry called when the owner should ask again, although no round has ended
     */
    public Optional<Batch<C>> tryStart(Runnable retry) {
        if (waiting.isEmpty() || !pacer.tryStart(running.size(), retry)) {
            return Optional.empty();
        }
        Batch<C> batch = new Batch<>(waiting, nanoTime.getAsLong());
        waiting = new ArrayList<>();
        running.add(batch);
        return Optional.of(batch);
    }

    /** Ends a round and returns its callers. */
    public List<C> end(Batch<C> batch, boolean succeeded) {
        running.remove(batch);
        if (succeeded) {
            pacer.recordDuration(nanoTime.getAsLong() - batch.startNanos);
        }
        return batch.callers;
    }

    /** Removes and returns the matching callers, from the running rounds and the next. */
    public List<C> removeIf(Predicate<C> condition) {
        List<C> removed = Stream.concat(running.stream().flatMap(batch -> batch.callers.stream()), waiting.stream())
                .filter(condition)
                .toList();
        if (!removed.isEmpty()) {
            running.forEach(batch -> batch.callers.removeIf(condition));
            waiting.removeIf(condition);
        }
        return removed;
    }
}
