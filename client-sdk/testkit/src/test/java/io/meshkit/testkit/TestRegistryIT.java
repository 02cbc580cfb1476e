package io.meshkit.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.client.MeshKitClient;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerStatus;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@RegistryTest
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Isolated("It changes system properties.")
class TestRegistryIT {
    private static final MutationOptions NO_OPTIONS = MutationOptions.getDefaultInstance();

    private static TestRegistry first;

    private static void register(MeshKitClient client, String id) {
        client.peers().register(Peer.newBuilder().setId(id).build(), NO_OPTIONS);
    }

    private static long peers(MeshKitClient client) {
        return client.peers().list(ListPeersRequest.getDefaultInstance()).count();
    }

    @Test
    @Order(1)
    void test_getsARegistryAndAClient(TestRegistry registry, MeshKitClient client) {
        first = registry;
        register(client, "a");
        assertThat(peers(registry.client())).isEqualTo(1);
        registry.stop();
    }

    @Test
    @Order(2)
    void nextTest_getsTheSameRegistry_runningAndEmpty(TestRegistry registry, MeshKitClient client) {
        assertThat(registry).isSameAs(first);
        assertThat(peers(client)).isZero();
    }

    @Test
    void registries_areApart(TestRegistry shared) {
        try (TestRegistry own = TestRegistry.start()) {
            register(own.client(), "a");
            assertThat(peers(own.client())).isEqualTo(1);
            assertThat(peers(shared.client())).isZero();
        }
    }

    @Test
    void registryThatIsAway_comesBackWithWhatItHeld(TestRegistry registry, MeshKitClient client) {
        register(client, "a");
        registry.stop();
        assertThatThrownBy(() -> registry.advance(Duration.ofSeconds(1)))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("start it first");
        registry.startAgain();
        assertThat(peers(client)).isEqualTo(1);
    }

    @Test
    void commandAfterAnInterruptedOne_getsItsOwnResponse(TestRegistry registry) {
        Thread.currentThread().interrupt();
        assertThatThrownBy(registry::stop).hasMessageContaining("interrupted");
        assertThat(Thread.interrupted()).isTrue();

        assertThatThrownBy(registry::reset).hasMessageContaining("start it first");
    }

    @Test
    void time_goesOnAtOnce(TestRegistry registry, MeshKitClient client) {
        client.peers().register(Peer.newBuilder().setId("a").build(), Duration.ofMinutes(10), NO_OPTIONS);
        registry.advance(Duration.ofMinutes(11));
        assertThat(client.peers().get("a").getStatus()).isEqualTo(PeerStatus.PEER_STATUS_LEFT);
        assertThatThrownBy(() -> registry.advance(Duration.ofSeconds(-1))).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void closedRegistry_leavesNothing() {
        TestRegistry registry = TestRegistry.start();
        assertThat(registry.clientYaml()).exists();
        registry.close();
        registry.close();
        assertThat(Files.exists(registry.clientYaml().getParent())).isFalse();
        assertThatThrownBy(registry::reset).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void whatKeepsItFromStarting_isNamedInTheError(@TempDir Path directory) throws Exception {
        Path below = Files.createFile(directory.resolve("file")).resolve("cache");
        assertNamed(ServerFiles.PROPERTY, below.toString(), "failed to unpack the server into " + below);
    }

    private static void assertNamed(String property, String value, String problem) {
        String before = System.setProperty(property, value);
        try {
            assertThatThrownBy(TestRegistry::start)
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining(problem)
                    .hasMessageContaining("-D" + property);
        } finally {
            if (before == null) {
                System.clearProperty(property);
            } else {
                System.setProperty(property, before);
            }
        }
    }
}
