package io.omnirelay.agent.process;

import io.omnirelay.transport.client.LastConnection;
import java.lang.foreign.Arena;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * While open, catches SIGQUIT and the real-time signals, for which the JVM allows no Java handler.
 *
 * <p>Java code cannot run safely inside a signal handler. The handler is therefore the C function {@code sigignore},
 * which makes the process ignore the signal. A thread notices that change, and installs the handler again.
 */
public final class NativeSignals implements AutoCloseable {
    private static final long POLL_NANOS = 50_000_000;
    private static final int QUIT = Libc.signalNumber("QUIT");
    private static final int REAL_TIME_MIN = 34;

    /** The JDK itself uses signal 62 to interrupt blocking calls. */
    private static final int REAL_TIME_MAX = 61;

    /** The addresses of the saved {@code sigaction} structures, by signal number, which are restored on close. */
    private final Map<Integer, Long> savedActions = new LinkedHashMap<>();

    private boolean closed;

    /** @param consumer receives {@code QUIT}, or the number of a real-time signal */
    public NativeSignals(Consumer<String> consumer) {
        synchronized (Spawn.class) {
            // Spawn, which starts child processes, changes signal handlers temporarily while it holds this lock.
            intercept(QUIT);
            if (Libc.LINUX) {
                IntStream.rangeClosed(REAL_TIME_MIN, REAL_TIME_MAX).forEach(this::intercept);
            }
        }
        Thread.ofPlatform().daemon().name("native-signals").start(() -> pollForSignals(consumer));
    }

    /**
     * Terminates this process with SIGINT, because a shell aborts its script after Ctrl-C only if the child died of
     * that signal. Returns normally if this is PID 1, or if the {@code omnirelay} shell script did not start this JVM.
     */
    public static void exitByInterrupt() {
        if (InheritedProcessState.STARTED_BY_LAUNCHER) {
            // Finish closing the connection to the registry first.
            LastConnection.end();
            Libc.callLong("signal", Libc.signalNumber("INT"), Libc.SIG_DFL);
            Libc.call("raise", Libc.signalNumber("INT"));
        }
    }

    private void intercept(int signal) {
        long action = Libc.allocateStruct(Arena.global()).address();
        if (Libc.call("sigaction", signal, Libc.NULL, action) == 0) {
            savedActions.put(signal, action);
            installHandler(signal);
        }
    }

    private void pollForSignals(Consumer<String> consumer) {
        while (true) {
            synchronized (Spawn.class) {
                if (closed) {
                    return;
                }
                for (int signal : savedActions.keySet()) {
                    if (installHandler(signal) == Libc.SIG_IGN) {
                        consumer.accept(signal == QUIT ? "QUIT" : Integer.toString(signal));
                    }
                }
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    /** Installs the handler, and returns the previous one, which is SIG_IGN if the signal has arrived. */
    private static long installHandler(int signal) {
        return Libc.callLong("signal", signal, Libc.findFunction("sigignore").address());
    }

    @Override
    public void close() {
        synchronized (Spawn.class) {
            closed = true;
            savedActions.forEach((signal, action) -> Libc.call("sigaction", signal, action, 0));
        }
    }
}
