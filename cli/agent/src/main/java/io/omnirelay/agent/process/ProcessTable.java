package io.omnirelay.agent.process;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reads the operating system's process table, to find the descendants of a supervised command. Processes start and exit
 * during a read, so the result is not an atomic snapshot.
 */
final class ProcessTable {
    static final int OWN_PID = (int) ProcessHandle.current().pid();

    /**
     * A process.
     *
     * @param start its start time in the system's own unit, which distinguishes processes with a reused id
     */
    record Entry(int pid, int parent, int group, int session, long start, boolean zombie) {
        boolean isOlderThan(Entry other) {
            return start != other.start ? start < other.start : pid < other.pid;
        }
    }

    private ProcessTable() {}

    /** Returns false if /proc belongs to an outer PID namespace, so that its process ids are not valid here. */
    static boolean procMatchesPidNamespace() {
        try {
            return !Libc.LINUX
                    || Files.readSymbolicLink(Path.of("/proc/self")).equals(Path.of(Integer.toString(OWN_PID)));
        } catch (IOException e) {
            return false;
        }
    }

    static List<Entry> read() {
        Stream<Integer> pids = Libc.LINUX
                ? numbers(Objects.requireNonNullElse(new File("/proc").list(), new String[0]))
                : ProcessHandle.allProcesses().map(process -> (int) process.pid());
        return pids.map(ProcessTable::find).flatMap(Optional::stream).toList();
    }

    static Optional<Entry> find(int pid) {
        if (!Libc.LINUX) {
            return ProcessHandle.of(pid).map(ProcessTable::entry).filter(entry -> entry.group() > 0);
        }
        String stat = readFile("/proc/" + pid + "/stat");
        // Fields from proc(5): 0 state, 1 parent, 2 group, 3 session, 17 threads, 19 start time. The name may contain
        // ')'.
        String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", 21);
        return fields.length < 21
                ? Optional.empty()
                : Optional.of(new Entry(
                        pid,
                        Integer.parseInt(fields[1]),
                        Integer.parseInt(fields[2]),
                        Integer.parseInt(fields[3]),
                        Long.parseLong(fields[19]),
                        // A process whose first thread has exited has the state Z too, but its other threads run.
                        fields[0].equals("Z") && Integer.parseInt(fields[17]) <= 1));
    }

    private static Entry entry(ProcessHandle process) {
        return new Entry(
                (int) process.pid(),
                process.parent().map(parent -> (int) parent.pid()).orElse(0),
                Libc.call("getpgid", process.pid()),
                Libc.call("getsid", process.pid()),
                process.info().startInstant().map(Instant::toEpochMilli).orElse(0L),
                false);
    }

    /** Returns the process's initial {@code NAME=VALUE} entries, with one character per byte, if they are readable. */
    static List<String> environment(int pid) {
        return Arrays.asList(readFile("/proc/" + pid + "/environ").split("\0", -1));
    }

    /**
     * Lists the orphans that were reparented to this process as a subreaper, which costs far less than {@link #read}.
     * Linux attaches them to the first thread, on which the JVM runs no Java code.
     *
     * @return their ids; empty if the kernel does not provide the list
     */
    static Optional<List<Integer>> adoptedChildren() {
        String file = "/proc/self/task/" + OWN_PID + "/children";
        return new File(file).exists()
                ? Optional.of(numbers(readFile(file).split(" ", -1)).toList())
                : Optional.empty();
    }

    private static Stream<Integer> numbers(String[] words) {
        return Arrays.stream(words)
                .filter(word -> !word.isEmpty() && Character.isDigit(word.charAt(0)))
                .map(Integer::valueOf);
    }

    /**
     * Returns the file's content, or "" on an error. Uses a stream, because a channel cannot be read by an interrupted
     * thread.
     */
    private static String readFile(String path) {
        try (InputStream in = new FileInputStream(path)) {
            return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return "";
        }
    }
}
