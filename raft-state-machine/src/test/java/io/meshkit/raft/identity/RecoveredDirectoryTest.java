package io.meshkit.raft.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.raft.Incarnations;
import io.meshkit.raft.Member;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.RaftTls;
import io.meshkit.raft.ReplicaConfig;
import io.meshkit.raft.StartupException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Data directories of one member from before and after recoveries, unpacked over each other in every order. */
class RecoveredDirectoryTest {
    private static final UUID CLUSTER = UUID.fromString("00000000-0000-4000-8000-000000000001");
    private static final NodeId SELF = new NodeId("node-1");
    private static final NodeId OTHER = new NodeId("node-2");
    private static final String LOG = "raft/" + CLUSTER + "/current/log_inprogress_";

    @TempDir
    Path root;

    @Test
    void recoveredFilesOverTheSurvivor_areAllThatRemains_andTheRestIsKept() throws Exception {
        Path host = former();
        write(host, "logs/server.jsonl", "the operator's");
        Path recovered = recovered(1_000);
        unpack(recovered, host);
        assertThatThrownBy(() -> RecoveredDirectory.requireUnmixed(host)).hasMessageContaining("mixes files");

        RecoveredDirectory.prepare(config(host));

        RecoveredDirectory.prepare(config(recovered));
        assertThat(contents(host.resolve("raft"))).isEqualTo(contents(recovered.resolve("raft")));
        assertThat(contents(host.resolve("db"))).isEqualTo(contents(recovered.resolve("db")));
        assertThat(contents(host.resolve("before-recovery-1000")))
                .containsOnlyKeys(LOG + 0, "db/g-0000000001/0.log", "skip-entry-0", "spare/identity", "spare/starts");
        assertThat(host.resolve("logs/server.jsonl")).exists();
        assertThat(recovered.resolve("before-recovery-1000")).doesNotExist();
    }

    @Test
    void laterStarts_changeNothing() throws Exception {
        Path host = recovered(1_000);
        run(host, 1_000);
        Map<String, String> before = contents(host);

        RecoveredDirectory.prepare(config(host));
        RecoveredDirectory.requireUnmixed(host);

        assertThat(contents(host)).isEqualTo(before);
    }

    @Test
    void secondRecoveryOverTheFirst_setsItAside() throws Exception {
        Path host = former();
        unpack(recovered(1_000), host);
        run(host, 1_000);
        unpack(recovered(2_000), host);

        run(host, 2_000);

        assertThat(contents(host.resolve("before-recovery-2000"))).containsKeys(LOG + 1_000, "recovered-at-1000");
        assertThat(host.resolve(LOG + 1_000)).doesNotExist();
        RecoveredDirectory.prepare(config(host));
    }

    @Test
    void formerFilesOverRecoveredOnes_areRefused() throws Exception {
        Path host = recovered(1_000);
        unpack(former(), host);
        assertRefused(host, "files from before the recovery were copied over them");
    }

    @Test
    void formerFilesOverAMemberThatHasRun_areRefused() throws Exception {
        Path host = recovered(1_000);
        run(host, 1_000);
        unpack(former(), host);
        assertRefused(host, "mixes files from before and after a recovery");
    }

    @Test
    void sameOrEarlierRecoveryOverAMemberThatHasRun_isRefused() throws Exception {
        Path host = root.resolve("host");
        Path second = recovered(2_000);
        unpack(second, host);
        run(host, 2_000);
        for (Path files : List.of(second, recovered(1_000))) {
            unpack(files, host);
            assertRefused(host, "has already run since that recovery");
        }
    }

    @Test
    void incompleteCopy_isRefused() throws Exception {
        Path host = recovered(1_000);
        Path list = host.resolve(RecoveryManifest.FILE);
        Files.delete(host.resolve("db/LIVE"));
        assertRefused(host, "LIVE is corrupted: it is missing");

        Files.write(list, Files.readAllLines(list).subList(1, 3));
        assertRefused(host, "cannot be parsed");
    }

    @Test
    void directoryOfARunningNode_isLeftAlone() throws Exception {
        Path host = former();
        try (DataDirectory running = DataDirectory.open(config(host))) {
            unpack(recovered(1_000), host);
            assertRefused(host, "in use by another process");
        }
    }

    @Test
    void formerKnowledge_acceptsRecoveredMembers_andRecoveredMembersRefuseFormerData() throws Exception {
        Path former = former();
        Path recovered = recovered(1_000);
        Incarnations formerStarts = StartsFile.readHistory(former);
        Incarnations newStarts = StartsFile.readHistory(recovered).withStart(5);
        KnownIncarnations formerKnowledge = KnownIncarnations.read(former);
        assertThat(formerKnowledge.checkAndRecord(OTHER, formerStarts)).isEmpty();

        assertThat(formerKnowledge.checkAndRecord(OTHER, newStarts)).isEmpty();
        assertThat(KnownIncarnations.read(recovered).checkAndRecord(OTHER, formerStarts))
                .isPresent();
        assertThat(KnownIncarnations.read(recovered).checkAndRecord(OTHER, newStarts))
                .isEmpty();
    }

    private void assertRefused(Path host, String message) throws IOException {
        Map<String, String> before = contents(host);
        assertThatThrownBy(() -> RecoveredDirectory.prepare(config(host)))
                .isInstanceOf(StartupException.class)
                .hasMessageContaining(message);
        assertThat(contents(host)).isEqualTo(before);
    }

    private Path former() throws Exception {
        Path directory = Files.createDirectory(root.resolve("former"));
        run(directory, 0);
        return directory;
    }

    private Path recovered(long index) throws IOException {
        Path directory = Files.createDirectory(root.resolve("recovered-" + index));
        DataDirectory.formatRecovered(config(directory), index);
        write(directory, "db/LIVE", "g-0000000001");
        write(directory, "db/g-0000000001/CURRENT", "recovered at " + index);
        RecoveredDirectory.seal(config(directory), index, List.of(SELF, OTHER));
        return directory;
    }

    /** Starts on the directory, and writes what a member would from that log index on. */
    private static void run(Path directory, long index) throws Exception {
        RecoveredDirectory.prepare(config(directory));
        try (DataDirectory data = DataDirectory.open(config(directory))) {
            data.recordStart();
            write(directory, LOG + index, "entries");
            write(directory, "db/g-0000000001/CURRENT", "run from " + index);
            write(directory, "db/g-0000000001/" + index + ".log", "writes");
            write(directory, "skip-entry-" + index, "");
        }
    }

    private static void write(Path directory, String name, String content) throws IOException {
        Files.createDirectories(directory.resolve(name).getParent());
        Files.writeString(directory.resolve(name), content);
    }

    private static void unpack(Path from, Path over) throws IOException {
        for (String name : contents(from).keySet()) {
            Files.createDirectories(over.resolve(name).getParent());
            Files.copy(from.resolve(name), over.resolve(name), StandardCopyOption.REPLACE_EXISTING);
        }
    }

    private static Map<String, String> contents(Path directory) throws IOException {
        Map<String, String> contents = new TreeMap<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                contents.put(
                        directory.relativize(file).toString(), Files.readString(file, StandardCharsets.ISO_8859_1));
            }
        }
        contents.remove("lock");
        return contents;
    }

    private static ReplicaConfig config(Path directory) {
        return ReplicaConfig.withDefaults(
                SELF,
                CLUSTER,
                List.of(Member.voter(SELF, "127.0.0.1", 1)),
                directory,
                new RaftTls(directory, directory, directory, Optional.empty()));
    }
}
