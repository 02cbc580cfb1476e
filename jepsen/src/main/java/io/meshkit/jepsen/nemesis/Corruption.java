package io.meshkit.jepsen.nemesis;

import io.meshkit.api.RegistryException;
import io.meshkit.jepsen.checker.registry.DiskToleranceChecker;
import io.meshkit.jepsen.cluster.Node;
import io.meshkit.jepsen.disk.BitFlip;
import io.meshkit.process.ConditionPoller;
import io.meshkit.storage.DurableFiles;
import io.meshkit.v1.Scrub;
import io.meshkit.v1.ScrubServiceGrpc;
import io.meshkit.v1.StartScrubRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SequencedMap;

/**
 * A fault for the Jepsen-style tests: corrupts a node's disk by flipping a bit in its data files. Healing the fault
 * repairs nothing. It waits for the node to recover by itself, which means that it serves, votes and passes a scrub (an
 * integrity check of its data).
 */
final class Corruption {
    /** Files whose content does not matter: locks, and RocksDB's text log. */
    private static final List<String> IGNORED_FILES = List.of("LOCK", "lock", "LOG", "in_use.lock");

    /** The directory to which a node moves data that it found damaged. */
    private static final String DAMAGED_DIRECTORY = "damaged";

    private static final Duration SCRUB_TIMEOUT = Duration.ofSeconds(20);
    private static final long POLL_INTERVAL_MS = 200;
    private static final int FLIP_ATTEMPTS_MAX = 5;

    private Corruption() {}

    /**
     * Kills the node, flips a bit in a random data file and restarts it. The node need not notice, since some bits are
     * unused.
     */
    static Injection injectWhileDown(FaultContext context, Node node) throws IOException, InterruptedException {
        node.kill();
        BitFlip flip = BitFlip.flip(
                node.data(),
                file -> !file.startsWith(DAMAGED_DIRECTORY)
                        && !IGNORED_FILES.contains(String.valueOf(file.getFileName())),
                context.random());
        node.start();
        return new Injection(node.id() + " " + flip.position(), () -> evidence(node, awaitRecovery(context, node)));
    }

    /** Corrupts a RocksDB table file of the running node. It counts as recovered only once the damage is gone. */
    static Injection injectWhileRunning(FaultContext context, Node node) throws IOException {
        BitFlip flip = flipInTable(context, node);
        return new Injection(
                node.id() + " " + flip.position(),
                () -> evidence(node, awaitRecovery(context, node) && !flip.isStillDamaged()));
    }

    private static BitFlip flipInTable(FaultContext context, Node node) throws IOException {
        for (int attempt = 1; ; attempt++) {
            // A snapshot flushes the store, so that there are table files.
            InstallNemesis.createSnapshot(context.cluster(), node);
            Path store = Path.of("db", new DataFiles(node).storeName());
            try {
                return BitFlip.flip(
                        node.data(),
                        file -> file.startsWith(store) && file.toString().endsWith(".sst"),
                        context.random());
            } catch (IOException | UncheckedIOException e) {
                // The running node may have just deleted a file.
                if (attempt == FLIP_ATTEMPTS_MAX) {
                    throw e;
                }
            }
        }
    }

    private static boolean awaitRecovery(FaultContext context, Node node) throws InterruptedException {
        // Stop polling early if the node has exited, which counts as a failure to recover.
        return ConditionPoller.await(
                        WipeNemesis.RECOVERY_TIMEOUT_MS,
                        POLL_INTERVAL_MS,
                        () -> !node.isRunning()
                                || (WipeNemesis.servesAndVotes(context, node) && passesScrub(context, node)))
                && node.isRunning();
    }

    private static boolean passesScrub(FaultContext context, Node node) {
        StartScrubRequest request = StartScrubRequest.newBuilder()
                .setWaitMs(SCRUB_TIMEOUT.toMillis())
                .build();
        try {
            Scrub scrub = context.cluster()
                    .call(node.id(), SCRUB_TIMEOUT, ScrubServiceGrpc.getStartScrubMethod(), request)
                    .getScrub();
            return scrub.getState() == Scrub.State.PASSED;
        } catch (RegistryException e) {
            return false;
        }
    }

    /** Returns the counters that show the fault's effect in the test report. */
    private static SequencedMap<String, Long> evidence(Node node, boolean hasRecovered) throws IOException {
        SequencedMap<String, Long> evidence = Evidence.of("bits flipped", 1);
        Path damagedDirectory = node.data().resolve(DAMAGED_DIRECTORY);
        if (!hasRecovered) {
            evidence.put(DiskToleranceChecker.NOT_RECOVERED_KEY, 1L);
        } else if (Files.exists(damagedDirectory)) {
            evidence.put("replaced its data", 1L);
            // The node has moved its damaged data aside and fetched a new copy. Delete the damaged data, because a node
            // refuses to start if it finds that it has replaced its data several times in a day.
            DurableFiles.deleteTree(damagedDirectory);
        }
        return evidence;
    }
}
