package io.meshkit.server.security.admission;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The priority queue in which {@link TaskPacer} holds the tasks of client calls while the node's CPU is overloaded.
 * Priorities are served in weighted round-robin order, so that none starves. Within a priority, the order is FIFO until
 * the backlog gets old. Then the newest tasks are interleaved, and very old calls of NORMAL priority are marked
 * {@link Overdue} so that they can be rejected. Not thread-safe.
 */
final class WaitingTasks {
    /**
     * Once the oldest task of a priority has waited this long, every second turn goes to the newest one. Otherwise, under
     * a lasting overload, all calls would start after their callers have given up.
     */
    static final long OLD_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * A NORMAL call that has waited this long is {@link Overdue}, if more than {@link #SMALL_BACKLOG_MAX} are waiting.
     */
    static final long OVERDUE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A backlog up to this size is never rejected: it drains quickly, and is old only if the process was paused. */
    static final int SMALL_BACKLOG_MAX = 128;

    /** While tasks are overdue, this many of the oldest run for each newest one, because rejecting a call is cheap. */
    static final int OVERDUE_PER_NEWEST = 15;

    enum Priority {
        /**
         * Follow-up tasks of calls that have already started. The other priorities are for a call's first task: HIGH
         * for keep-alives and administration, NORMAL for small calls, and LOW for lists, streams and handshakes.
         */
        STARTED,
        HIGH,
        NORMAL,
        LOW
    }

    /** The turns that STARTED gets for each new call, because a unary call has up to this many follow-up tasks. */
    private static final int STEPS_PER_CALL = 3;

    /**
     * The round-robin schedule. Even LOW gets a turn: priorities are assigned before authentication, so any caller
     * could otherwise starve the others.
     */
    private static final List<Priority> TURNS = Stream.of(
                    Priority.HIGH,
                    Priority.HIGH,
                    Priority.HIGH,
                    Priority.HIGH,
                    Priority.HIGH,
                    Priority.NORMAL,
                    Priority.NORMAL,
                    Priority.LOW)
            .flatMap(start ->
                    Stream.concat(Collections.nCopies(STEPS_PER_CALL, Priority.STARTED).stream(), Stream.of(start)))
            .toList();

    private record QueuedTask(Runnable task, long sinceNanos) {}

    /** The queue of one priority. Only a lane that sheds load marks tasks as overdue. */
    private static final class Lane {
        final ArrayDeque<QueuedTask> tasks = new ArrayDeque<>();
        private final boolean shedsLoad;
        private int turnsUntilNewest;

        Lane(boolean shedsLoad) {
            this.shedsLoad = shedsLoad;
        }

        Runnable take(long nowNanos) {
            long waitedNanos = nowNanos - tasks.getFirst().sinceNanos();
            boolean overdue = shedsLoad && waitedNanos >= OVERDUE_NANOS && tasks.size() > SMALL_BACKLOG_MAX;
            if (waitedNanos >= OLD_NANOS && turnsUntilNewest == 0) {
                turnsUntilNewest = overdue ? OVERDUE_PER_NEWEST : 1;
                return tasks.removeLast().task();
            }
            turnsUntilNewest = Math.max(0, turnsUntilNewest - 1);
            Runnable oldest = tasks.removeFirst().task();
            return overdue ? Overdue.mark(oldest) : oldest;
        }
    }

    private final Map<Priority, Lane> lanes = new EnumMap<>(Priority.class);
    private int size;
    private int turn;

    WaitingTasks() {
        for (Priority priority : Priority.values()) {
            lanes.put(priority, new Lane(priority == Priority.NORMAL));
        }
    }

    int size() {
        return size;
    }

    void add(Priority priority, Runnable task, long nowNanos) {
        lane(priority).tasks.add(new QueuedTask(task, nowNanos));
        size++;
    }

    /** Removes and returns the next tasks. */
    List<Runnable> take(int max, long nowNanos) {
        List<Runnable> batch = new ArrayList<>();
        while (size > 0 && batch.size() < max) {
            Lane lane = lane(TURNS.get(turn));
            turn = (turn + 1) % TURNS.size();
            if (!lane.tasks.isEmpty()) {
                batch.add(lane.take(nowNanos));
                size--;
            }
        }
        return batch;
    }

    private Lane lane(Priority priority) {
        return Objects.requireNonNull(lanes.get(priority));
    }
}
