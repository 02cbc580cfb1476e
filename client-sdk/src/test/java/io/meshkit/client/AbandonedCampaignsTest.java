package io.meshkit.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.CampaignResponse;
import io.meshkit.v1.LeadershipServiceGrpc;
import io.meshkit.v1.ResignResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A client must not queue behind a leadership that it has failed to give up. */
@Timeout(60)
class AbandonedCampaignsTest {
    private static final Duration TTL = Duration.ofMinutes(10);

    private final Set<Long> leases = ConcurrentHashMap.newKeySet();
    private final AtomicLong lastLease = new AtomicLong();
    private final AtomicInteger refusalsLeft = new AtomicInteger();
    private final CompletableFuture<Void> mayAnswer = new CompletableFuture<>();
    private FakeNode node;
    private MeshKitClient client;

    @BeforeEach
    void open(@TempDir Path directory) {
        TestTls tls = TestTls.create(directory);
        node = new FakeNode("node-1", tls);
        node.on(LeadershipServiceGrpc.getCampaignMethod(), _ -> {
            long lease = lastLease.incrementAndGet();
            leases.add(lease);
            return CampaignResponse.newBuilder()
                    .setElected(true)
                    .setLeaseId(lease)
                    .setFencingToken(lease)
                    .build();
        });
        node.on(LeadershipServiceGrpc.getResignMethod(), request -> {
            mayAnswer.join();
            if (refusalsLeft.getAndDecrement() > 0) {
                throw RegistryException.of(ErrorCode.UNAUTHENTICATED, "the token was revoked", "");
            }
            leases.remove(request.getLeaseId());
            return ResignResponse.getDefaultInstance();
        });
        client = MeshKitClient.builder().endpoint(node.endpoint()).ca(tls.ca()).build();
    }

    @AfterEach
    void close() {
        client.close();
        node.close();
    }

    private CompletableFuture<LeadershipHandle> campaign() {
        return client.leadership("s").campaignAsync("me", TTL, _ -> {});
    }

    @Test
    void resignation_isRemembered_whileTheCredentialIsRefused() {
        mayAnswer.complete(null);
        refusalsLeft.set(Integer.MAX_VALUE);
        campaign().join().release().join();
        assertThatThrownBy(campaign()::join).hasMessageContaining("the token was revoked");

        refusalsLeft.set(0);
        long lease = campaign().join().lease().id();
        assertThat(leases).containsExactly(lease);
    }

    @Test
    void campaign_waitsForAResignationInFlight_andRepeatsItIfItFails() {
        refusalsLeft.set(1);
        var unused = campaign().join().release();
        CompletableFuture<LeadershipHandle> next = campaign();
        mayAnswer.complete(null);

        long lease = next.join().lease().id();
        assertThat(leases).containsExactly(lease);
    }
}
