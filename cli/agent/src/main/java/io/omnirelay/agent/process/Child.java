package io.omnirelay.agent.process;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.concurrent.CompletableFuture;

/**
 * A natively spawned child process, which is reaped with {@code waitpid}. Its id cannot be reused until {@link #poll}
 * has seen it exit. Not thread-safe.
 */
final class Child {
    private static final int WNOHANG = 1;
    private static final int WUNTRACED = 2;
    /** The low bits of the wait status of a stopped process. The next byte is then the stopping signal. */
    private static final int STOPPED = 0x7f;

    private final int pid;
    private final CompletableFuture<Integer> exit = new CompletableFuture<>();
    private int terminatingSignal;

    Child(int pid) {
        this.pid = pid;
    }

    int pid() {
        return pid;
    }

    /** Completes with the exit code, which is 128 + n after signal n. */
    CompletableFuture<Integer> exit() {
        return exit;
    }

    /** Returns the signal that has ended the process, or 0. */
    int terminatingSignal() {
        return terminatingSignal;
    }

    /**
     * Reaps the process if it has exited.
     *
     * @return the signal that has suspended it since the last call, or 0
     */
    int poll() {
        if (exit.isDone()) {
            return 0;
        }
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment result = arena.allocate(ValueLayout.JAVA_INT);
            int waitedPid = Libc.call("waitpid", pid, result.address(), WNOHANG | WUNTRACED);
            int status = result.get(ValueLayout.JAVA_INT, 0);
            int signal = status & 0x7f;
            int code = (status >> 8) & 0xff;
            if (waitedPid < 0) {
                // Something else has reaped it, so its exit code is unknown.
                exit.complete(255);
                // The process has stopped, and code holds the signal.
            } else if (waitedPid > 0 && signal == STOPPED) {
                return code;
            } else if (waitedPid > 0) {
                terminatingSignal = signal;
                exit.complete(signal == 0 ? code : 128 + signal);
            }
            return 0;
        }
    }
}
