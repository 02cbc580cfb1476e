package io.meshkit.client.internal.threads;

import io.omnirelay.transport.internal.DaemonThreads;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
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
    /** Client threads for the steps of background tasks, which may wait for a call. */
    public static final Executor BACKGROUND = DaemonThreads.pool(clientThreads("meshkit-background"));

    /** Threads for the application's callbacks. */
    public static final Executor CALLBACKS = DaemonThreads.pool(applicationThreads("meshkit-callback"));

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

    private static Executor growingPool(String name) {
        return new GrowingPool(DaemonThreads.pool(applicationThreads(name)));
    }
}
