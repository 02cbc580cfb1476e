package io.meshkit.server.observe;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A Logback appender that writes events on its own thread, so that a hung disk or a full pipe does not block the
 * threads that log.
 *
 * <p>A caller normally waits until its line is written, so a crash loses nothing. Once a line has taken too long,
 * callers stop waiting until the writer has caught up, and lines beyond a limit are dropped. Thread-safe.
 */
final class BackgroundAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {
    static final int QUEUED_MAX = 1_000;

    private static final long WAIT_MS = 200;
    private static final long STOP_WAIT_MS = 2_000;

    private final Appender<ILoggingEvent> target;
    private final ExecutorService writer;
    private final AtomicInteger queuedCount = new AtomicInteger();
    private final AtomicLong droppedCount = new AtomicLong();
    private volatile boolean writerLagging;

    BackgroundAppender(Appender<ILoggingEvent> target) {
        this.target = target;
        this.writer = Executors.newSingleThreadExecutor(
                Thread.ofPlatform().name("log-" + target.getName()).daemon().factory());
        setContext(target.getContext());
    }

    @Override
    protected void append(ILoggingEvent event) {
        if (writerLagging && queuedCount.get() >= QUEUED_MAX) {
            droppedCount.incrementAndGet();
            return;
        }
        event.prepareForDeferredProcessing();
        queuedCount.incrementAndGet();
        CountDownLatch writtenLatch = submit(() -> write(event));
        if (!writerLagging && !await(writtenLatch, WAIT_MS)) {
            writerLagging = true;
        }
    }

    private void write(ILoggingEvent event) {
        target.doAppend(event);
        if (queuedCount.decrementAndGet() == 0) {
            writerLagging = false;
            long count = droppedCount.getAndSet(0);
            if (count > 0) {
                target.doAppend(droppedLinesWarning(count, event.getInstant()));
            }
        }
    }

    private static ILoggingEvent droppedLinesWarning(long count, Instant time) {
        LoggingEvent event = new LoggingEvent();
        event.setInstant(time);
        event.setLoggerName(BackgroundAppender.class.getName());
        event.setLevel(Level.WARN);
        event.setMDCPropertyMap(Map.of());
        event.setMessage("Dropped " + count + " log lines, because the log could not be written in time."
                + " If this repeats, check for a slow disk or blocked console output");
        return event;
    }

    private CountDownLatch submit(Runnable task) {
        CountDownLatch done = new CountDownLatch(1);
        try {
            writer.execute(() -> {
                task.run();
                done.countDown();
            });
        } catch (RejectedExecutionException e) {
            done.countDown(); // Logging has stopped.
        }
        return done;
    }

    /** Waits even if the thread is already interrupted, because the line may be the last before the process exits. */
    private static boolean await(CountDownLatch done, long timeoutMs) {
        boolean interrupted = Thread.interrupted();
        try {
            return done.await(timeoutMs, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            interrupted = true;
            return false;
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public void stop() {
        super.stop();
        CountDownLatch stopped = submit(target::stop);
        writer.shutdown();
        if (!await(stopped, STOP_WAIT_MS)) {
            addWarn("The last lines of the log could not be written");
        }
    }
}
