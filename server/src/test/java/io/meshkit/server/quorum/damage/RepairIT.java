package io.meshkit.server.quorum.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.server.process.TestQuorum;
import io.meshkit.storage.DurableFiles;
import io.meshkit.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What members do about a damaged store, alone and together with other failures. */
class RepairIT {

    @TempDir
    Path directory;

    @Test
    void damagedLeaderAndFollower_areRepairedOneAfterTheOther() throws Exception {
        try (DamagedQuorum damaged = new DamagedQuorum(directory)) {
            damaged.write(50);
            damaged.quorum.makeLeader("node-1");
            damaged.damageStore("node-1");
            damaged.damageStore("node-2");
            assertThat(damaged.passesScrub("node-1")).isFalse();
            assertThat(damaged.passesScrub("node-2")).isFalse();

            damaged.awaitHealthy();
            damaged.assertNothingLost();
            for (String node : new String[] {"node-1", "node-2"}) {
                Path copy =
                        DurableFiles.list(damaged.data(node).resolve("damaged")).getFirst();
                assertThat(copy.resolve("reason")).content().contains(".sst is corrupted");
                assertThat(copy.resolve("db")).isNotEmptyDirectory();
            }
            assertThat(damaged.data("node-3").resolve("damaged")).doesNotExist();
        }
    }

    @Test
    @Tag("nightly")
    void damagedMember_keepsVotingAndKeepsItsData_whileAnotherIsDown() throws Exception {
        try (DamagedQuorum damaged = new DamagedQuorum(directory)) {
            TestQuorum quorum = damaged.quorum;
            damaged.write(50);
            quorum.makeLeader("node-1");
            quorum.stop("node-3");
            damaged.damageStore("node-1");
            assertThat(damaged.passesScrub("node-1")).isFalse();

            Await.every(100)
                    .until(() -> damaged.corruption("node-2", "node-1")
                            .filter(message -> message.contains("still votes"))
                            .isPresent());
            damaged.write(50);
            assertThat(quorum.leader()).isEqualTo("node-2");
            assertThat(quorum.statusOf("node-1").getReady()).isFalse();
            assertThat(damaged.data("node-1").resolve("damaged")).doesNotExist();

            quorum.startInJvm("node-3");
            damaged.awaitHealthy();
            damaged.assertNothingLost();
        }
    }

    @Test
    @Tag("nightly")
    void damagedMember_withoutRoomForASecondCopy_keepsVoting() throws Exception {
        try (DamagedQuorum damaged = new DamagedQuorum(directory)) {
            TestQuorum quorum = damaged.quorum;
            damaged.write(50);
            quorum.stop("node-1");
            quorum.startInJvm("node-1", "storage.free-bytes-min=" + (1L << 40));
            quorum.awaitReady("node-1");
            damaged.damageStore("node-1");
            assertThat(damaged.passesScrub("node-1")).isFalse();

            Await.every(100)
                    .until(() -> damaged.corruption("node-2", "node-1")
                            .filter(message -> message.contains("still votes") && message.contains("free disk space"))
                            .isPresent());
            assertThat(damaged.data("node-1").resolve("corrupted")).doesNotExist();

            quorum.stop("node-1");
            quorum.startInJvm("node-1");
            damaged.awaitHealthy();
            damaged.assertNothingLost();
        }
    }

    @Test
    @Tag("nightly")
    void memberThatCannotApplyAnEntry_keepsVoting_alsoAfterARestart() throws Exception {
        try (DamagedQuorum damaged = new DamagedQuorum(directory)) {
            TestQuorum quorum = damaged.quorum;
            // Random, so that the store does not compress it.
            byte[] bytes = new byte[50_000];
            new Random(1).nextBytes(bytes);
            String text = Base64.getEncoder().encodeToString(bytes);
            damaged.putDocument("node-1", text);
            damaged.write(100);
            quorum.stop("node-1");
            damaged.damageText("node-1", text.substring(30_000, 30_020));
            quorum.startInJvm("node-1");
            quorum.awaitReady("node-1");
            quorum.makeLeader("node-2");
            quorum.stop("node-3");

            damaged.putDocument("node-2", "changed");
            Await.every(100).until(() -> damaged.corruption("node-2", "node-1").isPresent());
            damaged.write(20);
            quorum.stop("node-1");
            quorum.startInJvm("node-1");
            damaged.write(20);

            quorum.startInJvm("node-3");
            damaged.awaitHealthy();
            damaged.assertNothingLost();
        }
    }

