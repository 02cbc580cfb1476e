package io.omnirelay.agent.process;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Describes a user command for {@link ProcessTree} to start. Whatever is not specified here, such as the working
 * directory, is inherited from this process.
 *
 * @param variables added to the environment; they should distinguish commands that run at the same time
 * @param orphanGrace how long the command may take to stop if this process dies; zero kills it at once
 */
public record Launch(List<String> command, Map<String, String> variables, Mode mode, Duration orphanGrace) {
    /** How the command is connected to the standard streams and the terminal. */
    public enum Mode {
        /**
         * Inherits the standard streams. If started from an interactive shell, it gets the terminal's foreground at
         * once.
         */
        JOB,
        /** Inherits the standard streams, and gets the terminal's foreground when it first needs it. */
        SERVICE,
        /** Like {@link #SERVICE}, but without standard input. */
        HOOK,
        /** Like {@link #HOOK}, but standard output and error are captured. */
        CAPTURED_HOOK,
        /** A health check, which has no input and no terminal, and whose output is captured. */
        CHECK;

        boolean hasInput() {
            return this == JOB || this == SERVICE;
        }

        boolean isCaptured() {
            return this == CAPTURED_HOOK || this == CHECK;
        }
    }

    /** Describes a {@code /bin/sh} command line. Pass values in variables, so that the shell cannot interpret them. */
    public static Launch ofShell(String line, Map<String, String> variables, Mode mode) {
        Duration orphanGrace = mode == Mode.CHECK ? Duration.ZERO : Duration.ofSeconds(5);
        return new Launch(List.of("/bin/sh", "-c", line), variables, mode, orphanGrace);
    }
}
