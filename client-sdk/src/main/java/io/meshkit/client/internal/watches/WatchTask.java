package io.meshkit.client.internal.watches;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.TaskStatus;
import io.meshkit.client.Watch;
import io.meshkit.client.WatchListener;
import io.meshkit.client.WatchSignal;
import io.meshkit.client.internal.supervision.Callback;
import io.meshkit.client.internal.supervision.Supervision;
import io.meshkit.client.internal.threads.Callbacks;
import io.meshkit.client.internal.threads.ClientThreads;
import io.meshkit.client.internal.threads.GrowingPool;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Passes the events of one watch from its {@link WatchSource} to its listener.
 *
 * <p>A watch has no thread of its own. Whatever may let it continue, such as a message or a timer, wakes it, and it
 * then takes a turn on the client's shared threads. Turns never overlap, so the listener is called in order. The source
 * advances only when the listener has taken the previous event, which gives backpressure. Thread-safe.
 */
final class WatchTask implements Watch {
    /** A watch with a backlog lets the others run after this many events. */
    private static final int EVENTS_PER_TURN = 64;

    private final Watches watches;
    private final String methodName;
    private final WatchListener listener;
    private final @Nullable ManagedListener managed;
    private final Supervision supervision;

    /** Guards the listener, or is null if the listener belongs to another task of the SDK. */
    private final @Nullable Callback callback;

    private final WatchSource source;
    private final CountDownLatch done = new CountDownLatch(1);

    /** The wake-ups that no turn has handled yet. It starts at 1, so that no turn runs before {@link #start}. */
    private final AtomicInteger wakeups = new AtomicInteger(1);

    private volatile boolean closed;
    private volatile long revision;
    private volatile String token = "";
    private boolean hasUnpublishedPosition;
    private boolean finished;

    /** The thread that is calling the listener. Guarded by this. */
    private @Nullable Thread listenerThread;

    WatchTask(Watches watches, WatchSpec spec, WatchListener listener, Supervision supervision) {
        this.watches = watches;
        this.methodName = spec.methodName();
        this.listener = listener;
        this.managed = listener instanceof ManagedListener own ? own : null;
        this.supervision = supervision;
        ManagedListener ofOwner = managed != null && managed.owner() != null ? managed : null;
        this.callback = ofOwner == null ? supervision.callback("the listener") : null;
        this.source =
                new WatchSource(watches, spec, supervision, this::wake, ofOwner == null ? null : ofOwner::onRefused);
    }

    void start() {
        watches.context().observer().watchStarted(methodName);
        watches.context().regionDiscovery().add(source);
        ClientThreads.WATCHES.execute(this::run);
    }

    long bytesReceived() {
        return source.bytesReceived();
    }

    void wake() {
        if (wakeups.getAndIncrement() == 0) {
            ClientThreads.WATCHES.execute(this::run);
        }
    }

    void retryNow() {
        source.endBackoff();
    }

    private void run() {
        int handled = wakeups.get();
        boolean hasMore = false;
        try {
            hasMore = !finished && takeTurn();
        } catch (InformerFailedException e) {
            finish(e.error());
        } catch (RuntimeException | Error e) {
            finish(
                    closed
                            ? null
                            : RegistryException.of(
                                    ErrorCode.INTERNAL,
                                    "the watch failed: " + e,
                                    "This may be a bug in the SDK. Please report it with the stack trace.",
                                    e));
        }
        if (hasMore || wakeups.addAndGet(-handled) > 0) {
            ClientThreads.WATCHES.execute(this::run);
        }
    }

    /** Delivers events until there is none, or the listener is not ready. Returns true if more may be waiting. */
    private boolean takeTurn() {
        for (int i = 0; i < EVENTS_PER_TURN; i++) {
            boolean isReady = managed == null || managed.isReady();
            if (isReady && hasUnpublishedPosition) {
                hasUnpublishedPosition = false;
                revision = source.revision();
                token = source.token();
            }
            if (closed) {
                finish(null);
                return false;
            }
            if (!isReady) {
                return false;
            }
            WatchSignal signal = source.peek();
            if (signal == null) {
                if (source.hasEnded()) {
                    finish(source.failure());
                }
                return false;
            }
            if (signal instanceof WatchSignal.Received && managed != null && !managed.wantsMessage()) {
                return false;
            }
            source.remove();
            deliver(signal);
        }
        return true;
    }

    private void deliver(WatchSignal signal) {
        synchronized (this) {
            if (closed) {
                return;
            }
            listenerThread = Thread.currentThread();
        }
        try {
            switch (signal) {
                case WatchSignal.Received(var message) -> {
                    call(() -> listener.onMessage(message));
                    hasUnpublishedPosition = true;
                }
                case WatchSignal.Resync(var reason, var detail) -> {
                    revision = 0;
                    token = "";
                    call(() -> listener.onResync(reason, detail));
                }
                case WatchSignal.Connected(var node) -> call(() -> listener.onConnected(node));
                case WatchSignal.Disconnected(var cause) -> call(() -> listener.onDisconnected(cause));
            }
        } finally {
            synchronized (this) {
                listenerThread = null;
                // An interrupt from close() must not reach the next watch on this thread.
                var unused = Thread.interrupted();
            }
        }
    }

    /** Calls the listener. If the application's code throws, the event still counts as delivered. */
    private void call(Runnable event) {
        GrowingPool.runBlocking(callback == null ? event : () -> callback.invoke(event));
    }

    private void finish(@Nullable RegistryException failure) {
        if (finished) {
            return;
        }
        finished = true;
        closed = true;
        source.close();
        watches.context().regionDiscovery().remove(source);
        watches.remove(this);
        watches.context().observer().watchEnded(methodName);
        if (failure == null) {
            supervision.close();
        } else {
            supervision.stop(failure);
        }
        Callbacks.invoke("the listener of a watch", () -> call(() -> listener.onClosed(failure)));
        done.countDown();
    }

    @Override
    public String resumeToken() {
        return token;
    }

    @Override
    public long revision() {
        return revision;
    }

    @Override
    public TaskStatus taskStatus() {
        return supervision.status();
    }

    @Override
    public boolean awaitClosed(Duration timeout) throws InterruptedException {
        return done.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public void close() {
        supervision.close();
        synchronized (this) {
            closed = true;
            if (listenerThread != null && listenerThread != Thread.currentThread()) {
                listenerThread.interrupt();
            }
        }
        // The listener may ignore the interrupt, so the stream and the place in the limit are freed here.
        source.cancelStream();
        watches.remove(this);
        wake();
    }
}
