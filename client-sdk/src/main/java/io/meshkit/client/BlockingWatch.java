package io.meshkit.client;

import io.meshkit.api.RegistryException;
import io.meshkit.client.internal.watches.ManagedListener;
import io.meshkit.client.internal.watches.Watches;
import io.meshkit.v1.WatchResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A watch that the caller reads like an iterator, on its own thread, instead of supplying a listener. It buffers only
 * one signal, so the stream waits while the caller is busy. Only one thread may read at a time, but any thread may call
 * {@link #close}.
 */
public final class BlockingWatch implements BackgroundTask, AutoCloseable {
    private final Queue<WatchSignal> signals = new ArrayDeque<>();
    private final Watch watch;
    private boolean ended;

    /** Why the watch has ended, or null if it was closed or has completed. */
    private @Nullable RegistryException failure;

    BlockingWatch(Function<WatchListener, Watch> start) {
        this.watch = start.apply(new ManagedListener() {
            @Override
            public boolean isReady() {
                return isEmpty();
            }

            @Override
            public void onMessage(WatchResponse message) {
                put(new WatchSignal.Received(message));
            }

            @Override
            public void onResync(ResyncReason reason, String detail) {
                put(new WatchSignal.Resync(reason, detail));
            }

            @Override
            public void onConnected(String node) {
                put(new WatchSignal.Connected(node));
            }

            @Override
            public void onDisconnected(RegistryException cause) {
                put(new WatchSignal.Disconnected(cause));
            }

            @Override
            public void onClosed(@Nullable RegistryException cause) {
                end(cause);
            }
        });
    }

    private synchronized boolean isEmpty() {
        return signals.isEmpty();
    }

    private synchronized void put(WatchSignal signal) {
        signals.add(signal);
        notifyAll();
    }

    private synchronized void end(@Nullable RegistryException cause) {
        // A signal is left only if the watch was closed, and then it does not count as delivered.
        signals.clear();
        ended = true;
        failure = cause;
        notifyAll();
    }

    /**
     * Waits for the next signal.
     *
     * @param timeout how long to wait
     * @return null on timeout, or if the watch has ended: see {@link #hasEnded}
     * @throws RegistryException if the watch has failed; every further call throws it again
     */
    public @Nullable WatchSignal next(Duration timeout) throws InterruptedException {
        WatchSignal signal = take(timeout);
        if (signal != null) {
            Watches.resume(watch);
        }
        return signal;
    }

    private synchronized @Nullable WatchSignal take(Duration timeout) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        long remainingNanos = timeout.toNanos();
        long deadline = System.nanoTime() + remainingNanos;
        while (signals.isEmpty() && !ended && remainingNanos > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, remainingNanos);
            remainingNanos = deadline - System.nanoTime();
        }
        if (failure != null) {
            throw failure;
        }
        return signals.poll();
    }

    /** Returns the bytes that have arrived so far. They also grow while {@link #next} waits for the rest of a large message. */
    public long bytesReceived() {
        return Watches.bytesReceived(watch);
    }

    /** Returns true if no more signals will arrive. */
    public synchronized boolean hasEnded() {
        return ended;
    }

    @Override
    public TaskStatus taskStatus() {
        return watch.taskStatus();
    }

    /** Returns the underlying watch. */
    public Watch watch() {
        return watch;
    }

    @Override
    public void close() {
        watch.close();
    }
}
