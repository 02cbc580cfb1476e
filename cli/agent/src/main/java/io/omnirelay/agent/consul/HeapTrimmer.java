package io.omnirelay.agent.consul;

/**
 * Keeps the agent's heap near the size of its live data. The stacks of waiting queries are promoted to the old
 * generation, and the serial collector grows that up to the maximum heap size before it collects it. This class
 * therefore starts a full collection whenever the heap's use has grown by half since the last one.
 */
final class HeapTrimmer {
    /** The launcher sets this property together with a small young generation, without which the rule is wrong. */
    private static final String ENABLED = "omnirelay.trimHeap";

    private static final long CHECK_INTERVAL_MS = 1_000;

    private HeapTrimmer() {}

    /** Starts a thread that runs until the process exits, if the launcher has enabled it. */
    static void start() {
        if (Boolean.getBoolean(ENABLED)) {
            Thread.ofVirtual().name("heap-trimmer").start(HeapTrimmer::run);
        }
    }

    private static void run() {
        long liveBytes = 0;
        try {
            while (true) {
                Thread.sleep(CHECK_INTERVAL_MS);
                if (usedBytes() > liveBytes + liveBytes / 2) {
                    System.gc();
                    liveBytes = usedBytes();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static long usedBytes() {
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
