package io.omnirelay.cli.quorum.process;

import java.util.ArrayList;
import java.util.List;

/**
 * The JVM flags with which nodes are started. The launcher script has the same flags. They are tuned for two cores, on
 * which the figures below were measured (docs/adr/tuning.md). No flag selects a collector, so the JVM chooses G1 there.
 */
public final class NodeFlags {
    static final List<String> COMMON_FLAGS = List.of(
            "-Xms128m",
            "-Xmx1g",
            // Mutations allocate many small objects. The AOT cache must be created with the same flag.
            "-XX:+UseCompactObjectHeaders",
            // Lets another node become the leader.
            "-XX:+ExitOnOutOfMemoryError",
            // On a saturated machine, collections wait for the CPU, and G1 would grow a heap that is half empty.
            "-XX:GCTimeRatio=4",
            // These two return the memory that a burst of load has used.
            "-XX:MaxHeapFreeRatio=50",
            "-XX:G1PeriodicGCInterval=120000",
            // Live objects fill half of such a small heap, so G1 would run one marking cycle after another.
            "-XX:-G1UseAdaptiveIHOP",
            "-XX:InitiatingHeapOccupancyPercent=70",
            // With less inlining, C2 compiles in a third of the time. With the JVM's defaults, the first minute under
            // load is a third slower, a node needs 70 MiB more, and a warm node is at most 5 % faster.
            "-XX:FreqInlineSize=50",
            "-XX:InlineSmallCode=500",
            "-XX:MaxInlineLevel=6",
            // Initializing the flight recorder takes 3 % of the start-up time.
            "-Dio.netty.jfr.enabled=false",
            // HTTP/3 allocates a buffer for each packet, and tracing them takes 5 % of the time of its threads.
            "-Dio.netty.leakDetection.level=disabled");

    /** Huge pages save a single write about 10 % of its time. Trimming returns the memory of the compilers. */
    static final List<String> LINUX_FLAGS =
            List.of("-XX:+UseTransparentHugePages", "-Xlog:pagesize=off", "-XX:TrimNativeHeapInterval=30000");

    /**
     * Flags that tune how the JIT compiler uses the profile in the ahead-of-time (AOT) cache. They are passed only
     * together with a cache. A JVM that does not know them cannot have created a cache, so it never receives them.
     */
    public static final List<String> AOT_FLAGS = List.of(
            "-XX:+UnlockDiagnosticVMOptions",
            // C1 compiles the training run's methods after 16 to 32 calls instead of 128 or more. Compiling even
            // earlier delays a quorum's start as much as it speeds up a fleet's.
            "-XX:Tier0InvokeNotifyFreqLog=4",
            "-XX:Tier0ProfileDelayFactor=0.1",
            // C1 adds its slow profiling counters after 8,000 calls, and C2 compiles after 2,000 more. With 4,000 calls
            // and the default for loops, a quorum starts a third more slowly.
            "-XX:Tier2InvokeNotifyFreqLog=13",
            "-XX:Tier2BackedgeNotifyFreqLog=21",
            "-XX:Tier2ProfileDelayFactor=20",
            "-XX:Tier4InvocationThreshold=2000",
            // Allows three C1 threads. A single one gets so little CPU time that a new node interprets for seconds.
            "-XX:CICompilerCount=9",
            // A new thread would inherit the low priority that the server's CompilerPriority gives to C2.
            "-XX:-UseDynamicNumberOfCompilerThreads");

    private NodeFlags() {}

    /**
     * Returns all JVM flags for a node.
     *
     * @param cacheFlags the flags that select an AOT cache; empty if there is none
     */
    public static List<String> build(List<String> cacheFlags) {
        List<String> flags = new ArrayList<>(COMMON_FLAGS);
        if (System.getProperty("os.name").equals("Linux")) {
            flags.addAll(LINUX_FLAGS);
        }
        if (!cacheFlags.isEmpty()) {
            flags.addAll(AOT_FLAGS);
            flags.addAll(cacheFlags);
        }
        return flags;
    }
}
