package io.omnirelay.cli.doctor;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads memory, swap, open-file limits and clock synchronization from Linux, for {@code omnirelay doctor}. On other
 * systems these checks report that they could not run.
 */
public final class MachineProbe {
    private static final Pattern KIB_LINE = Pattern.compile("(?m)^(\\w+):\\s+(\\d+) kB$");
    private static final Pattern OPEN_FILES = Pattern.compile("(?m)^Max open files\\s+(\\d+|unlimited)");
    private static final Pattern MAX_HEAP_FLAG = Pattern.compile("-Xmx(\\d+)([kKmMgG]?)");

    private MachineProbe() {}

    /**
     * Checks memory, clock synchronization and socket buffers.
     *
     * @param peakDemandBytes the peak memory that the registry nodes on this machine may use together
     */
    public static List<Finding> probeMachine(long peakDemandBytes) {
        Map<String, Long> memory = readByteSizes(Path.of("/proc/meminfo"));
        Long total = memory.get("MemTotal");
        Long available = memory.get("MemAvailable");
        return List.of(
                total == null || available == null
                        ? DoctorCheck.MEMORY.unknown(
                                "this machine", "failed to read the memory size from /proc/meminfo")
                        : MachineChecks.checkMemory(total, available, peakDemandBytes),
                MachineChecks.checkClockSync(
                        SystemCommand.output("timedatectl", "show", "-p", "NTPSynchronized", "--value")),
                probeSocketBuffers());
    }

    private static Finding probeSocketBuffers() {
        try {
            return MachineChecks.checkSocketBuffers(
                    readNumber("/proc/sys/net/core/rmem_max"), readNumber("/proc/sys/net/core/wmem_max"));
        } catch (IOException | NumberFormatException e) {
            return DoctorCheck.SOCKET_BUFFERS.unknown(
                    "this machine", "failed to read the limits from /proc/sys/net/core");
        }
    }

    /** Reads the file in one call, because Linux ends a number in /proc/sys after the first. */
    private static long readNumber(String file) throws IOException {
        return Long.parseLong(String.join("", Files.readAllLines(Path.of(file))).strip());
    }

    /** Checks the swap usage and the open-file limit of a node's process. */
    public static List<Finding> probeProcess(String node, long pid, Map<String, String> settings) {
        Path process = Path.of("/proc", Long.toString(pid));
        List<Finding> findings = new ArrayList<>();
        Long swappedBytes = readByteSizes(process.resolve("status")).get("VmSwap");
        findings.add(
                swappedBytes == null
                        ? DoctorCheck.SWAP.unknown(node, "failed to read the swap usage from /proc for process " + pid)
                        : MachineChecks.checkSwap(node, swappedBytes));
        OptionalLong limit = parseOpenFileLimit(readOrEmpty(process.resolve("limits")));
        findings.add(
                limit.isEmpty()
                        ? DoctorCheck.OPEN_FILES.unknown(
                                node, "failed to read the limit on open files from /proc for process " + pid)
                        : MachineChecks.checkOpenFiles(node, limit.getAsLong(), settings));
        return findings;
    }

    static OptionalLong parseOpenFileLimit(String limits) {
        Matcher limit = OPEN_FILES.matcher(limits);
        if (!limit.find()) {
            return OptionalLong.empty();
        }
        return OptionalLong.of(limit.group(1).equals("unlimited") ? Long.MAX_VALUE : Long.parseLong(limit.group(1)));
    }

    /** Returns the heap size in bytes from the last {@code -Xmx} flag, or 0 if there is none. */
    public static long maxHeapBytes(List<String> flags) {
        long heap = 0;
        for (String flag : flags) {
            Matcher size = MAX_HEAP_FLAG.matcher(flag);
            if (size.matches()) {
                heap = Long.parseLong(size.group(1))
                        << switch (size.group(2)) {
                            case "k", "K" -> 10;
                            case "m", "M" -> 20;
                            case "g", "G" -> 30;
                            default -> 0;
                        };
            }
        }
        return heap;
    }

    /** Returns the {@code OMNIRELAY_*} environment variables of a process, which override its configuration file. */
    public static Map<String, String> environment(long pid) {
        Map<String, String> variables = new HashMap<>();
        for (String variable :
                readOrEmpty(Path.of("/proc", Long.toString(pid), "environ")).split("\0")) {
            int equals = variable.indexOf('=');
            if (equals > 0 && variable.startsWith("OMNIRELAY_")) {
                variables.put(variable.substring(0, equals), variable.substring(equals + 1));
            }
        }
        return variables;
    }

    private static Map<String, Long> readByteSizes(Path file) {
        Map<String, Long> sizes = new HashMap<>();
        KIB_LINE.matcher(readOrEmpty(file))
                .results()
                .forEach(size -> sizes.put(size.group(1), Long.parseLong(size.group(2)) << 10));
        return sizes;
    }

    private static String readOrEmpty(Path file) {
        try {
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        } catch (IOException e) {
            return "";
        }
    }
}
