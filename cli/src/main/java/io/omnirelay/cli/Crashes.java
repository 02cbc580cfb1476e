package io.omnirelay.cli;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Handles what no command has caught. By default the JVM would print a stack trace, and exit with 1, which means
 * "there are changes" to the caller of {@code mesh diff}. On another thread it would leave the command waiting.
 *
 * <p>This class loads as little as possible, because it must work when the heap or the space for classes is full.
 */
final class Crashes implements Thread.UncaughtExceptionHandler {
    /** The exit code of {@code ErrorCode.INTERNAL}. */
    static final int EXIT_CODE = 11;

    private static final int RESERVE_BYTES = 256 << 10;

    /** For when there is no memory even to build a message. */
    private final byte[] fallback = "error: INTERNAL: the command ran out of memory\n".getBytes(StandardCharsets.UTF_8);

    private final Thread mainThread = Thread.currentThread();
    private final Runtime runtime = Runtime.getRuntime();
    private final Reporter reporter;

    @SuppressWarnings("unused") // It is released to make room for the message.
    private byte @Nullable [] reserve = new byte[RESERVE_BYTES];

    /** Prints a failure in the format that the command line asks for. */
    interface Reporter {
        void print(Throwable failure);
    }

    private Crashes(Reporter reporter) {
        this.reporter = reporter;
    }

    /** Call it on the thread that runs the command. */
    static void install(Reporter reporter) {
        Thread.setDefaultUncaughtExceptionHandler(new Crashes(reporter));
    }

    @Override
    public synchronized void uncaughtException(Thread thread, Throwable failure) {
        PrintStream err = System.err;
        if (!(failure instanceof Error) && !thread.equals(mainThread)) {
            // The JVM is intact, and a command such as `mesh agent` must outlive the failure of one task.
            err.println("warning: the thread " + thread.getName() + " failed: " + failure);
            return;
        }
        reserve = null;
        try {
            reporter.print(failure);
        } catch (RuntimeException | Error second) {
            printPlainly(failure, err);
        } finally {
            runtime.halt(EXIT_CODE);
        }
    }

    private void printPlainly(Throwable failure, PrintStream err) {
        try {
            err.println("error: INTERNAL: ".concat(failure.toString()));
        } catch (OutOfMemoryError e) {
            err.write(fallback, 0, fallback.length);
        }
    }
}
