package io.omnirelay.cli.quorum.process;

import java.util.ArrayList;
import java.util.List;

/**
 * The JVM flags with which nodes are started. The launcher script has the same flags, and docs/adr/0052-jvm-raft-and-store-defaults.md explains them.
 */
public final class NodeFlags {
    static final List<String> COMMON_FLAGS = List.of(
            "-Xms128m",
            "-Xmx1g",
            "-XX:+UseCompactObjectHeaders",
            "-XX:+ExitOnOutOfMemoryError",
            "-XX:GCTimeRatio=4",
            "-XX:MaxHeapFreeRatio=50",
            "-XX:G1PeriodicGCInterval=120000",
            "-XX:-G1UseAdaptiveIHOP",
            "-XX:InitiatingHeapOccupancyPercent=70",
            "-XX:FreqInlineSize=50",
            "-XX:InlineSmallCode=500",
            "-XX:MaxInlineLevel=6",
            "-Dio.netty.jfr.enabled=false",
            "-Dio.netty.leakDetection.level=disabled");

    static final List<String> LINUX_FLAGS =
            List.of("-XX:+UseTransparentHugePages", "-Xlog:pagesize=off", "-XX:TrimNativeHeapInterval=30000");

    /**
     * Flags that tune how the JIT compiler uses the profile in the ahead-of-time (AOT) cache. They are passed only
     * together with a cache. A JVM that does not know them cannot have created a cache, so it never receives them.
     */
    public static final List<String> AOT_FLAGS = List.of(
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:Tier0InvokeNotifyFreqLog=4",
            "-XX:Tier0ProfileDelayFactor=0.1",
            "-XX:Tier2InvokeNotifyFreqLog=13",
            "-XX:Tier2BackedgeNotifyFreqLog=21",
            "-XX:Tier2ProfileDelayFactor=20",
            "-XX:Tier4InvocationThreshold=2000",
            "-XX:CICompilerCount=9",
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
