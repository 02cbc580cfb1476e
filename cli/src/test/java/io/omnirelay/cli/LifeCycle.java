package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import com.google.protobuf.util.Durations;
import io.meshkit.api.RegistryException;
import io.meshkit.client.ClientContext;
import io.meshkit.client.MeshKitClient;
import io.meshkit.server.EmbeddedNode;
import io.meshkit.storage.DurableFiles;
import io.meshkit.testing.Await;
import io.meshkit.v1.CampaignRequest;
import io.meshkit.v1.CampaignResponse;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.GetStateHashRequest;
import io.meshkit.v1.LeadershipServiceGrpc;
import io.meshkit.v1.ListConfigRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.MutationResult;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.QuorumServiceGrpc;
import io.meshkit.v1.RegisterPeerRequest;
import io.meshkit.v1.ResignRequest;
import io.meshkit.v1.RestoreBegin;
import io.meshkit.v1.RestoreRequest;
import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardMutationResponse;
import io.meshkit.v1.SnapshotServiceGrpc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An operator's work on a quorum of one real node and its backups, checked against a model of what the registry held at
 * each revision. Each step asserts that its outcome is right, whatever came before it.
 */
final class LifeCycle implements AutoCloseable {
    private static final Pattern RESTORED = Pattern.compile("as of revision (\\d+)");
    private static final MutationOptions NONE = MutationOptions.getDefaultInstance();

    enum Step {
        WRITE,
        /** Takes a fencing token and an owner epoch. */
        FENCE,
        SAVE,
        SAVE_FULL,
        SAVE_AND_PRUNE,
        DAMAGE_FILE,
        DELETE_FILE,
        COPY_FOLDER,
        RESTORE_NEWEST,
        RESTORE_REVISION,
        INTERRUPT_AND_REPEAT,
        TAKE_COLD_COPY,
        ROLL_BACK,
        REBUILD,
        RECOVER_FROM_SURVIVOR,
        RECOVER_FROM_BACKUP
    }

    private final Path directory;
    private final Random random;
    private final Cli cli;
    private final int port = TestPorts.base(1);
    private Path quorum;
    private Path backups;
    private EmbeddedNode node;
    private MeshKitClient client;

    /** The config documents, each with the number of the step that wrote it. */
    private Map<String, Integer> state = Map.of();

    /** The states that each revision has had. There are several if the quorum was rebuilt or rolled back. */
    private final Map<Long, Set<Map<String, Integer>>> past = new TreeMap<>();

    private final Map<String, Long> highest = new TreeMap<>();
    private long lastWrite;
    private @Nullable Map<String, Integer> coldCopy;

    /** What the newest backup holds; null if that is unknown, because a file has been harmed since. */
    private @Nullable Map<String, Integer> saved;

    /** False from a rebuild or a rollback by hand, which issue numbers again, until the next restore or recovery. */
    private boolean isFenced = true;

    private boolean isSavedByThisQuorum;
    private int steps;

    LifeCycle(Path directory, long seed) throws Exception {
        this.directory = directory;
        this.random = new Random(seed);
        this.cli = new Cli(directory.resolve("state"));
        this.backups = Files.createDirectories(directory.resolve("backups"));
        create();
    }

    void run(List<Step> sequence) throws Exception {
        for (Step step : sequence) {
            steps++;
            try {
                take(step);
                assertThat(read()).isEqualTo(state);
            } catch (AssertionError | RegistryException e) {
                node.assertNotHalted();
                throw new AssertionError("step " + steps + ", " + step + ", of " + sequence + ": " + e.getMessage(), e);
            }
        }
    }

    private void take(Step step) throws Exception {
        switch (step) {
            case WRITE -> write();
            case FENCE -> fence();
            case SAVE -> save();
            case SAVE_FULL -> save("--full-every", "1ms");
            case SAVE_AND_PRUNE -> save("--keep", "1ms");
            case DAMAGE_FILE -> harm(false);
            case DELETE_FILE -> harm(true);
            case COPY_FOLDER -> backups = copy(backups, directory.resolve("backups-" + steps));
            case RESTORE_NEWEST -> restoreNewest();
            case RESTORE_REVISION -> restoreRevision();
            case INTERRUPT_AND_REPEAT -> interruptAndRepeat();
            case TAKE_COLD_COPY -> takeColdCopy();
            case ROLL_BACK -> rollBack();
            case REBUILD -> rebuild();
            case RECOVER_FROM_SURVIVOR -> recover(data(), state);
            case RECOVER_FROM_BACKUP -> recoverFromBackup();
        }
    }

