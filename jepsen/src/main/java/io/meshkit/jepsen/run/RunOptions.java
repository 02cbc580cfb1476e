package io.meshkit.jepsen.run;

import io.meshkit.jepsen.client.Transports;
import io.meshkit.jepsen.cluster.Distribution;
import java.nio.file.Path;
import java.util.List;

/**
 * The options of a run.
 *
 * @param workloads        by name; they share the rate
 * @param nemeses          by name; simultaneous ones are joined by {@code +}
 * @param required         those that must not be skipped, by name or by its part before the colon
 * @param nodes            3, 5 or 7
 * @param timeLimitSeconds duration of the load, > 0
 * @param warmUpSeconds    longest duration of the warm-up, > 0
 * @param rate             offered operations per second, > 0
 * @param threads          number of simultaneous clients, > 0
 * @param transports       of the clients
 * @param seed             for the operations and the faults
 * @param quietMs          time between two faults
 * @param faultMs          mean duration of a fault
 * @param stepsMs          duration of each of the nemeses, which then come once and in order; empty: random rounds
 * @param out              directory for all results; absolute
 * @param first            the version that every node runs at first
 * @param writes           writes per second by applications; 0 for no applications
 * @param command          the command that repeats the run
 */
record RunOptions(
        List<String> workloads,
        List<String> nemeses,
        List<String> required,
        int nodes,
        int timeLimitSeconds,
        int warmUpSeconds,
        double rate,
        int threads,
        Transports transports,
        long seed,
        long quietMs,
        long faultMs,
        List<Long> stepsMs,
        Path out,
        Distribution first,
        double writes,
        String command) {
    RunOptions {
        workloads = List.copyOf(workloads);
        nemeses = List.copyOf(nemeses);
        required = List.copyOf(required);
    }

    /**
     * The number of simultaneous clients.
     *
     * @param text a number, or a multiple of the nodes as in {@code 2n}
     * @throws IllegalArgumentException if it is neither, or outside 1–1000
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
                "--concurrency: '" + text + "' is neither 1–1000 nor a number per node such as 2n");
    }

    /** Whether that fault is requested, alone or with others. */
    boolean hasFault(String fault) {
        return nemeses.stream()
                .anyMatch(nemesis -> List.of(nemesis.split("\\+")).contains(fault));
    }

    /** Whether a nemesis must not be skipped. */
    boolean requires(String nemesis) {
        return required.stream()
                .anyMatch(name -> List.of(nemesis.split("\\+")).stream()
                        .anyMatch(part -> part.equals(name) || part.startsWith(name + ":")));
    }

    /** Whether it is a run of two regions. */
    boolean isMirror() {
        return workloads.contains(MirrorRun.WORKLOAD);
    }
}