    @Test
    @Tag("nightly")
    void damagedLeader_andAFollowerWithoutData_bothCopyTheThirdMember() throws Exception {
        try (DamagedQuorum damaged = new DamagedQuorum(directory)) {
            TestQuorum quorum = damaged.quorum;
            damaged.write(400);
            quorum.makeLeader("node-1");
            damaged.flush("node-2");
            quorum.stop("node-3");
            DurableFiles.deleteTree(damaged.data("node-3"));
            damaged.damageStore("node-1");
            quorum.startInJvm("node-3", "node.initial-state=existing");

            damaged.awaitHealthy();
            damaged.assertNothingLost();
            assertThat(damaged.data("node-1").resolve("damaged")).isNotEmptyDirectory();
            assertThat(damaged.data("node-3").resolve("damaged")).doesNotExist();
        }
    }

    @Test
    @Tag("nightly")
    void damagedLogOfTheLeader_doesNotKeepAFollowerFromCatchingUp() throws Exception {
        try (DamagedQuorum damaged = new DamagedQuorum(directory)) {
            TestQuorum quorum = damaged.quorum;
            quorum.makeLeader("node-1");
            quorum.stop("node-3");
            damaged.write(400);
            for (Path file : damaged.files("node-1")) {
                if (file.getFileName().toString().matches("log_\\d+-\\d+")) {
                    DamagedQuorum.flip(file, 100, 1);
                }
            }
            quorum.startInJvm("node-3");

            quorum.awaitReady("node-3");
            damaged.awaitHealthy();
            damaged.assertNothingLost();
        }
    }

    @Test
    @Tag("nightly")
    void logThatIsDeletedUnderARunningMember_isFoundByAScrub() throws Exception {
        try (DamagedQuorum damaged = new DamagedQuorum(directory)) {
            damaged.write(100);
            for (Path file : damaged.files("node-1")) {
                if (file.getFileName().toString().matches("log_\\d+-\\d+")) {
                    Files.delete(file);
                }
            }
            assertThat(damaged.passesScrub("node-1")).isFalse();

            damaged.awaitHealthy();
            damaged.assertNothingLost();
        }
    }

    @Test
    @Tag("nightly")
    void memberWhoseDiskKeepsFailing_staysDownUntilItsDirectoryIsEmptied() throws Exception {
        try (DamagedQuorum damaged = new DamagedQuorum(directory)) {
            damaged.write(50);
            for (int repairs = 0; repairs < DamagedMember.REPAIRS_PER_DAY_MAX; repairs++) {
                damaged.damageStore("node-1");
                assertThat(damaged.passesScrub("node-1")).isFalse();
                damaged.awaitHealthy();
            }
            damaged.damageStore("node-1");
            assertThat(damaged.passesScrub("node-1")).isFalse();

            Await.every(100)
                    .until(() -> damaged.corruption("node-2", "node-1")
                            .filter(message -> message.contains("replace its disk"))
                            .isPresent());
            damaged.write(20);
            assertThat(DurableFiles.list(damaged.data("node-1").resolve("damaged")))
                    .hasSize(DamagedMember.REPAIRS_PER_DAY_MAX)
                    .filteredOn(copy -> Files.exists(copy.resolve("db")))
                    .hasSize(1);

            damaged.quorum.stop("node-1");
            DurableFiles.deleteTree(damaged.data("node-1"));
            damaged.quorum.startInJvm("node-1", "node.initial-state=existing");
            damaged.awaitHealthy();
            damaged.assertNothingLost();
        }
    }
}