    // ---- the registry ---------------------------------------------------------------------------------------

    private void create() throws Exception {
        quorum = directory.resolve("quorum-" + steps);
        cli.with("OMNIRELAY_CONTEXT", quorum.toString());
        cli.ok("quorum", "init", "--data", quorum.toString(), "--host", "127.0.0.1", "--base-port", "" + port);
        start();
        note(1);
    }

    private void start() throws Exception {
        node = new EmbeddedNode(quorum.resolve("node-1/server.yaml"));
        Await.every(50).alias("the node is ready").until(node::isReady);
        client = MeshKitClient.open(ClientContext.load(quorum.resolve("client.yaml")));
    }

    @Override
    public void close() {
        client.close();
        node.close();
    }

    private Path data() {
        return quorum.resolve("node-1/data");
    }

    private Map<String, Integer> read() {
        return client.config()
                .list(ListConfigRequest.getDefaultInstance())
                .collect(Collectors.toMap(ConfigDocument::getName, document ->
                        (int) document.getDocument().getFieldsOrThrow("step").getNumberValue()));
    }

    private void note(long revision) {
        past.computeIfAbsent(revision, any -> new HashSet<>()).add(state);
    }

    private void issued(String kind, long number) {
        long before = highest.getOrDefault(kind, 0L);
        assertThat(number).as(kind).isGreaterThan(isFenced ? before : 0).isLessThan(1L << 53);
        highest.put(kind, Math.max(before, number));
    }

    private void changed(MutationResult result) {
        issued("revision", result.getRevision());
        note(result.getRevision());
    }

    private void write() {
        Map<String, Integer> next = new TreeMap<>(state);
        String name = "doc-" + random.nextInt(4);
        MutationResult result;
        if (next.containsKey(name) && random.nextInt(3) == 0) {
            next.remove(name);
            result = client.config().delete(name, NONE).getResult();
        } else {
            next.put(name, steps);
            Struct patch = Struct.newBuilder()
                    .putFields("step", Value.newBuilder().setNumberValue(steps).build())
                    .build();
            result = client.config().patch(name, patch, NONE).getResult();
        }
        state = next;
        lastWrite = result.getRevision();
        changed(result);
    }

    private void fence() {
        String name = "p" + steps;
        Peer peer = Peer.newBuilder().setId(name).build();
        changed(client.call(
                        PeerServiceGrpc.getRegisterPeerMethod(),
                        RegisterPeerRequest.newBuilder().setPeer(peer).build())
                .getResult());
        ShardMutationResponse owned = client.shards()
                .upsert(
                        Shard.newBuilder()
                                .setNamespace("n")
                                .setShardId("s")
                                .setOwnerNodeId(name)
                                .build(),
                        NONE);
        changed(owned.getResult());
        issued("owner epoch", owned.getShard().getOwnerEpoch());
        CampaignResponse elected = client.call(
                LeadershipServiceGrpc.getCampaignMethod(),
                CampaignRequest.newBuilder()
                        .setScope(name)
                        .setCandidateId(name)
                        .setTtl(Durations.fromSeconds(600))
                        .build());
        changed(elected.getResult());
        issued("fencing token", elected.getFencingToken());
        // A restore would wait for the leader.
        changed(client.call(
                        LeadershipServiceGrpc.getResignMethod(),
                        ResignRequest.newBuilder()
                                .setScope(name)
                                .setCandidateId(name)
                                .setLeaseId(elected.getLeaseId())
                                .build())
                .getResult());
    }

    // ---- backups --------------------------------------------------------------------------------------------

    private String[] snapshot(String command, String... options) {
        return Stream.concat(Stream.of("mesh", "snapshot", command, backups.toString()), Stream.of(options))
                .toArray(String[]::new);
    }

    private void save(String... options) {
        cli.ok(snapshot("save", options));
        cli.ok(snapshot("status"));
        saved = state;
        isSavedByThisQuorum = true;
    }

