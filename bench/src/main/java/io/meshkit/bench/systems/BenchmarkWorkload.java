package io.meshkit.bench.systems;

/** The workloads that {@code bench run} can measure, with their names on the command line. */
public enum BenchmarkWorkload implements Labeled {
    /** Overwrites an existing key with a new value. */
    PUT(Kind.LOOP),
    /** Reads one key with the strongest consistency that the system offers. */
    READ_LINEARIZABLE(Kind.LOOP),
    /** Reads one key from the local state of the node that is called. */
    READ_LOCAL(Kind.LOOP),
    /** Lists 1,000 records in two pages, linearizably. */
    LIST(Kind.LOOP),
    /** Four linearizable reads for each put. */
    MIXED(Kind.LOOP),
    /** Renews one lease in each call. */
    KEEP_ALIVE(Kind.LEASES),
    /** Writes while many watches cover all keys, and measures the deliveries. */
    WATCH(Kind.WATCH),
    /** Times the interval from killing the leader until the next acknowledged put. */
    FAILOVER(Kind.TIME),
    /** Times the interval from restarting all nodes until the first acknowledged put. */
    START(Kind.TIME),
    /** Sends single puts at a low, fixed rate, beginning right after all nodes start. */
    TRICKLE(Kind.TRICKLE),
    /** Starts many simulated application instances at once, each with a connection, a lease and a watch. */
    FLEET(Kind.FLEET);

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

    private final Kind kind;

    BenchmarkWorkload(Kind kind) {
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }
}
