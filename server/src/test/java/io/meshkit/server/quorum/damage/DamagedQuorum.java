package io.meshkit.server.quorum.damage;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.Structs;
import com.google.protobuf.util.Values;
import io.grpc.StatusRuntimeException;
import io.meshkit.server.process.Mutators;
import io.meshkit.server.process.QuorumFiles;
import io.meshkit.server.process.TestQuorum;
import io.meshkit.testing.Await;
import io.meshkit.v1.ConfigServiceGrpc;
import io.meshkit.v1.CreateSnapshotRequest;
import io.meshkit.v1.DiskProblem;
import io.meshkit.v1.GetQuorumStatusResponse;
import io.meshkit.v1.GetStateHashRequest;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.ListPeersResponse;
import io.meshkit.v1.PageRequest;
import io.meshkit.v1.PatchConfigRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.QuorumServiceGrpc;
import io.meshkit.v1.Scrub;
import io.meshkit.v1.ScrubServiceGrpc;
import io.meshkit.v1.StartScrubRequest;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Three nodes under a steady load of writes, whose files a test damages. */
final class DamagedQuorum implements AutoCloseable {

    /** Small segments, so that the log has closed files and a new member needs a checkpoint. */
    private static final Map<String, String> SETTINGS =
            Map.of("raft.log-segment-bytes-max", "8192", "raft.log-entries-kept", "50");

    final TestQuorum quorum;
    private final Mutators mutators;

    DamagedQuorum(Path directory) throws IOException, InterruptedException {
        quorum = TestQuorum.inJvm(directory, 3, SETTINGS);
        mutators = new Mutators(quorum);
        mutators.start(2);
    }

    Path data(String node) {
        return quorum.member(node).directory().resolve("data");
    }

    /** Waits for more acknowledged writes, which also shows that the quorum is available. */
    void write(int count) throws InterruptedException {
        mutators.awaitAcknowledged(mutators.acknowledged() + count);
    }

    /** Makes the node write its store to table files, and purge its log. */
    void flush(String node) throws InterruptedException {
        TestQuorum.eventually(() -> quorumService(node).createSnapshot(CreateSnapshotRequest.getDefaultInstance()));
    }

    /** The files in use that are not empty. */
    List<Path> files(String node) throws IOException {
        Path data = data(node);
        try (Stream<Path> all = Files.walk(data)) {
            return all.filter(file -> !file.startsWith(data.resolve("damaged")))
                    .filter(file -> file.toFile().isFile() && file.toFile().length() > 0)
                    .sorted()
                    .toList();
        } catch (UncheckedIOException e) {
            if (e.getCause() instanceof NoSuchFileException) {
                // The node has removed a file meanwhile.
                return files(node);
            }
            throw e;
        }
    }

    /** Damages every table file, because a compaction may remove any one of them. */
    void damageStore(String node) throws IOException, InterruptedException {
        flush(node);
        for (Path file : files(node)) {
            if (file.toString().endsWith(".sst")) {
                flip(file, 10, 0xff);
            }
        }
    }

    /** Stores the text in a config document. */
    void putDocument(String node, String text) throws InterruptedException {
        PatchConfigRequest request = PatchConfigRequest.newBuilder()
                .setName("large")
                .setPatch(Structs.of("text", Values.of(text)))
                .build();
        TestQuorum.eventually(
                () -> TestQuorum.as(QuorumFiles.ADMIN_TOKEN, ConfigServiceGrpc.newBlockingStub(quorum.channel(node)))
                        .patchConfig(request));
    }

    /** Damages only the blocks that hold the text, so that the store still opens. */
    void damageText(String node, String text) throws IOException {
        int damaged = 0;
        for (Path file : files(node)) {
            int offset = Files.readString(file, StandardCharsets.ISO_8859_1).indexOf(text);
            if (offset >= 0 && file.toString().endsWith(".sst")) {
                flip(file, offset, 1);
                damaged++;
            }
        }
        assertThat(damaged).as("table files with the text").isPositive();
    }

