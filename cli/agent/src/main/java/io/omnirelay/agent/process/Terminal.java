package io.omnirelay.agent.process;

import java.lang.foreign.Arena;

/**
 * Hands the foreground of the controlling terminal to a child command's process group, and takes it back. Only the
 * foreground group may read from the terminal.
 */
public final class Terminal {
    private static final int DESCRIPTOR = open();
    private static final int NO_SIGNAL = 0;
    private static final int OWN_GROUP = 0;

    private Terminal() {}

    private static int open() {
        try (Arena arena = Arena.ofConfined()) {
            int descriptor = Libc.call("open", Libc.allocateString(arena, "/dev/tty"), 0);
            if (descriptor >= 0) {
                // Ignore the signals that would stop this process if it used the terminal while a command has the
                // foreground.
                Libc.callLong("signal", Libc.signalNumber("TTIN"), Libc.SIG_IGN);
                Libc.callLong("signal", Libc.signalNumber("TTOU"), Libc.SIG_IGN);
            }
            return descriptor;
        }
    }

    public static boolean exists() {
        return DESCRIPTOR >= 0;
    }

    /**
     * Returns true if this process leads the foreground process group of the terminal on both stdin (0) and stdout (1),
     * as it does when a user starts it at a shell prompt.
     */
    static boolean isInteractive() {
        return Libc.call("tcgetpgrp", 0) == ProcessTable.OWN_PID && Libc.call("tcgetpgrp", 1) == ProcessTable.OWN_PID;
    }

    /** Moves the group to the foreground, unless this process is in the background. Returns true on success. */
    static boolean giveTo(int group) {
        int foreground = Libc.call("tcgetpgrp", DESCRIPTOR);
        return foreground == group
                || (foreground == Libc.call("getpgrp") && Libc.call("tcsetpgrp", DESCRIPTOR, group) == 0);
    }

    /**
     * Takes the foreground back if it belongs to the command, or to a group that has exited.
     *
     * @param members the processes of the command
     */
    static void takeBack(TreeMembers members) {
        int foreground = Libc.call("tcgetpgrp", DESCRIPTOR);
        if (foreground > 0 && (members.contains(foreground) || !groupExists(foreground))) {
            Libc.call("tcsetpgrp", DESCRIPTOR, Libc.call("getpgrp"));
            // Resume our own group: a pager in the same pipeline was stopped if it tried to read meanwhile.
            Libc.call("kill", OWN_GROUP, Libc.signalNumber("CONT"));
        }
    }

    private static boolean groupExists(int group) {
        return Libc.call("kill", -group, NO_SIGNAL) == 0;
    }
}
