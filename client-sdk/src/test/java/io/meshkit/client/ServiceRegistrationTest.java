package io.meshkit.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.api.RegistryException;
import io.meshkit.testing.Await;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.RecordMeta;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class ServiceRegistrationTest {
    private static final Duration TTL = Duration.ofSeconds(1);

    @TempDir
    static Path directory;

    private static TestTls tls;
    private LeasingNode node;
    private MeshKitClient client;

    @BeforeAll
    static void makeCertificates() {
        tls = TestTls.create(directory);
    }

    @BeforeEach
    void open() {
        node = new LeasingNode(tls);
        client = MeshKitClient.builder().endpoint(node.endpoint()).ca(tls.ca()).build();
    }

    @AfterEach
    void close() {
        client.close();
        node.close();
    }

    /** What a process is notified of. */
    private static final class Notifications implements ServiceRegistration.Listener {
        private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

        @Override
        public void registered(Peer record) {
            events.add("registered " + record.getRole());
        }

        @Override
        public void lost(String reason) {
            events.add("lost");
        }

        @Override
        public void replaced(Peer by) {
            events.add("replaced by " + by.getRole());
        }

        @Override
        public void failed(RegistryException why, boolean last) {
            events.add("failed " + why.code());
        }
    }

    private static Peer peer(String role) {
        return Peer.newBuilder().setId("orders-1").setRole(role).build();
    }

    @Test
    void lostLease_isTakenAgain() throws Exception {
        Notifications reported = new Notifications();
        try (ServiceRegistration registration = ServiceRegistration.start(client, peer("orders"), TTL, reported)) {
            assertThat(registration.awaitRegistered(Duration.ofSeconds(30))).isTrue();
            assertThat(reported.events.take()).isEqualTo("registered orders");
            node.endLeases();
            assertThat(reported.events.take()).isEqualTo("lost");
            assertThat(reported.events.take()).isEqualTo("registered orders");
            // A slow first call can outlast the short TTL, and the events above are then about that lease.
            Await.until(() -> node.peer("orders-1").getStatus() == PeerStatus.PEER_STATUS_ALIVE
                    && registration.state() == ServiceRegistration.State.REGISTERED);
        }
        assertThat(node.peer("orders-1").getStatus()).isEqualTo(PeerStatus.PEER_STATUS_LEFT);
    }

    /** A rolling update: the new process starts before the old one has ended. */
    @Test
    void nextProcess_replacesThis_andIsLeftInPeace() throws Exception {
        Notifications old = new Notifications();
        Notifications next = new Notifications();
        ServiceRegistration before = ServiceRegistration.start(client, peer("v1"), TTL, old);
        assertThat(old.events.take()).isEqualTo("registered v1");
        try (ServiceRegistration after = ServiceRegistration.start(client, peer("v2"), TTL, next)) {
            assertThat(next.events.take()).isEqualTo("registered v2");
            assertThat(old.events.take()).isEqualTo("lost");
            assertThat(old.events.take()).isEqualTo("replaced by v2");
            before.close();
            assertThat(after.state()).isEqualTo(ServiceRegistration.State.REGISTERED);
            assertThat(node.peer("orders-1").getStatus()).isEqualTo(PeerStatus.PEER_STATUS_ALIVE);
        }
    }

    @Test
    void update_changesTheDescription_andKeepsWhatOthersHaveLabelled() throws Exception {
        Notifications reported = new Notifications();
        try (ServiceRegistration registration = ServiceRegistration.start(
                client,
                peer("v1").toBuilder()
                        .setMeta(RecordMeta.newBuilder().putLabels("tier", "1"))
                        .build(),
                TTL,
                reported)) {
            assertThat(reported.events.take()).isEqualTo("registered v1");
            registration.update(peer("v2"));
            assertThat(reported.events.take()).isEqualTo("registered v2");
            assertThat(node.peer("orders-1").getMeta().getLabelsMap()).containsEntry("tier", "1");
        }
    }

    @Test
    void update_whileTheInvalidDescriptionIsBeingRefused_isRegistered() throws Exception {
        CompletableFuture<ServiceRegistration> started = new CompletableFuture<>();
        node.beforeRegistration(peer -> {
            if (peer.getRole().equals("invalid")) {
                started.join().update(peer("valid"));
                throw RegistryException.invalid("the role is invalid", "");
            }
        });
        try (ServiceRegistration registration = ServiceRegistration.start(client, peer("invalid"), TTL)) {
            started.complete(registration);

            assertThat(registration.awaitRegistered(Duration.ofSeconds(30))).isTrue();
            assertThat(node.peer("orders-1").getRole()).isEqualTo("valid");
        }
    }

    @Test
    void withoutAQuorum_itStartsAndEndsAllTheSame() throws Exception {
        node.close();
        ServiceRegistration registration = ServiceRegistration.start(client, peer("orders"), TTL);
        assertThat(registration.awaitRegistered(Duration.ofMillis(200))).isFalse();
        registration.close();
        assertThat(registration.state()).isEqualTo(ServiceRegistration.State.CLOSED);
    }

    @Test
    void earlierRecordThatAFailoverBringsBack_isNoSuccessor() throws Exception {
        Peer earlier = client.peers()
                .register(peer("v1"), TTL, MutationOptions.getDefaultInstance())
                .getPeer();
        Notifications reported = new Notifications();
        try (ServiceRegistration registration = ServiceRegistration.start(client, peer("v2"), TTL, reported)) {
            assertThat(reported.events.take()).isEqualTo("registered v2");
            node.goBackTo(earlier);

            assertThat(reported.events.take()).isEqualTo("lost");
            assertThat(reported.events.take()).isEqualTo("registered v2");
        }
    }
}
