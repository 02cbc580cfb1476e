package io.meshkit.raft.reads;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides which callers share a round. At most one round runs, and a caller joins only a round that starts after the
 * caller has arrived: those that arrive while a round runs share the next one.
 *
 * <p>The owner runs the rounds: it starts one only after {@link #arrived} or {@link #ended} has said so, and calls
 * {@link #ended} once for each. Thread: guarded by the owner.
 *
 * @param <C> a caller
 */
public final class SharedRounds<C> {
    private List<C> joined = new ArrayList<>();
    private List<C> waiting = new ArrayList<>();
    private boolean running;

    /** Adds a caller. True if its round must be started now; otherwise one is running, and it waits for the next. */
    public boolean arrived(C caller) {
        if (running) {
            waiting.add(caller);
            return false;
        }
        joined.add(caller);
        running = true;
        return true;
    }

    /**
     * Ends the running round. If {@link #isRunning} is still true then, callers have waited, and their round must be
     * started now.
     *
     * @return the callers that the round answers
     */
    public List<C> ended() {
        List<C> answered = joined;
        joined = waiting;
        waiting = new ArrayList<>();
        running = !joined.isEmpty();
        return answered;
    }

    public boolean isRunning() {
        return running;
    }

    /** Removes and returns the callers that need no answer any more, whether their round runs or not. */
    public List<C> removeIf(Predicate<C> condition) {
        List<C> removed = Stream.concat(joined.stream(), waiting.stream())
                .filter(condition)
                .toList();
        if (!removed.isEmpty()) {
            joined.removeIf(condition);
            waiting.removeIf(condition);
        }
        return removed;
    }
}
