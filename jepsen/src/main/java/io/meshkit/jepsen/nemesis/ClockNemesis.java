package io.meshkit.jepsen.nemesis;

import com.google.protobuf.Timestamp;
import io.meshkit.jepsen.clock.FakeClock;
import io.meshkit.jepsen.cluster.Node;
import io.meshkit.jepsen.os.Capability;
import io.meshkit.jepsen.os.Libraries;
import io.meshkit.v1.GetQuorumStatusResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Injects clock faults: it offsets one node's wall clock with libfaketime, and resets it when the fault is healed. The
 * evidence that the fault took effect is the time that the node reports.
 */
final class ClockNemesis implements Nemesis {
    private static final int HUNDRED_DAYS_SECONDS = 100 * 24 * 60 * 60;

    private final String name;
    private final List<Integer> offsetsSeconds;
    private final boolean needsSeparateRun;
    private final Map<String, FakeClock> clocks = new ConcurrentHashMap<>();

    private ClockNemesis(String name, List<Integer> offsetsSeconds, boolean needsSeparateRun) {
        this.name = name;
        this.offsetsSeconds = offsetsSeconds;
        this.needsSeparateRun = needsSeparateRun;
    }

    static ClockNemesis small() {
        return new ClockNemesis("clock", List.of(-40, -7, 7, 40, 300), false);
    }

    /**
     * Returns a nemesis that offsets the clock by 100 days. It cannot share a test run with other faults, because a
     * wrong timestamp in the Raft log would outlast the fault.
     */
    static ClockNemesis large() {
        return new ClockNemesis("clock:days", List.of(-HUNDRED_DAYS_SECONDS, HUNDRED_DAYS_SECONDS), true);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public boolean needsSeparateRun() {
        return needsSeparateRun;
    }

    @Override
    public Set<Capability> requiredCapabilities() {
        return Set.of(Capability.FAKETIME);
    }

    @Override
    public void prepare(FaultContext context) throws IOException {
        Path library = Libraries.findFaketime().orElseThrow();
        context.cluster().addNodeInitializer(node -> {
            FakeClock clock;
            try {
                clock = FakeClock.create(node.directory().resolve("faketime"));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            node.setEnvironment(clock.environment(library));
            clocks.put(node.id(), clock);
        });
    }

    @Override
    public Injection inject(FaultContext context) throws IOException {
        Node node = context.pickVictim();
        FakeClock clock = clocks.get(node.id());
        if (clock == null) {
            throw new IllegalStateException("the fault was injected before it was prepared");
        }
        int offsetSeconds = context.pick(offsetsSeconds);
        clock.setOffset(offsetSeconds);
        // The lambda runs later to heal the fault.
        return new Injection(node.id() + " by " + offsetSeconds + " s", () -> {
            long reportedOffset = reportedOffsetSeconds(context, node);
            clock.setOffset(0);
            // The tolerance covers the duration of the call.
            boolean offsetConfirmed = Math.abs(reportedOffset - offsetSeconds) <= 3;
            return Evidence.of(
                    "seconds that the node's clock was off, as reported by the node",
                    offsetConfirmed ? Math.abs(reportedOffset) : 0);
        });
    }

    private static long reportedOffsetSeconds(FaultContext context, Node node) {
        GetQuorumStatusResponse status = context.cluster().queryStatuses().get(node.id());
        if (status == null) {
            return 0;
        }
        Timestamp reported = status.getTime();
        return Math.round(reported.getSeconds() + reported.getNanos() / 1e9 - System.currentTimeMillis() / 1e3);
    }
}
