package io.omnirelay.cli.common;

import io.omnirelay.cli.platform.Platform;
import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Identifies the terminal or login session of this process, so that each terminal can remember its own selected quorum.
 * A session is named {@code PID-START_TIME} after its leader process, which is usually the terminal's shell.
 */
enum TerminalSession {
    /** Reads Linux's {@code /proc}, which is much faster than the first call of a C function. */
    PROC {
        @Override
        Optional<Long> leader() {
            return statField("self", SESSION_ID_INDEX);
        }

        @Override
        Optional<Long> startTime(long pid) {
            return statField(Long.toString(pid), START_TIME_INDEX);
        }
    },

    /** Asks the C library, on macOS and on other Unix systems without {@code /proc}. */
    LIBC {
        @Override
        Optional<Long> leader() {
            return Optional.of(getsid(0)).filter(session -> session > 0);
        }

        @Override
        Optional<Long> startTime(long pid) {
            return getsid(pid) == pid ? Optional.of(reportedStartTime(pid).orElse(0L)) : Optional.empty();
        }
    },

    /** Windows has no such sessions. The leader is the outermost of the shells that run this command. */
    SHELLS {
        @Override
        Optional<Long> leader() {
            return outermostShell(ProcessHandle.current()).map(ProcessHandle::pid);
        }

        @Override
        Optional<Long> startTime(long pid) {
            return reportedStartTime(pid);
        }
    };

    /** The indexes of the session id and the start time in /proc/PID/stat, counted after the command name. */
    private static final int SESSION_ID_INDEX = 3;

    private static final int START_TIME_INDEX = 19;

    private static final Pattern WINDOWS_SHELL = Pattern.compile("(?i).*[\\\\/](cmd|powershell|pwsh|bash|nu)\\.exe");

    static TerminalSession ofThisSystem() {
        if (Platform.isWindows()) {
            return SHELLS;
        }
        return Files.exists(Path.of("/proc/self/stat")) ? PROC : LIBC;
    }

    abstract Optional<Long> leader();

    /** Returns the start time of a session's leader, in any unit, or empty if it has exited. */
    abstract Optional<Long> startTime(long pid);

    /** Returns the name of this process's session, or empty if the session is unknown. */
    Optional<String> id() {
        return leader().flatMap(this::idOf);
    }

    /** Returns true if the leader process of the named session is still running. */
    boolean isAlive(String id) {
        String pid = id.replaceFirst("-.*", "");
        return pid.matches("\\d{1,10}") && idOf(Long.parseLong(pid)).equals(Optional.of(id));
    }

    private Optional<String> idOf(long leader) {
        return startTime(leader).map(startTime -> leader + "-" + startTime);
    }

    /** PowerShell runs the launcher in a new cmd.exe each time, so the parent alone does not identify the terminal. */
    static Optional<ProcessHandle> outermostShell(ProcessHandle process) {
        return process.parent()
                .filter(parent -> WINDOWS_SHELL
                        .matcher(parent.info().command().orElse(""))
                        .matches())
                .map(shell -> outermostShell(shell).orElse(shell));
    }

    private static Optional<Long> reportedStartTime(long pid) {
        return ProcessHandle.of(pid)
                .flatMap(process -> process.info().startInstant())
                .map(Instant::toEpochMilli);
    }

    private static long getsid(long pid) {
        Linker linker = Linker.nativeLinker();
        try {
            return (int) linker.downcallHandle(
                            linker.defaultLookup().findOrThrow("getsid"),
                            FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT))
                    .invokeExact((int) pid);
        } catch (Throwable e) {
            throw new IllegalStateException("cannot call getsid of the C library", e);
        }
    }

    private static Optional<Long> statField(String process, int index) {
        try {
            String stat = Files.readString(Path.of("/proc", process, "stat"), StandardCharsets.ISO_8859_1);
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
            return fields.length > index ? Optional.of(Long.parseLong(fields[index])) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
