package io.meshkit.server.quorum.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.storage.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Flips a byte in each kind of file that a data directory has, once while the member runs and once while it is stopped.
 * Each flip must end with three healthy members, and no write may be lost. The properties {@code flip.seed} and
 * {@code flip.rounds} choose the members, files, offsets and bits, and {@code flip.only} the kinds of file.
 */
@Tag("nightly")
class FlippedByteIT {

    private static final long SEED = Long.getLong("flip.seed", 1);
    private static final int ROUNDS = Integer.getInteger("flip.rounds", 1);
    private static final String ONLY = System.getProperty("flip.only", ".*");

    private final Random random = new Random(SEED);
    private final List<String> flips = new ArrayList<>();

    @TempDir
    Path directory;

    @Test
    void flippedByteInAnyFile_endsWithThreeHealthyMembersAndNoLostWrite() throws Exception {
        try (DamagedQuorum damaged = new DamagedQuorum(directory)) {
            prepare(damaged, "node-1");
            damaged.awaitHealthy();
            List<String> kinds = damaged.files("node-1").stream()
                    .map(FlippedByteIT::kind)
                    .distinct()
                    .toList();
            assertThat(kinds).contains("identity", "raft-meta", "log_N-N", "log_inprogress_N", "N.sst", "MANIFEST-N");
            for (int round = 0; round < ROUNDS; round++) {
                for (String kind : kinds) {
                    if (kind.matches(ONLY)) {
                        flipAndRecover(damaged, kind, true);
                        flipAndRecover(damaged, kind, false);
                    }
                }
            }
            damaged.assertNothingLost();
        } catch (Exception | AssertionError e) {
            throw new AssertionError("with -Dflip.seed=" + SEED + ", after:\n" + String.join("\n", flips), e);
        }
    }

    private static void prepare(DamagedQuorum damaged, String node) throws InterruptedException {
        damaged.write(60);
        damaged.flush(node);
        damaged.write(60);
    }

    private void flipAndRecover(DamagedQuorum damaged, String kind, boolean whileRunning) throws Exception {
        String node = damaged.quorum.nodes().get(random.nextInt(3));
        boolean leads = random.nextBoolean();
        prepare(damaged, node);
        if (leads) {
            damaged.quorum.makeLeader(node);
        }
        String circumstances = node + (leads ? ", leading" : "") + (whileRunning ? ", running: " : ", stopped: ");
        if (whileRunning) {
            flip(damaged, node, kind, circumstances);
            damaged.awaitHealthy();
            // Damage that a scrub does not look for must not prevent the next start either.
            damaged.quorum.stop(node);
        } else {
            damaged.quorum.stop(node);
            flip(damaged, node, kind, circumstances);
        }
        damaged.quorum.startInJvm(node, "node.initial-state=existing");
        damaged.awaitHealthy();
        // Otherwise the member would soon conclude that its disk keeps failing.
        DurableFiles.deleteTree(damaged.data(node).resolve("damaged"));
        for (String other : damaged.quorum.nodes()) {
            assertThat(damaged.data(other).resolve("damaged")).doesNotExist();
        }
    }

    private void flip(DamagedQuorum damaged, String node, String kind, String circumstances) throws IOException {
        double which = random.nextDouble();
        double where = random.nextDouble();
        int mask = random.nextBoolean() ? 0xff : 1 << random.nextInt(Byte.SIZE);
        List<Path> files = damaged.files(node).stream()
                .filter(file -> kind(file).equals(kind))
                .toList();
        String done = "there is no " + kind;
        if (!files.isEmpty()) {
            Path file = files.get((int) (which * files.size()));
            long offset = (long) (where * usedBytes(file));
            DamagedQuorum.flip(file, offset, mask);
            done = file.getFileName() + " at " + offset + " with mask " + mask;
        }
        flips.add(circumstances + done);
        System.out.println(flips.getLast());
    }

    /** The length without the zeros by which Ratis extends a file, apart from a few. */
    private static long usedBytes(Path file) throws IOException {
        try {
            byte[] bytes = Files.readAllBytes(file);
            int end = bytes.length;
            while (end > 0 && bytes[end - 1] == 0) {
                end--;
            }
            return Math.min(bytes.length, end + 16);
        } catch (NoSuchFileException e) {
            return 0;
        }
    }

    private static String kind(Path file) {
        return file.getFileName().toString().replaceAll("\\d+", "N");
    }
}
