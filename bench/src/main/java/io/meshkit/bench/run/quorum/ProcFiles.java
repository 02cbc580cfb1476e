package io.meshkit.bench.run.quorum;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Reads the CPU time, memory and I/O counters of processes from Linux's {@code /proc}, so that benchmarks can report
 * what the servers consume. See proc(5).
 */
public final class ProcFiles {
    /** The length of a clock tick in {@code /proc}. USER_HZ is 100 on every supported platform. */
    private static final long NANOS_PER_TICK = 10_000_000;

    private static final int UTIME_FIELD = 14;
    private static final int STIME_FIELD = 15;

    private final Path root;

    public static ProcFiles ofThisMachine() {
        return new ProcFiles(Path.of("/proc"));
    }

    ProcFiles(Path root) {
        this.root = root;
    }

    /** Returns the user and system CPU time of all threads of a process, or 0 if it has exited. */
    long cpuNanos(long pid) {
        try {
            return cpuNanos(read(Long.toString(pid), "stat"));
        } catch (IOException e) {
            return 0;
        }
    }

    /** Returns the whole machine's CPU time, excluding idle and I/O wait, or 0 if it is unavailable. */
    long machineBusyNanos() {
        try {
            return machineBusyNanos(read("stat"));
        } catch (IOException e) {
            return 0;
        }
    }

    /** Returns a field of {@code /proc/<pid>/status}, such as {@code VmRSS}, in bytes, or 0 if it is missing. */
    public long sizeBytes(long pid, String name) {
        return sizeBytes(readOrEmpty(Long.toString(pid), "status"), name);
    }

    /** Returns a process's counters, with zeros for those that the kernel does not report. */
    KernelCounts counts(long pid) {
        String process = Long.toString(pid);
        String io = readOrEmpty(process, "io");
        long switches = threads(process).stream()
                .mapToLong(
                        thread -> parseField(readOrEmpty(process, "task", thread, "status"), "voluntary_ctxt_switches"))
                .sum();
        // Counts read and write system calls (syscr, syscw) and the bytes passed to writes (wchar). The field
        // write_bytes would overstate them: it counts a whole page-cache block of up to 2 MiB for each small append to
        // a log.
        return new KernelCounts(
                parseField(io, "syscr") + parseField(io, "syscw"), switches, parseField(io, "wchar"), 0);
    }

    /** Returns how long each JIT compiler thread of a JVM has run or has waited for a CPU, by thread id. */
    Map<Long, Long> compilerNanosByThread(long pid) {
        String process = Long.toString(pid);
        Map<Long, Long> nanos = new HashMap<>();
        for (String thread : threads(process)) {
            // Linux cuts the names, such as "C2 CompilerThread0", to 15 characters.
            if (readOrEmpty(process, "task", thread, "comm").contains(" CompilerThre")) {
                String[] fields =
                        readOrEmpty(process, "task", thread, "schedstat").split(" ");
                if (fields.length > 2) {
                    nanos.put(Long.valueOf(thread), Long.parseLong(fields[0]) + Long.parseLong(fields[1]));
                }
            }
        }
        return nanos;
    }

    /** Returns the ids of a process's threads, or an empty list if it has exited. */
    private List<String> threads(String process) {
        try (Stream<Path> threads = Files.list(root.resolve(process).resolve("task"))) {
            return threads.map(thread -> thread.getFileName().toString()).toList();
        } catch (IOException | UncheckedIOException e) {
            return List.of();
        }
    }

    /** Returns the TCP segments and UDP datagrams sent in this network namespace. Linux has no count per process. */
    long sentPackets() {
        long packets = parseField(readOrEmpty("net", "snmp6").replaceAll("[ \t]+", ":"), "Udp6OutDatagrams");
        // Each protocol has a line of names, followed by a line of values.
        List<String> lines = readOrEmpty("net", "snmp").lines().toList();
        for (int i = 0; i + 1 < lines.size(); i += 2) {
            List<String> names = List.of(lines.get(i).split(" "));
            int column = Math.max(names.indexOf("OutSegs"), names.indexOf("OutDatagrams"));
            if (column >= 0) {
                packets += Long.parseLong(lines.get(i + 1).split(" ")[column]);
            }
        }
        return packets;
    }

    private String readOrEmpty(String... path) {
        try {
            return read(path);
        } catch (IOException e) {
            return "";
        }
    }

    /** Returns a process's arguments, or an empty list if it has exited. */
    List<String> commandLine(long pid) {
        try {
            return List.of(read(Long.toString(pid), "cmdline").split("\0"));
        } catch (IOException e) {
            return List.of();
        }
    }

    private String read(String... path) throws IOException {
        Path file = root;
        for (String element : path) {
            file = file.resolve(element);
        }
        return Files.readString(file, StandardCharsets.ISO_8859_1);
    }

    /**
     * Parses the CPU time from {@code /proc/<pid>/stat}. Fields are counted from the last parenthesis, because the
     * process name may contain spaces and parentheses.
     */
    static long cpuNanos(String stat) {
        int nameEnd = stat.lastIndexOf(')');
        if (nameEnd < 0) {
            throw new IllegalArgumentException("no process name: " + stat);
        }
        // proc(5) numbers the fields from 1, and the first one after the name is field 3.
        String[] fields = stat.substring(nameEnd + 1).strip().split(" ");
        return (Long.parseLong(fields[UTIME_FIELD - 3]) + Long.parseLong(fields[STIME_FIELD - 3])) * NANOS_PER_TICK;
    }

    static long machineBusyNanos(String stat) {
        String[] fields =
                stat.lines().findFirst().orElse("").replaceFirst("^cpu +", "").split(" ");
        // Sums user, nice, system, irq, softirq and steal, and skips idle (3) and iowait (4). Guest time is part of
        // user.
        long ticks = 0;
        for (int i = 0; i < Math.min(fields.length, 8); i++) {
            if (i != 3 && i != 4) {
                ticks += Long.parseLong(fields[i]);
            }
        }
        return ticks * NANOS_PER_TICK;
    }

    static long sizeBytes(String status, String name) {
        return parseField(status, name) * 1024;
    }

    private static long parseField(String status, String name) {
        for (String line : status.lines().toList()) {
            if (line.startsWith(name + ":")) {
                String[] parts = line.substring(name.length() + 1).strip().split(" +");
                return Long.parseLong(parts[0]);
            }
        }
        return 0;
    }
}
