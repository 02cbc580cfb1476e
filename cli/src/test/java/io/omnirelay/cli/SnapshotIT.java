package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.Timestamps;
import io.meshkit.client.Informer;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.ServiceRegistration;
import io.meshkit.testing.Await;
import io.meshkit.testkit.TestRegistry;
import io.meshkit.v1.BackupHeader;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.WatchPeersRequest;
import io.omnirelay.internal.backup.BackupWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups of a real registry: what they bring back, and what they refuse. */
class SnapshotIT {
    private static TestRegistry first;
    private static TestRegistry second;

    @TempDir
    Path directory;

    @BeforeAll
    static void start() {
        first = TestRegistry.start();
        second = TestRegistry.start();
    }

    @AfterAll
    static void stop() {
        first.close();
        second.close();
    }

    @BeforeEach
    void empty() {
        first.reset();
        second.reset();
    }

    private Cli.Result run(TestRegistry registry, String... command) {
        return new Cli(directory)
                .with("OMNIRELAY_CONTEXT", registry.clientYaml().toString())
                .run(command);
    }

    private String done(TestRegistry registry, String... command) {
        Cli.Result result = run(registry, command);
        assertThat(result.exitCode())
                .as("%s: %s", String.join(" ", command), result.err())
                .isZero();
        return result.out();
    }

    private Path backups() throws IOException {
        return Files.createDirectories(directory.resolve("backups"));
    }

    private static List<String> peers(TestRegistry registry) {
        return registry.client()
                .peers()
                .list(ListPeersRequest.getDefaultInstance())
                .map(Peer::getId)
                .toList();
    }

