package io.meshkit.jepsen.run;

import io.meshkit.jepsen.nemesis.Nemeses;
import java.util.ArrayList;
import java.util.List;

/** The faults that take turns in one run of the matrix. Start, warm-up and judging take longer than a fault, and are shared. */
record FaultGroup(List<String> faults) {
    /** Between the quorum's recovery and the next fault. */
    private static final long QUIET_SECONDS = 5;

    /** Every fault is in one group, of at most that size. */
    static List<FaultGroup> of(List<String> faults, int sizeMax) {
        List<List<String>> groups = new ArrayList<>();
        List<String> open = new ArrayList<>();
        for (String fault : faults) {
            if (Nemeses.of(fault).needsOwnRun()) {
                groups.add(List.of(fault));
                continue;
            }
            if (open.isEmpty() || open.size() == sizeMax) {
                open = new ArrayList<>();
                groups.add(open);
            }
            open.add(fault);
        }
        return groups.stream().map(group -> new FaultGroup(List.copyOf(group))).toList();
    }

    /** For the run's directory. */
    String name() {
        return String.join("_", faults).replace(':', '-');
    }

    /** The length of the load, unless recoveries make it longer. */
    long seconds(int perFault) {
        return faults.size() == 1
                ? Math.max(
                        perFault, 2 * Nemeses.of(faults.getFirst()).needsLoad().toSeconds())
                : faults.size() * (turnSeconds(perFault) + QUIET_SECONDS) + QUIET_SECONDS;
    }

    /** As long in all as a fault lasts at most in a run of its own. */
    private static long turnSeconds(int perFault) {
        return Math.ceilDiv(perFault, 2);
    }

    /** Options of {@code jepsen run}. */
    List<String> options(int secondsPerFault) {
        List<String> options = new ArrayList<>(
                List.of("--nemesis=" + String.join(",", faults), "--time-limit=" + seconds(secondsPerFault)));
        if (faults.size() > 1) {
            options.add("--quiet=" + QUIET_SECONDS * 1_000);
            faults.forEach(fault -> options.add("--steps=" + turnSeconds(secondsPerFault) * 1_000));
        }
        return options;
    }
}
