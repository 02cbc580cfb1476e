package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.Timestamps;
import io.meshkit.client.ClientContext;
import io.meshkit.client.ClientObserver;
import io.meshkit.client.MeshKitClient;
import io.meshkit.testing.Await;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.WatchPeersRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Waits for tokens to pass their first expiry. */
@Tag("nightly")
@Timeout(180)
class TokenRenewalIT extends GrantedCredentials {
    @Test
    void fleetAndMeshRun_outliveTheirFirstExpiry_andAFixedTokenGetsAWarning() throws Exception {
        Path stop = state.resolve("stop");
        grant("web", "--as service --role web --renewable --for 15s");
        CompletableFuture<Cli.Result> renewing = run("web", stop);
        grant("fixed", "--as service --role fixed --for 15s");
        CompletableFuture<Cli.Result> expiring = run("fixed", stop);
        grant("fleet", "--as service --role fleet --renewable --for 15s");
        long firstExpiryMs = Timestamps.toMillis(token("fleet").getExpiresAt());
        AtomicInteger connections = new AtomicInteger();
        List<String> seen = new CopyOnWriteArrayList<>();
        List<MeshKitClient> fleet = new ArrayList<>();
        try {
            for (int i = 0; i < 3; i++) {
                MeshKitClient client = ClientContext.load(state.resolve("fleet")).toBuilder()
                        .observer(new ClientObserver() {
                            @Override
                            public void watchConnected(String method, boolean again) {
                                connections.incrementAndGet();
                            }
                        })
                        .build();
                fleet.add(client);
                var unused = client.watch(WatchPeersRequest.getDefaultInstance(), event -> seen.add(event.toString()));
            }

            Await.until(() -> Timestamps.toMillis(operator.quorum().whoAmI().getTime()) > firstExpiryMs);
            admin.ok("mesh", "peers", "create", "latecomer", "--role", "late");

            Await.until(() ->
                    seen.stream().filter(event -> event.contains("latecomer")).count() >= fleet.size());
            assertThat(connections).hasValue(fleet.size());
            assertThat(fleet)
                    .allMatch(
                            client -> client.credential().status().orElseThrow().renewable());
            assertThat(operator.peers()
                            .list(ListPeersRequest.newBuilder().setRole("web").build()))
                    .extracting(Peer::getStatus)
                    .containsExactly(PeerStatus.PEER_STATUS_ALIVE);
            as("web").ok("mesh", "whoami");
        } finally {
            fleet.forEach(MeshKitClient::close);
            Files.createFile(stop);
        }
        assertThat(renewing.get().exitCode()).isZero();
        assertThat(expiring.get().err()).contains("The credential of fixed expire");
    }
}
