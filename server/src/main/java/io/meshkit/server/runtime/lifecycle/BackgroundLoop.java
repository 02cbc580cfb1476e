package io.meshkit.server.runtime.lifecycle;

/** Repeats a step on a daemon thread until it is closed. Thread-safe. */
public final class BackgroundLoop implements AutoCloseable {

    private final Thread thread;
    private volatile boolean closed;

    /** One iteration, including its pause. A step handles its own failures, because any exception ends the loop. */
    @FunctionalInterface
    public interface Step {
        void run() throws InterruptedException;
    }

    public BackgroundLoop(String threadName, Step step) {
        this.thread = Thread.ofPlatform().name(threadName).daemon().unstarted(() -> repeat(step));
    }

    public BackgroundLoop start() {
        thread.start();
        return this;
    }

    private void repeat(Step step) {
        try {
            while (!closed) {
                step.run();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    public boolean isClosed() {
        return closed;
    }

    /** Interrupts the current step and does not wait for it. */
    @Override
    public void close() {
        closed = true;
        thread.interrupt();
    }

    /** Interrupts the current step and waits for it to end, up to the timeout. */
    public void closeAndWait(long timeoutMs) throws InterruptedException {
        close();
        thread.join(timeoutMs);
    }
}
