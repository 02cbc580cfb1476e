package io.omnirelay.transport.internal.call;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The events that have yet to be delivered to one server call's listener, which must receive them one at a time and in
 * order.
 *
 * <p>At most one thread is the runner, which takes events with {@link #next} until that returns null. If a method that
 * adds an event returns true, there was no runner, and the caller must run or schedule one. The thread that starts the
 * call is the first runner. Thread-safe.
 */
final class PendingEvents<Q> {
    enum Event {
        START,
        READY,
        MESSAGE,
        HALF_CLOSE,
        END
    }

    private final BooleanSupplier isCallClosed;
    private final Queue<ReceivedMessage<Q>> requests = new ArrayDeque<>(2);
    private boolean hasRunner = true;
    private boolean startDue = true;
    private boolean readyDue;
    private boolean halfCloseDue;
    private boolean endDue;
    private boolean ended;
    private long requestedMessages;

    /** Creates a queue that delivers only {@link Event#END} once {@code isCallClosed} returns true. */
    PendingEvents(BooleanSupplier isCallClosed) {
        this.isCallClosed = isCallClosed;
    }

    synchronized boolean add(ReceivedMessage<Q> request) {
        if (!isCallClosed.getAsBoolean()) {
            requests.add(request);
        }
        return tryBecomeRunner();
    }

    synchronized boolean request(int messages) {
        requestedMessages += messages;
        return tryBecomeRunner();
    }

    synchronized boolean ready() {
        readyDue = true;
        return tryBecomeRunner();
    }

    synchronized boolean halfClose() {
        halfCloseDue = true;
        return tryBecomeRunner();
    }

    /** Adds the final event; further calls have no effect. */
    synchronized boolean end() {
        endDue |= !ended;
        ended = true;
        requests.clear();
        return tryBecomeRunner();
    }

    synchronized void dropRequests() {
        requests.clear();
    }

    private boolean tryBecomeRunner() {
        if (hasRunner || peek() == null) {
            return false;
        }
        hasRunner = true;
        return true;
    }

    private @Nullable Event peek() {
        if (endDue) {
            return Event.END;
        }
        if (isCallClosed.getAsBoolean()) {
            return null;
        }
        if (startDue) {
            return Event.START;
        }
        if (readyDue) {
            return Event.READY;
        }
        if (!requests.isEmpty()) {
            return requestedMessages > 0 ? Event.MESSAGE : null;
        }
        return halfCloseDue ? Event.HALF_CLOSE : null;
    }

    synchronized @Nullable Event next() {
        Event event = peek();
        hasRunner = event != null;
        startDue &= event != Event.START;
        readyDue &= event != Event.READY;
        halfCloseDue &= event != Event.HALF_CLOSE;
        endDue &= event != Event.END;
        return event;
    }

    /** Returns the request of a {@link Event#MESSAGE}, or null if it has been dropped since. */
    synchronized @Nullable ReceivedMessage<Q> takeRequest() {
        requestedMessages--;
        return requests.poll();
    }
}
