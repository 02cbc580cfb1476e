package io.meshkit.bench.systems;

import java.util.Arrays;
import java.util.stream.Collectors;

/** The workloads that {@code bench run} can measure, with their names on the command line. */
public enum Workload {
    /** Overwrites an existing key with a new value. */
    PUT("put", Kind.LOOP),
    /** Reads one key with the strongest consistency that the system offers. */
    READ_LINEARIZABLE("read-linearizable", Kind.LOOP),
    /** Reads one key from the local state of the node that is called. */
    READ_LOCAL("read-local", Kind.LOOP),
    /** Lists 1,000 records in two pages, linearizably. */
    LIST("list", Kind.LOOP),
    /** Four linearizable reads for each put. */
    MIXED("mixed", Kind.LOOP),
    /** Renews one lease in each call. */
    KEEP_ALIVE("keep-alive", Kind.LEASES),
    /** Writes while many watches cover all keys, and measures the deliveries. */
    WATCH("watch", Kind.WATCH),
    /** Times the interval from killing the leader until the next acknowledged put. */
    FAILOVER("failover", Kind.TIME),
    /** Times the interval from restarting all nodes until the first acknowledged put. */
    START("start", Kind.TIME),
    /** Sends single puts at a low, fixed rate, beginning right after all nodes start. */
    TRICKLE("trickle", Kind.TRICKLE),
    /** Starts many simulated application instances at once, each with a connection, a lease and a watch. */
    FLEET("fleet", Kind.FLEET);

    /** How a workload is measured. */
    public enum Kind {
        /** Repeats an operation with a fixed number of calls in flight (a closed loop), or at a fixed rate. */
        LOOP,
        /** Like {@link #LOOP}, on leases that are granted for the measurement. */
        LEASES,
        /** Runs a loop of puts, and measures their delivery to watches. */
        WATCH,
        /** Times one recovery in each round. */
        TIME,
        /** Restarts the nodes for each rate, and measures successive time windows. */
        TRICKLE,
        /** Measures the phases of a simulated fleet of clients, on one system at a time. */
        FLEET;

        /** Returns true if the workload restarts the system's processes. */
        public boolean restartsNodes() {
            return this == TIME || this == TRICKLE || this == FLEET;
        }
    }

    private final String label;
    private final Kind kind;

    Workload(String label, Kind kind) {
        this.label = label;
        this.kind = kind;
    }

    public String label() {
        return label;
    }

    public Kind kind() {
        return kind;
    }

    /**
     * Returns the workload with this label.
     *
     * @throws IllegalArgumentException if the label is unknown
     */
    public static Workload fromLabel(String label) {
        for (Workload workload : values()) {
            if (workload.label.equals(label)) {
                return workload;
            }
        }
        throw new IllegalArgumentException("'" + label + "' is not one of "
                + Arrays.stream(values()).map(Workload::label).collect(Collectors.joining(", ")));
    }
}
