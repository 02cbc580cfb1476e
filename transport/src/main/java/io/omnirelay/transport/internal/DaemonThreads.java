package io.omnirelay.transport.internal;

import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Creates threads that do not keep an application's JVM from exiting. */
public final class DaemonThreads {
    /** This is short, so that a closed client leaves no threads behind. */
    private static final long IDLE_SECONDS = 1;

    /** Resolves names for all client channels, and runs the callbacks of calls that have no executor. */
    public static final Executor POOL = pool(named("omnirelay-client"));

    private DaemonThreads() {}

    public static ThreadFactory named(String name) {
        return Thread.ofPlatform().name(name).daemon().factory();
    }

    /** Returns a pool that runs each task at once, and needs no shutdown, because its threads end when they are idle. */
    public static Executor pool(ThreadFactory threads) {
        return new ThreadPoolExecutor(
                0, Integer.MAX_VALUE, IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), threads);
    }

    /** Returns a timer that needs no shutdown, because its thread ends when all tasks have run or been cancelled. */
    public static ScheduledExecutorService timer(ThreadFactory threads) {
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, threads);
        timer.setRemoveOnCancelPolicy(true);
        timer.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
        timer.allowCoreThreadTimeOut(true);
        return timer;
    }
}