    private static List<String> files(Path backups) throws IOException {
        try (Stream<Path> files = Files.list(backups)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    @Test
    void everyRevision_comesBack_fromAFullBackupAndTheNext() throws Exception {
        Path backups = backups();
        for (String peer : List.of("a", "b", "c", "d", "e", "f")) {
            done(first, "mesh", "peers", "create", peer);
            if (peer.equals("b") || peer.equals("d") || peer.equals("e")) {
                done(first, "mesh", "backup", "save", backups.toString());
            }
        }
        assertThat(files(backups)).hasSize(3);
        assertThat(files(backups).getFirst()).endsWith("-full.backup");
        assertThat(files(backups).getLast()).endsWith("-more.backup");
        long newest = Long.parseLong(files(backups).getLast().substring(5, 21));

        String all = done(second, "mesh", "backup", "restore", backups.toString());
        assertThat(all).contains("restored 5 records as of revision " + newest);
        assertThat(peers(second)).containsExactly("a", "b", "c", "d", "e");

        for (int back = 1; back <= 4; back++) {
            done(
                    second,
                    "mesh",
                    "backup",
                    "restore",
                    backups.toString(),
                    "--replace",
                    "--former",
                    former(),
                    "--revision",
                    Long.toString(newest - back));
            assertThat(peers(second))
                    .containsExactlyElementsOf(List.of("a", "b", "c", "d", "e").subList(0, 5 - back));
        }
        Cli.Result tooEarly = run(second, "mesh", "backup", "restore", backups.toString(), "--revision", "99999999999");
        assertThat(tooEarly.exitCode()).isEqualTo(2);
        assertThat(tooEarly.err()).contains("do not hold revision").contains(" to " + newest);
    }

    /** A cache that follows by a watch must not keep what the restored registry has not. */
    @Test
    void informer_showsWhatTheRestoredRegistryHas() throws Exception {
        Path backup = directory.resolve("all.backup");
        done(first, "mesh", "peers", "create", "a");
        done(first, "mesh", "peers", "create", "b");
        done(first, "mesh", "backup", "save", backup.toString());
        try (MeshKitClient client = first.newClient();
                Informer<Peer> informer = Informer.peers(client, WatchPeersRequest.getDefaultInstance())
                        .start()) {
            assertThat(informer.awaitSynced(Duration.ofSeconds(20))).isTrue();
            done(first, "mesh", "peers", "create", "after");
            done(first, "mesh", "peers", "delete", "a", "--yes");
            until(informer, "after", "b");

            done(
                    first,
                    "mesh",
                    "backup",
                    "restore",
                    backup.toString(),
                    "--replace",
                    "--former",
                    directory.resolve("former").toString());

            until(informer, "a", "b");
            done(first, "mesh", "peers", "create", "next");
            until(informer, "a", "b", "next");
        }
        assertThat(done(first, "mesh", "audit", "list", "--rpc", "Restore")).contains("Restore");
        done(first, "mesh", "audit", "verify");
    }

    /** Its lease is unknown to the restored registry, whose record of it may be gone, too. */
    @Test
    void process_thatLivesThroughARestore_isRegisteredAgain() throws Exception {
        Path backup = directory.resolve("all.backup");
        done(first, "mesh", "peers", "create", "a");
        done(first, "mesh", "backup", "save", backup.toString());
        try (MeshKitClient client = first.newClient();
                Informer<Peer> informer = Informer.peers(client, WatchPeersRequest.getDefaultInstance())
                        .start();
                ServiceRegistration living = ServiceRegistration.start(
                        client, Peer.newBuilder().setId("living").build(), Duration.ofSeconds(2))) {
            assertThat(living.awaitRegistered(Duration.ofSeconds(30))).isTrue();
            done(
                    first,
                    "mesh",
                    "backup",
                    "restore",
                    backup.toString(),
                    "--replace",
                    "--former",
                    directory.resolve("former").toString());
            until(informer, "a", "living");
        }
    }

    private static void until(Informer<Peer> informer, String... peers) throws InterruptedException {
        List<String> wanted = List.of(peers);
        List<String> shown = List.of();
        for (long end = System.nanoTime() + Duration.ofSeconds(30).toNanos(); System.nanoTime() - end < 0; ) {
            shown = informer.list().stream().map(Peer::getId).sorted().toList();
            if (shown.equals(wanted)) {
                return;
            }
            Thread.sleep(10);
        }
        assertThat(shown).isEqualTo(wanted);
    }

    @Test
    void registryWithRecords_isNotReplacedByMistake_andItsRecordsAreSaved() {
        Path backup = directory.resolve("all.backup");
        Path former = directory.resolve("former.backup");
        done(first, "mesh", "peers", "create", "a");
        done(first, "mesh", "backup", "save", backup.toString());
        done(second, "mesh", "peers", "create", "x");

        Cli.Result refused = run(second, "mesh", "backup", "restore", backup.toString());
        assertThat(refused.exitCode()).isEqualTo(6);
        assertThat(refused.err()).contains("--replace");
        assertThat(done(second, "mesh", "backup", "restore", backup.toString(), "--dry-run"))
                .contains("need --replace");
        assertThat(peers(second)).containsExactly("x");

        done(second, "mesh", "backup", "restore", backup.toString(), "--replace", "--former", former.toString());
        assertThat(peers(second)).containsExactly("a");
        done(second, "mesh", "backup", "restore", former.toString(), "--replace", "--former", former());
        assertThat(peers(second)).containsExactly("x");
    }

    @Test
    void damagedForeignAndNewerFiles_areNamed_andChangeNothing() throws Exception {
        Path backup = directory.resolve("all.backup");
        done(first, "mesh", "peers", "create", "a");
        done(first, "mesh", "backup", "save", backup.toString());
        byte[] whole = Files.readAllBytes(backup);

        byte[] changed = whole.clone();
        changed[whole.length / 2] ^= 1;
        refused(changed, 1, "is damaged");
        refused(Arrays.copyOf(whole, whole.length - 9), 1, "is damaged: the file is truncated");
        refused(Arrays.copyOf(whole, 40), 1, "is damaged: the file is truncated");
        refused(new byte[0], 2, "is not a backup");
        refused("apiVersion: meshkit.io/v1\nkind: Mesh\n".getBytes(StandardCharsets.UTF_8), 2, "is not a backup");
        byte[] newer = whole.clone();
        newer["MESHKIT BACKUP ".length()] = '3';
        refused(newer, 2, "has format 3, but this version of omnirelay reads only backup formats 1 to 2");
        assertThat(peers(second)).isEmpty();

        Cli.Result missing = run(second, "mesh", "backup", "restore", "nowhere.backup");
        assertThat(missing.exitCode()).isEqualTo(2);
        assertThat(missing.err()).contains("no such file");
        Cli.Result none = run(second, "mesh", "backup", "list", backups().toString());
        assertThat(none.err()).contains("there are no backups in");
    }

    private void refused(byte[] content, int exitCode, String says) throws IOException {
        Path file = Files.write(directory.resolve("bad.backup"), content);
        for (String command : List.of("restore", "verify")) {
            Cli.Result result = run(second, "mesh", "backup", command, file.toString());
            assertThat(result.err()).contains(says);
            // Damage is what verify looks for, but a failure of a restore.
            assertThat(result.exitCode()).isEqualTo(exitCode == 1 && command.equals("restore") ? 11 : exitCode);
        }
    }

    @Test
    void oldBackups_go_whenNoWantedRevisionNeedsThem() throws Exception {
        Path backups = backups();
        Files.writeString(backups.resolve("notes.txt"), "mine");
        for (String peer : List.of("a", "b", "c")) {
            done(first, "mesh", "peers", "create", peer);
            done(first, "mesh", "backup", "save", backups.toString(), "--full-every", "1ms");
        }
        assertThat(files(backups))
                .hasSize(4)
                .filteredOn(name -> name.endsWith("-full.backup"))
                .hasSize(3);

        done(first, "mesh", "backup", "save", backups.toString(), "--keep", "1d");
        assertThat(files(backups))
                .filteredOn(name -> !name.endsWith(".unchanged"))
                .hasSize(4);
        assertThat(done(first, "mesh", "backup", "status", backups.toString())).contains("ago");
        assertThat(run(first, "mesh", "backup", "status", backups.toString(), "--max-age", "1ms")
                        .exitCode())
                .isEqualTo(1);

        done(first, "mesh", "backup", "save", backups.toString(), "--keep", "1ms");
        assertThat(files(backups)).filteredOn(name -> name.endsWith(".backup")).hasSize(1);
        assertThat(backups.resolve("notes.txt")).exists();
        done(first, "mesh", "backup", "verify", backups.toString());
    }

    @Test
    void otherHistory_isPrunedOnlyOnRequest() throws Exception {
        String backups = backups().toString();
        String history = "0ddba11";
        try (OutputStream out = Files.newOutputStream(Path.of(backups, "mesh-9000000000000000-full.backup"))) {
            BackupWriter writer = new BackupWriter(
                    out,
                    BackupHeader.newBuilder()
                            .setClusterId("a lost quorum")
                            .setHistoryId(history)
                            .setFull(true)
                            .setRevision(7)
                            .setHistoryAfter(7)
                            .build());
            writer.addRecord(RegistryRecord.newBuilder()
                    .setPeer(Peer.newBuilder().setId("a"))
                    .build());
            writer.end();
        }
        done(second, "mesh", "peers", "create", "x");
        done(second, "mesh", "backup", "save", backups, "--keep", "1ms");

        done(second, "mesh", "backup", "restore", backups, "--history", history, "--replace", "--former", former());
        assertThat(peers(second)).containsExactly("a");

        done(second, "mesh", "backup", "save", backups, "--keep", "1ms", "--prune-other-histories");
        assertThat(run(second, "mesh", "backup", "restore", backups, "--history", history)
                        .err())
                .contains("no backup has the history ID " + history, "Specify one of ");
    }

    @Test
    void journalThatEndsBeforeTheLastBackup_givesAFullOne_andTheOlderIsStillPruned() throws Exception {
        Path backups = backups();
        done(first, "mesh", "backup", "save", backups.toString());
        first.reset();
        done(first, "mesh", "peers", "create", "a");

        done(first, "mesh", "backup", "save", backups.toString(), "--keep", "1ms");

        assertThat(files(backups)).singleElement().asString().endsWith("-full.backup");
        done(second, "mesh", "backup", "restore", backups.toString());
        assertThat(peers(second)).containsExactly("a");
    }

    @Test
    void reader_savesEverythingButTheHashesOfTokens() throws Exception {
        done(first, "mesh", "peers", "create", "a");
        String reader = directory.resolve("reader").toString();
        done(first, "mesh", "access", "grant", "dashboards", "--as", "reader", "--context-out", reader);

        Cli.Result saved =
                run(first, "mesh", "backup", "save", backups().toString(), "--context", reader, "--without-tokens");

        assertThat(saved.exitCode()).isZero();
        assertThat(done(first, "mesh", "backup", "verify", backups().toString(), "--without-tokens"))
                .contains("match the content hash");
    }

    private String former() {
        return directory.resolve("former-" + UUID.randomUUID()).toString();
    }

    @Test
    void status_goesByTheTimeInTheFile_andByWhatCanBeRestored() throws Exception {
        Path backups = backups();
        for (String peer : List.of("a", "b", "c")) {
            done(first, "mesh", "peers", "create", peer);
            done(first, "mesh", "backup", "save", backups.toString());
        }
        List<String> names = files(backups);
        Files.setLastModifiedTime(
                backups.resolve(names.getLast()), FileTime.from(Instant.now().plusSeconds(60)));
        assertThat(run(first, "mesh", "backup", "status", backups.toString(), "--max-age", "1ms")
                        .exitCode())
                .isEqualTo(1);
        assertThat(done(first, "mesh", "backup", "verify", backups.toString())).contains("match the content hash");

        Files.delete(backups.resolve(names.get(1)));

        for (String command : List.of("status", "verify")) {
            Cli.Result result = run(first, "mesh", "backup", command, backups.toString());
            assertThat(result.exitCode()).isEqualTo(1);
            assertThat(result.err()).contains(names.getLast() + " cannot be restored");
        }
        assertThat(done(first, "mesh", "backup", "list", backups.toString()))
                .contains(names.getFirst())
                .doesNotContain(names.getLast());
    }

    @Test
    void time_givesTheRecordsOfThen_andIsRefusedInAGap() throws Exception {
        Path backups = backups();
        List<String> times = new ArrayList<>();
        for (String peer : List.of("a", "b", "c", "d")) {
            done(first, "mesh", "peers", "create", peer);
            times.add(Timestamps.toString(
                    first.client().peers().get(peer).getMeta().getUpdatedAt()));
            done(first, "mesh", "backup", "save", backups.toString());
        }

        done(second, "mesh", "backup", "restore", backups.toString(), "--time", times.get(2));
        assertThat(peers(second)).containsExactly("a", "b", "c");

        Files.delete(backups.resolve(files(backups).get(2)));
        Cli.Result gap = run(second, "mesh", "backup", "restore", backups.toString(), "--time", times.get(2));
        assertThat(gap.exitCode()).isEqualTo(2);
        assertThat(gap.err()).contains("have a gap there");
    }

    @Test
    void restore_namesTheTimeOfItsRevision_andNotThatOfTheNextBackup() throws Exception {
        String backups = backups().toString();
        done(first, "mesh", "peers", "create", "a");
        done(first, "mesh", "backup", "save", backups);
        String ofFirst = done(second, "mesh", "backup", "restore", backups, "--dry-run");
        String revision = ofFirst.replaceFirst("(?s).*as of revision (\\d+).*", "$1");
        // Times are shown in seconds.
        long savedIn = Instant.now().getEpochSecond();
        Await.every(50)
                .alias("the next second has begun")
                .until(() -> Instant.now().getEpochSecond() > savedIn);
        done(first, "mesh", "peers", "create", "b");
        done(first, "mesh", "backup", "save", backups);

        assertThat(done(second, "mesh", "backup", "restore", backups, "--revision", revision, "--dry-run"))
                .isEqualTo(ofFirst);
    }

    @Test
    void missingDirectory_isMade_onlyIfItsNameEndsWithASlash() throws Exception {
        Path missing = directory.resolve("missing");

        Cli.Result unclear = run(first, "mesh", "backup", "save", missing.toString(), "--keep", "30d");
        assertThat(unclear.exitCode()).isEqualTo(2);
        assertThat(unclear.err()).contains("--keep needs a directory");
        assertThat(run(first, "mesh", "backup", "save", missing + "/deeper/").err())
                .contains("cannot create");
        assertThat(missing).doesNotExist();

        done(first, "mesh", "backup", "save", missing + "/", "--keep", "30d");
        assertThat(files(missing)).singleElement().asString().endsWith("-full.backup");
    }

    @Test
    void pipeThatIsClosed_failsTheSave() throws Exception {
        OutputStream closed = OutputStream.nullOutputStream();
        closed.close();

        Cli.Result result = new Cli(directory)
                .with("OMNIRELAY_CONTEXT", first.clientYaml().toString())
                .runInto(closed, "mesh", "backup", "save", "-");

        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).contains("the backup is incomplete");
    }

    @Test
    void pipes_carryABackup() {
        done(first, "mesh", "peers", "create", "a");
        ByteArrayOutputStream piped = new ByteArrayOutputStream();
        Cli cli =
                new Cli(directory).with("OMNIRELAY_CONTEXT", first.clientYaml().toString());
        assertThat(cli.runInto(piped, "mesh", "backup", "save", "-").exitCode()).isZero();

        cli.reading(piped.toByteArray())
                .ok(
                        "mesh",
                        "backup",
                        "restore",
                        "-",
                        "--context",
                        second.clientYaml().toString());

        assertThat(peers(second)).containsExactly("a");
        Cli.Result cut = cli.reading(Arrays.copyOf(piped.toByteArray(), piped.size() - 9))
                .run("mesh", "backup", "verify", "-");
        assertThat(cut.err()).contains("standard input is damaged");
        assertThat(cli.typing("").run("mesh", "backup", "save", "-").err()).contains("a backup is binary");
    }

    @Test
    void revokedBinding_isNamed_andComesBackOnlyOnRequest() {
        String backup = directory.resolve("all.backup").toString();
        done(
                first,
                "mesh",
                "access",
                "bindings",
                "create",
                "--id",
                "former",
                "--principal",
                "jwt:x",
                "--allow-unknown-subject",
                "--role",
                "mesh.admin");
        done(first, "mesh", "backup", "save", backup);
        done(first, "mesh", "access", "bindings", "delete", "former", "--yes");

        assertThat(done(first, "mesh", "backup", "restore", backup, "--dry-run"))
                .contains("not restored without --restore-access: binding former (mesh.admin for jwt:x)");
        done(first, "mesh", "backup", "restore", backup);
        assertThat(done(first, "mesh", "access", "bindings", "list")).doesNotContain("jwt:x");

        assertThat(done(first, "mesh", "backup", "restore", backup, "--restore-access", "--dry-run"))
                .contains("added: binding former");
        done(first, "mesh", "backup", "restore", backup, "--restore-access");
        assertThat(done(first, "mesh", "access", "bindings", "list")).contains("jwt:x");
    }
}
