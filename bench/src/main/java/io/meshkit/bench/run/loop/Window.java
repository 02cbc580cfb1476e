package io.meshkit.bench.run.loop;

import io.meshkit.bench.run.quorum.CpuMeter;
import io.meshkit.bench.run.quorum.KernelCounts;
import io.meshkit.bench.run.quorum.LocalNodes;
import java.time.Duration;

/** What a loop did within one window, and what that cost. */
public record Window(Tally tally, CpuMeter.Spent spent, KernelCounts counts) {
    /** Longer than any call's deadline: what has not ended by then never will. */
    private static final long DRAIN_MS = 15_000;

    /** A load that is in progress. */
    public interface Loop {
        /** Forgets the successes so far. */
        void beginWindow();

        /** @param drainMs how long to wait for what is still in progress */
        Tally endWindow(long drainMs) throws InterruptedException;
    }

    /** Measures a loop that is warm, and ends it. */
    public static Window of(Loop loop, LocalNodes nodes, Duration duration) throws InterruptedException {
        KernelCounts before = nodes.counts();
        loop.beginWindow();
        CpuMeter meter = new CpuMeter(nodes);
        Thread.sleep(duration.toMillis());
        CpuMeter.Spent spent = meter.spent();
        Tally tally = loop.endWindow(DRAIN_MS);
        return new Window(tally, spent, nodes.counts().since(before));
    }
}
