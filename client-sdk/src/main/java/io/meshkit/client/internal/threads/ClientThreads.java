package io.meshkit.client.internal.threads;

import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The thread pools that all clients of a process share. They grow on demand, and their daemon threads exit when idle.
 *
 * <p>A <em>client thread</em> works for the SDK itself. Keep-alives and retries depend on these threads, so a call that
 * one of them makes never waits long for the application's code. The other threads run callbacks, and count as the
 * application's own.
 *
 * <p>All are platform threads. Callbacks that compute, or wait for a class to be initialized, could otherwise occupy
 * every carrier, and stop the watches that they wait for.
 */
public final class ClientThreads {
    /** Short, so that the threads of a burst, and those of the last client, do not stay for long. */
    private static final long IDLE_SECONDS = 1;

    /** Client threads for the steps of background tasks, which may wait for a call. */
    public static final Executor BACKGROUND = pool(clientThreads("meshkit-background"));

    /** Threads for the application's callbacks. */
    public static final Executor CALLBACKS = pool(applicationThreads("meshkit-callback"));

    /** Runs the steps of all watches. */
    public static final Executor WATCHES = growingPool("meshkit-watch");

    /**
     * Handles the responses of all calls. The transports' own pools start a thread for each response that finds none
     * idle. In a process that is short of CPU time, hundreds of those would starve the thread that reads the sockets.
     */
    public static final Executor RESPONSES = growingPool("meshkit-response");

    private ClientThreads() {}

    private static final class ClientThread extends Thread {
        ClientThread(Runnable task) {
            super(task);
        }
    }

    public static boolean isClientThread() {
        return Thread.currentThread() instanceof ClientThread;
    }

    public static ThreadFactory clientThreads(String name) {
        return factory(name, ClientThread::new);
    }

    private static ThreadFactory applicationThreads(String name) {
        return factory(name, Thread::new);
    }

    private static ThreadFactory factory(String name, ThreadFactory constructor) {
        AtomicInteger count = new AtomicInteger();
        return task -> {
            Thread thread = constructor.newThread(task);
            thread.setName(name + "-" + count.incrementAndGet());
            thread.setDaemon(true);
            // A shared thread must not keep the loader of whichever application happened to start it.
            thread.setContextClassLoader(ClientThreads.class.getClassLoader());
            return thread;
        };
    }

    /** Creates the thread of {@link ClientTimer}, which exits when no client is left. */
    static ScheduledThreadPoolExecutor timer() {
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, clientThreads("meshkit-timer"));
        timer.setRemoveOnCancelPolicy(true);
        timer.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
        timer.allowCoreThreadTimeOut(true);
        return timer;
    }

    private static Executor pool(ThreadFactory threads) {
        return new ThreadPoolExecutor(
                0, Integer.MAX_VALUE, IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), threads);
    }

    private static Executor growingPool(String name) {
        return new GrowingPool(pool(applicationThreads(name)));
    }
}
