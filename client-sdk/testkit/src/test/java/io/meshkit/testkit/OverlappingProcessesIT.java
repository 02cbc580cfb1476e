package io.meshkit.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.client.LeaderLoop;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.ServiceRegistration;
import io.meshkit.client.TaskStatus;
import io.meshkit.testing.Await;
import io.meshkit.v1.Peer;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The old and the new process of a deployment, which use the same ids. */
@RegistryTest
@Timeout(120)
class OverlappingProcessesIT {
    private static final Duration TTL = Duration.ofSeconds(30);

    @Test
    void secondLeaderLoopWithTheSameId_waitsUntilTheFirstHasEnded(MeshKitClient client) throws Exception {
        BlockingQueue<String> started = new LinkedBlockingQueue<>();
        try (LeaderLoop old = lead(client, "old", started)) {
            assertThat(started.take()).isEqualTo("old");
            try (LeaderLoop next = lead(client, "new", started)) {
                Await.until(() -> client.leadership("billing").get().getCandidatesCount() == 1);
                assertThat(old.isLeading()).isTrue();
                assertThat(started).isEmpty();

                old.close();

                assertThat(started.take()).isEqualTo("new");
                assertThat(next.isLeading()).isTrue();
                assertThat(client.leadership("billing").get().getLeaderId()).isEqualTo("orders-1");
            }
        }
    }

    private static LeaderLoop lead(MeshKitClient client, String process, BlockingQueue<String> started) {
        return client.lead("billing", "orders-1", TTL, term -> {
            started.add(process);
            new CountDownLatch(1).await();
        });
    }

    @Test
    void oldProcess_registersAgainAfterAFailedRollout(MeshKitClient client) throws Exception {
        Peer.Builder peer = Peer.newBuilder().setId("orders-1").setRole("orders");
        try (ServiceRegistration old = client.register(peer.setZone("old").build(), Duration.ofSeconds(3))) {
            assertThat(old.awaitRegistered(TTL)).isTrue();
            try (ServiceRegistration next = client.register(peer.setZone("new").build(), TTL)) {
                assertThat(next.awaitRegistered(TTL)).isTrue();
                Await.until(() -> old.state() == ServiceRegistration.State.REPLACED);
            }

            Await.until(() -> old.state() == ServiceRegistration.State.REGISTERED);
            assertThat(client.peers().get("orders-1").getZone()).isEqualTo("old");
            Await.until(() -> old.taskStatus().state() == TaskStatus.State.RUNNING);
        }
    }
}
