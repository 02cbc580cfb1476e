package io.meshkit.server.security.access;

import io.meshkit.server.runtime.clock.Pause;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * A daemon thread that runs a flush task periodically, and once more when it is closed. It is used to write buffered
 * records of denied calls and of token usage to the Raft log.
 */
final class FlushThread implements AutoCloseable {
    private static final long FLUSH_TIMEOUT_MS = 5_000;
    private static final long FINAL_FLUSH_TIMEOUT_MS = 1_000;

    private final Thread thread;
    private volatile boolean closed;

    /**
     * Creates the thread without starting it.
     *
     * @param intervalMs supplies the time between flushes; 0 suspends them
     * @param flush the task, which receives its timeout in ms
     */
    FlushThread(String name, LongSupplier intervalMs, LongConsumer flush, Runnable afterFinalFlush) {
        this.thread = Thread.ofPlatform().name(name).daemon().unstarted(() -> {
            while (!closed) {
                try {
                    Pause.sleep(intervalMs);
                } catch (InterruptedException e) {
                    break;
                }
                flush.accept(FLUSH_TIMEOUT_MS);
            }
            flush.accept(FINAL_FLUSH_TIMEOUT_MS);
            afterFinalFlush.run();
        });
    }

    void start() {
        thread.start();
    }

    @Override
    public void close() throws InterruptedException {
        closed = true;
        thread.interrupt();
        thread.join(FLUSH_TIMEOUT_MS);
    }
}
