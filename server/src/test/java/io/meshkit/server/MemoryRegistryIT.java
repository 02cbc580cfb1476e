package io.meshkit.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.client.ClientContext;
import io.meshkit.client.Informer;
import io.meshkit.client.MeshKitClient;
import io.meshkit.server.process.TestJvm;
import io.meshkit.testing.Await;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.WatchPeersRequest;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The contract, kept by a registry in memory; and what that one can be told. */
class MemoryRegistryIT extends RegistryContract {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final MutationOptions NO_OPTIONS = MutationOptions.getDefaultInstance();

    @TempDir
    static Path directory;

    private static Process process;
    private static BufferedReader answers;

    @BeforeAll
    static void start() throws Exception {
        process = start(directory);
        answers = process.inputReader(StandardCharsets.UTF_8);
        assertThat(answers.readLine()).isEqualTo("ready");
    }

    /** Neither Raft nor a store on the disk is there to be loaded. */
    private static Process start(Path files) throws IOException {
        List<String> command = TestJvm.command(
                entry -> !entry.contains("ratis") && !entry.contains("rocksdbjni"),
                MemoryServer.class,
                List.of(files.toString(), directory.resolve("cache").toString()));
        Path log = Files.createDirectories(Path.of("target", "test-logs")).resolve("memory-server.log");
        // The protocol under test uses standard input and output, which NodeProcess does not offer.
        return new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
    }

    @AfterAll
    static void stop() {
        if (process != null) {
            process.destroyForcibly();
        }
    }

    @Override
    ClientContext context() {
        return ClientContext.load(directory);
    }

    private static String order(String order) throws IOException {
        process.outputWriter(StandardCharsets.UTF_8).append(order).append('\n').flush();
        return answers.readLine();
    }

    private static List<Peer> peers(MeshKitClient client) {
        return client.peers().list(ListPeersRequest.getDefaultInstance()).toList();
    }

    private static void awaitEmpty(Informer<Peer> informer) throws InterruptedException {
        Await.until(() -> informer.size() == 0);
    }

    @Test
    void reset_emptiesTheRegistryUnderItsClients() throws Exception {
        try (MeshKitClient client = open(context());
                Informer<Peer> informer = Informer.peers(client, WatchPeersRequest.getDefaultInstance())
                        .start()) {
            assertThat(informer.awaitSynced(PATIENCE)).isTrue();
            for (int i = 0; i < 3; i++) {
                Peer peer = Peer.newBuilder().setId("again").build();
                client.peers().register(peer, Duration.ofSeconds(60), NO_OPTIONS);
                assertThat(peers(client)).isNotEmpty();
                assertThat(order("reset")).isEqualTo("ok");
                assertThat(peers(client)).isEmpty();
                awaitEmpty(informer);
            }
        }
    }

    @Test
    void timeThatPassesAtOnce_endsLeases() throws Exception {
        try (MeshKitClient client = open(context())) {
            client.peers().register(Peer.newBuilder().setId("late").build(), Duration.ofHours(1), NO_OPTIONS);
            assertThat(order("advance 3590000")).isEqualTo("ok");
            assertThat(client.peers().get("late").getStatus()).isEqualTo(PeerStatus.PEER_STATUS_ALIVE);
            assertThat(order("advance 60000")).isEqualTo("ok");
            assertThat(client.peers().get("late").getStatus()).isEqualTo(PeerStatus.PEER_STATUS_LEFT);
        }
    }

    @Test
    void stoppedRegistry_comesBackWithWhatItHeld() throws Exception {
        try (MeshKitClient client = open(context())) {
            client.peers().register(Peer.newBuilder().setId("stays").build(), NO_OPTIONS);
            assertThat(order("stop")).isEqualTo("ok");
            assertThat(order("reset")).startsWith("error the registry is stopped");
            assertThat(order("start")).isEqualTo("ok");
            assertThat(client.peers().get("stays").getId()).isEqualTo("stays");
        }
    }

    @Test
    void unknownOrder_isAnsweredAndChangesNothing() throws Exception {
        assertThat(order("dance")).startsWith("error unknown command");
        assertThat(order("advance soon")).startsWith("error");
        assertThat(process.isAlive()).isTrue();
    }

    @Test
    void endOfItsInput_endsIt(@TempDir Path other) throws Exception {
        Process orphan = start(other);
        try (BufferedReader said = orphan.inputReader(StandardCharsets.UTF_8)) {
            assertThat(said.readLine()).isEqualTo("ready");
            orphan.getOutputStream().close();
            assertThat(said.readLine()).isEqualTo("ended");
            assertThat(orphan.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(orphan.exitValue()).isZero();
            assertThat(Files.exists(other)).as("its files").isFalse();
        } finally {
            orphan.destroyForcibly();
        }
    }
}
