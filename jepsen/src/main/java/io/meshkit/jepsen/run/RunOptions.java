package io.meshkit.jepsen.run;

import io.meshkit.jepsen.client.Transports;
import io.meshkit.jepsen.cluster.Distribution;
import io.meshkit.process.Conditions;
import java.nio.file.Path;
import java.util.List;

/**
 * The validated options of {@code omnirelay jepsen run}, which runs one fault test.
 *
 * @param workloads the names of the workloads, which share the rate
 * @param nemeses the names of the faults; simultaneous ones are joined by {@code +}
 * @param requiredFaults the faults that must not be skipped, by full name or by the part before the colon
 * @param timeLimitSeconds the duration of the load
 * @param warmUpSeconds the longest duration of the warm-up
 * @param rate the offered operations per second
 * @param threads the number of client threads
 * @param quietMs the time between two faults
 * @param faultMs the mean duration of a fault
 * @param faultDurationsMs the duration of each fault, if they are to run once and in order; empty for a random schedule
 * @param outputDirectory the absolute path of the output directory
 * @param initialVersion the version that the nodes run initially
 * @param applicationRate the test applications' writes per second, or 0 to start none
 * @param conditions the emulated network and disk
 * @param command the command line that repeats the run
 */
record RunOptions(
        List<String> workloads,
        List<String> nemeses,
        List<String> requiredFaults,
        int nodes,
        int timeLimitSeconds,
        int warmUpSeconds,
        double rate,
        int threads,
        Transports transports,
        long seed,
        long quietMs,
        long faultMs,
        List<Long> faultDurationsMs,
        Path outputDirectory,
        Distribution initialVersion,
        double applicationRate,
        Conditions conditions,
        String command) {
    RunOptions {
        workloads = List.copyOf(workloads);
        nemeses = List.copyOf(nemeses);
        requiredFaults = List.copyOf(requiredFaults);
    }

    /**
     * Parses the number of client threads.
     *
     * @param text a number, or a number per node such as {@code 2n}
     * @throws IllegalArgumentException if it is malformed or outside 1–1000
     */
    static int threads(String text, int nodes) {
        boolean perNode = text.endsWith("n");
        String digits = perNode ? text.substring(0, text.length() - 1) : text;
        if (digits.matches("[0-9]{1,4}")) {
            int threads = Integer.parseInt(digits) * (perNode ? nodes : 1);
            if (threads >= 1 && threads <= 1000) {
                return threads;
            }
        }
        throw new IllegalArgumentException(
                "--concurrency: '" + text + "' is neither a number from 1 to 1000 nor a number per node such as 2n");
    }

    /** Returns true if the fault was requested, alone or in a combination. */
    boolean hasFault(String fault) {
        return nemeses.stream()
                .anyMatch(nemesis -> List.of(nemesis.split("\\+")).contains(fault));
    }

    /** Returns true if the fault must not be skipped. */
    boolean requires(String nemesis) {
        return requiredFaults.stream()
                .anyMatch(name -> List.of(nemesis.split("\\+")).stream()
                        .anyMatch(part -> part.equals(name) || part.startsWith(name + ":")));
    }

    /** Returns true for the multi-region test. */
    boolean isMultiRegion() {
        return workloads.contains(MirrorRun.WORKLOAD);
    }

    Path clusterDirectory() {
        return outputDirectory.resolve(NodeLogCollector.CLUSTER_DIRECTORY);
    }

    Path logDirectory() {
        return outputDirectory.resolve(NodeLogCollector.LOG_DIRECTORY);
    }
}