    /** Does nothing if the node has removed the file meanwhile. */
    static void flip(Path file, long offset, int mask) throws IOException {
        if (Files.exists(file)) {
            try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
                bytes.seek(offset);
                int before = bytes.read();
                bytes.seek(offset);
                bytes.write(before ^ mask);
            }
        }
    }

    /** Whether a scrub finds nothing. A node that finds damage may close its ports before it answers. */
    boolean passesScrub(String node) {
        try {
            Scrub scrub = TestQuorum.as(QuorumFiles.ADMIN_TOKEN, ScrubServiceGrpc.newBlockingStub(quorum.channel(node)))
                    .startScrub(StartScrubRequest.newBuilder().setWaitMs(9_000).build())
                    .getScrub();
            return scrub.getState() == Scrub.State.PASSED;
        } catch (StatusRuntimeException e) {
            quorum.channel(node).resetConnectBackoff();
            return false;
        }
    }

    /** The message with which the observer lists the member as corrupted. */
    Optional<String> corruption(String observer, String member) {
        return quorum.status(observer).stream()
                .flatMap(status -> status.getDiskProblemsList().stream())
                .filter(problem -> problem.getKind() == DiskProblem.Kind.CORRUPTION
                        && problem.getNode().equals(member))
                .map(DiskProblem::getMessage)
                .findFirst();
    }

    /** Waits until all three members vote, serve, and pass a scrub. */
    void awaitHealthy() {
        Await.every(100).alias("three healthy members").until(() -> {
            for (String node : quorum.nodes()) {
                quorum.awaitReady(node);
            }
            return quorum.nodes().stream().allMatch(node -> passesScrub(node) && votes(node));
        });
    }

    private boolean votes(String node) {
        return quorum.status(node)
                .filter(GetQuorumStatusResponse::getReady)
                .filter(status -> status.getMembersList().stream()
                                        .filter(member -> member.getMembership().equals("follower"))
                                        .count()
                                == 3
                        && status.getTrouble().isEmpty())
                .isPresent();
    }

    /** Stops the load, and checks that each member has every acknowledged write and the same records. */
    void assertNothingLost() throws InterruptedException {
        mutators.stop();
        List<String> written = LongStream.rangeClosed(1, mutators.acknowledged())
                .mapToObj(number -> "peer-" + number)
                .sorted()
                .toList();
        List<String> hashes = new ArrayList<>();
        for (String node : quorum.nodes()) {
            assertThat(TestQuorum.eventually(() -> peers(node))).as(node).isEqualTo(written);
            hashes.add(TestQuorum.eventually(
                            () -> quorumService(node).getStateHash(GetStateHashRequest.getDefaultInstance()))
                    .getContentHash());
        }
        assertThat(hashes).containsOnly(hashes.getFirst());
    }

    private List<String> peers(String node) {
        List<String> ids = new ArrayList<>();
        String cursor = "";
        do {
            ListPeersResponse page = TestQuorum.as(
                            QuorumFiles.ADMIN_TOKEN, PeerServiceGrpc.newBlockingStub(quorum.channel(node)))
                    .listPeers(ListPeersRequest.newBuilder()
                            .setPage(PageRequest.newBuilder().setSize(500).setCursor(cursor))
                            .build());
            page.getPeersList().stream().map(Peer::getId).forEach(ids::add);
            cursor = page.getNextCursor();
        } while (!cursor.isEmpty());
        return ids;
    }

    private QuorumServiceGrpc.QuorumServiceBlockingStub quorumService(String node) {
        return TestQuorum.as(QuorumFiles.ADMIN_TOKEN, QuorumServiceGrpc.newBlockingStub(quorum.channel(node)));
    }

    @Override
    public void close() throws InterruptedException {
        try (quorum) {
            mutators.stop();
        }
    }
}
