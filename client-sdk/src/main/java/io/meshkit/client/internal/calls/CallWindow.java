package io.meshkit.client.internal.calls;

import java.util.Comparator;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Limits the calls of one kind that a client has in flight at one quorum. The others wait here, where no attempt can
 * time out. If they waited in the connection, they would time out after a node has worked on them and be sent again to
 * other nodes, and keep-alives would wait behind them. Thread-safe.
 */
final class CallWindow {
    /** Fills several log entries, and leaves room for other calls in a session of 1,024. */
    static final int MUTATIONS_MAX = 900;

    /** Fits into a session beside the mutations. A client parses this many large responses before they time out. */
    static final int LISTS_MAX = 64;

    final int size;

    private final TreeSet<Turn> waiting = new TreeSet<>(Comparator.comparingLong(turn -> turn.number));
    private long turns;
    private int running;
    private boolean starting;

    CallWindow(int size) {
        this.size = size;
    }

    /** Every turn must be ended. It has already started if the window has room. */
    synchronized Turn join(long nowNanos, long deadlineNanos) {
        Turn turn = new Turn(turns++, deadlineNanos - (deadlineNanos - nowNanos) / 4);
        if (running < size && waiting.isEmpty()) {
            turn.occupy();
            turn.started.complete(true);
        } else {
            waiting.add(turn);
        }
        return turn;
    }

    private synchronized @Nullable Turn next(long nowNanos) {
        if (running == size || waiting.isEmpty()) {
            starting = false;
            return null;
        }
        // Under a lasting overload, the oldest call would always start too late to finish.
        Turn next = nowNanos - waiting.first().lateNanos < 0 ? waiting.first() : waiting.last();
        waiting.remove(next);
        next.occupy();
        return next;
    }

    /** One call's place in the window, or in the queue before it. */
    final class Turn {
        /** Completes with true when the call may be sent, or with false if it has expired. */
        final CompletableFuture<Boolean> started = new CompletableFuture<>();

        private final long number;
        /** From this moment on, less than a quarter of its time is left. */
        private final long lateNanos;

        private boolean occupies;

        private Turn(long number, long lateNanos) {
            this.number = number;
            this.lateNanos = lateNanos;
        }

        private void occupy() {
            occupies = true;
            running++;
        }

        /** Has no effect once the call has started. */
        void expire() {
            started.complete(false);
        }

        /** Starts the next calls on this thread. */
        void end(long nowNanos) {
            synchronized (CallWindow.this) {
                if (!occupies) {
                    waiting.remove(this);
                    return;
                }
                running--;
                // A call can fail as it starts, so only the outermost call may start others.
                if (starting) {
                    return;
                }
                starting = true;
            }
            for (Turn next = next(nowNanos); next != null; next = next(nowNanos)) {
                next.started.complete(true);
            }
        }
    }
}
