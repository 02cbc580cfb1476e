package io.meshkit.jepsen.nemesis;

import io.meshkit.jepsen.cluster.Node;
import io.meshkit.jepsen.disk.SmallDisk;
import io.meshkit.jepsen.os.Capability;
import io.meshkit.process.ConditionPoller;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A fault injector (nemesis) of the Jepsen-style tests that fills the disk of one node. The node may exit with an
 * error, and is restarted once space has been freed. The evidence that the fault took effect is "No space left on
 * device" in the node's log.
 */
final class DiskFullNemesis implements Nemesis {
    private static final String ENOSPC = "No space left on device";

    /** How long to wait for the node to notice the full disk, which happens when it next allocates space. */
    private static final long DETECTION_TIMEOUT_MS = 20_000;

    /** How long to wait for the node to exit after it logs the error. It cannot be restarted before it has exited. */
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(5);

    private static final long POLL_INTERVAL_MS = 50;

    private @Nullable SmallDiskNode victim;

    @Override
    public String name() {
        return "disk-full";
    }

    @Override
    public Set<Capability> requiredCapabilities() {
        return Set.of(Capability.TMPFS);
    }

    @Override
    public void prepare(FaultContext context) throws IOException {
        List<Node> nodes = context.cluster().nodes();
        Node targetNode = nodes.getLast(); // PowerNemesis, which may run in the same test, uses the first node's disk.
        // Give the node a small disk that can be filled. Disable the free-space checks, which would reject so small a
        // disk. Use small log segments, so that the node soon has to allocate another.
        victim = SmallDiskNode.prepare(
                targetNode,
                List.of("raft.free-space-bytes-min=0", "storage.free-bytes-min=0", "raft.log-segment-bytes-max=65536"));
    }

    @Override
    public Injection inject(FaultContext context) throws IOException {
        SmallDiskNode target = victim;
        if (target == null) {
            throw new IllegalStateException("the fault was injected before it was prepared");
        }
        Node node = target.node();
        SmallDisk disk = target.disk();
        node.expectExit();
        long logOffset = Files.exists(node.console()) ? Files.size(node.console()) : 0;
        disk.fill();
        // The callback ends the fault, and returns the evidence that it took effect.
        return new Injection(node.id(), () -> {
            awaitDiskFullError(node, logOffset);
            SequencedMap<String, Long> evidence =
                    Evidence.of("disk-full errors in the node's log", countDiskFullLines(node, logOffset));
            if (node.awaitExit(EXIT_TIMEOUT)) {
                evidence.put("stopped itself", 1L);
            }
            disk.freeSpace();
            node.start();
            return evidence;
        });
    }

    private static void awaitDiskFullError(Node node, long logOffset) throws IOException, InterruptedException {
        ConditionPoller.await(
                DETECTION_TIMEOUT_MS,
                POLL_INTERVAL_MS,
                () -> !node.isRunning() || countDiskFullLines(node, logOffset) != 0);
    }

    /** Counts the "no space" messages in the node's log after the given offset. */
    private static long countDiskFullLines(Node node, long logOffset) throws IOException {
        byte[] log = Files.readAllBytes(node.console());
        int start = (int) Math.min(logOffset, log.length);
        return new String(log, start, log.length - start, StandardCharsets.ISO_8859_1)
                .lines()
                .filter(line -> line.contains(ENOSPC))
                .count();
    }
}
