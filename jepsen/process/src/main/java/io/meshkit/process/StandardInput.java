package io.meshkit.process;

import java.io.IOException;

/**
 * Makes the command in a {@link Sandbox} exit when its standard input is closed. Its parent holds the pipe open, so
 * it stops even if the parent is killed.
 */
public final class StandardInput {
    /** The exit code after Ctrl-C. */
    private static final int INTERRUPTED_EXIT_CODE = 130;

    private StandardInput() {}

    public static void exitWhenClosed() {
        Thread.ofPlatform().daemon().name("standard-input").start(() -> {
            try {
                while (System.in.read() >= 0) {
                    // Waits for the end of the input; its content does not matter.
                }
            } catch (IOException e) {
                // Treated like the end of the input.
            }
            System.exit(INTERRUPTED_EXIT_CODE);
        });
    }
}
