package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.BlockingWatch;
import io.meshkit.client.CallSettings;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.WatchSettings;
import io.meshkit.client.WatchSignal;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.RegisterPeerRequest;
import io.meshkit.v1.WatchRequest;
import java.time.Duration;
import java.util.List;

/** Calls that show whether each node of a quorum of three accepts a client's certificate. */
final class CredentialProbes {
    static final Duration PATIENCE = Duration.ofSeconds(60);
    static final List<String> NODES = List.of("node-1", "node-2", "node-3");

    private static int peers;

    private CredentialProbes() {}

    static void read(MeshKitClient client, String node) {
        client.call(
                PeerServiceGrpc.getListPeersMethod(),
                ListPeersRequest.getDefaultInstance(),
                CallSettings.DEFAULT.withNode(node));
    }

    static void mutate(MeshKitClient client, String node) {
        client.call(
                PeerServiceGrpc.getRegisterPeerMethod(),
                RegisterPeerRequest.newBuilder()
                        .setPeer(Peer.newBuilder().setId("p-" + ++peers))
                        .build(),
                CallSettings.DEFAULT.withNode(node));
    }

    static void good(MeshKitClient client) {
        for (String node : NODES) {
            read(client, node);
            mutate(client, node);
        }
    }

    /** Reads and mutations alike, on every node. */
    static void refused(MeshKitClient client, String serial) {
        for (String node : NODES) {
            for (Runnable call : List.<Runnable>of(() -> read(client, node), () -> mutate(client, node))) {
                RegistryException refusal = catchThrowableOfType(RegistryException.class, call::run);
                assertThat(refusal).as(node).isNotNull();
                assertThat(refusal.code()).as(refusal.getMessage()).isEqualTo(ErrorCode.UNAUTHENTICATED);
                assertThat(refusal).hasMessageContaining("certificate " + serial + " was revoked");
            }
        }
    }

    static BlockingWatch watch(MeshKitClient client, String node) throws InterruptedException {
        BlockingWatch watch =
                client.blockingWatch(WatchRequest.getDefaultInstance(), WatchSettings.DEFAULT.withNode(node));
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (!(watch.next(Duration.ofSeconds(1)) instanceof WatchSignal.Received)) {
            assertThat(System.nanoTime()).isLessThan(deadline);
        }
        return watch;
    }

    /** Takes what comes until the watch ends. */
    static RegistryException end(BlockingWatch watch) {
        return catchThrowableOfType(RegistryException.class, () -> {
            long deadline = System.nanoTime() + PATIENCE.toNanos();
            while (System.nanoTime() < deadline) {
                watch.next(Duration.ofSeconds(1));
            }
        });
    }
}