    private void harm(boolean delete) throws IOException {
        List<Path> files;
        try (Stream<Path> all = Files.list(backups)) {
            files = all.sorted().toList();
        }
        if (files.isEmpty()) {
            return;
        }
        Path file = files.get(random.nextInt(files.size()));
        byte[] content = Files.readAllBytes(file);
        if (delete || content.length == 0) {
            Files.delete(file);
        } else {
            Files.write(file, Arrays.copyOf(content, random.nextInt(content.length)));
            assertThat(cli.run(snapshot("verify")).exitCode()).isNotZero();
        }
        saved = null;
    }

    private Cli.Result restore(String... options) {
        String former = directory.resolve("former.backup").toString();
        Cli.Result result = cli.run(snapshot(
                "restore",
                Stream.concat(Stream.of("--replace", "--former", former), Stream.of(options))
                        .toArray(String[]::new)));
        if (result.exitCode() == 0) {
            Matcher restored = RESTORED.matcher(result.out());
            assertThat(restored.find()).isTrue();
            Map<String, Integer> now = read();
            assertThat(past.get(Long.parseLong(restored.group(1))))
                    .as(result.out())
                    .contains(now);
            replaced(now);
        }
        return result;
    }

    private void replaced(Map<String, Integer> now) {
        state = now;
        isFenced = true;
        long revision = client.call(QuorumServiceGrpc.getGetStateHashMethod(), GetStateHashRequest.getDefaultInstance())
                .getReadInfo()
                .getRevision();
        issued("revision", revision);
        note(revision);
    }

    private void restoreNewest() {
        boolean isHealthy = cli.run(snapshot("status")).exitCode() == 0;
        Cli.Result result = restore();
        if (isHealthy || saved != null) {
            assertThat(result.exitCode())
                    .as("a healthy backup restores: %s", result.err())
                    .isZero();
        }
        if (saved != null) {
            assertThat(state).as("the newest backup").isEqualTo(saved);
        }
    }

    /** It may refuse, but must then change nothing. The last write is chosen most often. */
    private void restoreRevision() {
        List<Long> revisions = List.copyOf(past.keySet());
        long revision =
                lastWrite > 0 && random.nextBoolean() ? lastWrite : revisions.get(random.nextInt(revisions.size()));
        restoreRevision(revision);
    }

    Cli.Result restoreRevision(long revision) {
        Cli.Result result = restore("--revision", Long.toString(revision));
        assertThat(result.exitCode()).as(result.err()).isIn(0, 1, 2);
        return result;
    }

    long lastWrite() {
        return lastWrite;
    }

    private void interruptAndRepeat() {
        if (saved == null) {
            save();
        }
        var unused = client.call(
                SnapshotServiceGrpc.getRestoreMethod(),
                RestoreRequest.newBuilder()
                        .setRestoreId("interrupted")
                        .setBegin(RestoreBegin.newBuilder()
                                .setClusterId(ClientContext.load(quorum.resolve("client.yaml"))
                                        .clusterId())
                                .setReplace(true))
                        .build());
        Cli.Result status = cli.run("quorum", "status");
        restoreNewest();
        assertThat(status.exitCode()).isEqualTo(9);
        assertThat(status.out()).contains("omnirelay mesh snapshot restore");
    }

    // ---- disasters ------------------------------------------------------------------------------------------

    private void takeColdCopy() throws Exception {
        close();
        DurableFiles.deleteTree(directory.resolve("cold"));
        copy(data(), directory.resolve("cold"));
        coldCopy = state;
        start();
    }

    private void rollBack() throws Exception {
        if (coldCopy != null) {
            close();
            DurableFiles.deleteTree(data());
            copy(directory.resolve("cold"), data());
            state = coldCopy;
            isFenced = false;
            start();
        }
    }

    private void rebuild() throws Exception {
        close();
        state = Map.of();
        coldCopy = null;
        isFenced = false;
        isSavedByThisQuorum = false;
        create();
    }

    private void recoverFromBackup() throws Exception {
        if (saved == null || !isSavedByThisQuorum) {
            save();
        }
        recover(backups, saved);
    }

    private void recover(Path source, Map<String, Integer> expected) throws Exception {
        close();
        cli.ok("quorum", "recover", "--from", source.toString(), "--no-start", "--skip-lease-wait", "--yes");
        start();
        replaced(expected);
        cli.ok("mesh", "audit", "verify");
    }

    private static Path copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
        return to;
    }
}
