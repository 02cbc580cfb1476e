package io.meshkit.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.testing.Slow;
import io.meshkit.v1.CampaignResponse;
import io.meshkit.v1.GetPeerRequest;
import io.meshkit.v1.GetPeerResponse;
import io.meshkit.v1.KeepAliveRequest;
import io.meshkit.v1.KeepAliveResponse;
import io.meshkit.v1.LeadershipServiceGrpc;
import io.meshkit.v1.LeaseServiceGrpc;
import io.meshkit.v1.LeaseState;
import io.meshkit.v1.LeaseStatus;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.QuorumServiceGrpc;
import io.meshkit.v1.WatchPeersRequest;
import io.meshkit.v1.WatchResponse;
import io.meshkit.v1.WhoAmIResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The code that applications hand to the client blocks, calls the client, and throws. */
@Timeout(60)
@Slow
class UserCodeTest {
    private static final GetPeerRequest GET_A =
            GetPeerRequest.newBuilder().setId("a").build();

    @TempDir
    static Path directory;

    private static TestTls tls;
    private final CountDownLatch free = new CountDownLatch(1);
    private final FakeFeed feed = new FakeFeed();
    private FakeNode node;
    private MeshKitClient client;

    @BeforeAll
    static void makeCertificates() {
        tls = TestTls.create(directory);
    }

    @BeforeEach
    void open() {
        node = new FakeNode("node-1", tls);
        feed.serve(node);
        node.on(QuorumServiceGrpc.getWhoAmIMethod(), q -> WhoAmIResponse.getDefaultInstance());
        node.on(
                PeerServiceGrpc.getGetPeerMethod(),
                q -> GetPeerResponse.newBuilder()
                        .setPeer(Peer.newBuilder().setId(q.getId()))
                        .build());
        client = MeshKitClient.builder().endpoint(node.endpoint()).ca(tls.ca()).build();
    }

    @AfterEach
    void close() {
        free.countDown();
        client.close();
        node.close();
    }

    private void block() {
        try {
            free.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void whatDependsOnAnAnswer_mayBlock_andCallTheClient() throws Exception {
        List<CompletableFuture<String>> blocked = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            blocked.add(
                    client.callAsync(PeerServiceGrpc.getGetPeerMethod(), GET_A).thenApply(answer -> {
                        String other = client.peers().get("b").getId();
                        block();
                        return other;
                    }));
        }
        for (int i = 0; i < 50; i++) {
            assertThat(client.peers().get("a").getId()).isEqualTo("a");
        }
        assertThat(blocked).noneMatch(CompletableFuture::isDone);
        free.countDown();
        for (CompletableFuture<String> each : blocked) {
            assertThat(each.get()).isEqualTo("b");
        }
    }

    /** The natural place to campaign again. */
    @Test
    void lostLeadership_campaignsAgainFromTheListener() throws Exception {
        BlockingQueue<String> reported = new LinkedBlockingQueue<>();
        node.on(
                LeadershipServiceGrpc.getCampaignMethod(),
                q -> CampaignResponse.newBuilder()
                        .setElected(true)
                        .setFencingToken(1)
                        .setLeaseId(reported.size() + 1L)
                        .build());
        node.on(LeaseServiceGrpc.getKeepAliveMethod(), UserCodeTest::ended);
        campaign(reported, 3);
        for (int i = 0; i < 3; i++) {
            assertThat(reported.poll(30, TimeUnit.SECONDS)).contains("has expired or was revoked");
        }
        assertThat(client.peers().get("a").getId()).isEqualTo("a");
    }

    private void campaign(BlockingQueue<String> reported, int times) {
        // Long enough that the first keep-alive is answered before the TTL passes, also on a busy machine.
        client.leadership("s").campaign("me", Duration.ofSeconds(6), why -> {
            reported.add(why);
            if (times > 1) {
                campaign(reported, times - 1);
            }
            block();
        });
    }

    private static KeepAliveResponse ended(KeepAliveRequest request) {
        KeepAliveResponse.Builder response = KeepAliveResponse.newBuilder();
        request.getIdsList()
                .forEach(id ->
                        response.addLeases(LeaseStatus.newBuilder().setId(id).setState(LeaseState.LEASE_STATE_ENDED)));
        return response.build();
    }

    @Test
    void listenerThatThrows_receivesTheRest() throws Exception {
        BlockingQueue<WatchResponse> seen = new LinkedBlockingQueue<>();
        feed.put("a", "gateway");
        client.watch(WatchPeersRequest.getDefaultInstance(), message -> {
            seen.add(message);
            throw new IllegalStateException("thrown by the test");
        });
        List<WatchResponse> first = new ArrayList<>();
        while (first.isEmpty() || !first.get(first.size() - 1).hasSynced()) {
            first.add(seen.take());
        }
        feed.put("b", "gateway");
        assertThat(seen.take().hasChange()).isTrue();
    }

    @Test
    void handlerThatThrows_keepsNeitherTheOthersNorTheCacheFromGoingOn() throws Exception {
        BlockingQueue<String> names = new LinkedBlockingQueue<>();
        feed.put("a", "gateway");
        try (Informer<Peer> informer = Informer.peers(client, WatchPeersRequest.getDefaultInstance())
                .handler(new InformerHandler<Peer>() {
                    @Override
                    public void added(String name, Peer record) {
                        throw new NullPointerException("thrown by the test");
                    }
                })
                .handler(new InformerHandler<Peer>() {
                    @Override
                    public void added(String name, Peer record) {
                        names.add(name);
                    }
                })
                .start()) {
            assertThat(names.take()).isEqualTo("a");
            feed.put("b", "gateway");
            assertThat(names.take()).isEqualTo("b");
            assertThat(informer.list()).hasSize(2);
        }
    }

    @Test
    void failure_showsWhoCalled_andWhatToDo() {
        node.on(PeerServiceGrpc.getGetPeerMethod(), q -> {
            throw RegistryException.of(ErrorCode.NOT_FOUND, "no such peer", "Register it.");
        });
        assertThatThrownBy(() -> client.peers().get("a"))
                .hasToString("io.meshkit.api.RegistryException: NOT_FOUND: no such peer (Register it.)")
                .satisfies(failure -> assertThat(failure.getStackTrace())
                        .anyMatch(frame -> frame.getClassName().equals(UserCodeTest.class.getName())));
    }

    @Test
    void close_isQuick_inAnyOrder_withNobodyThere() {
        node.on(
                LeadershipServiceGrpc.getCampaignMethod(),
                q -> CampaignResponse.newBuilder()
                        .setElected(true)
                        .setFencingToken(1)
                        .setLeaseId(1)
                        .build());
        LeadershipHandle first = client.leadership("s").campaign("me", Duration.ofMinutes(1), why -> {});
        LeadershipHandle second = client.leadership("t").campaign("me", Duration.ofMinutes(1), why -> {});
        node.close();
        first.close();
        client.close();
        second.close();
        first.close();
    }

    @Test
    void publisher_givesAsMuchAsIsAskedFor_andEndsWhenItIsCancelled() throws Exception {
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        BlockingQueue<Flow.Subscription> subscribed = new LinkedBlockingQueue<>();
        feed.put("a", "gateway");
        client.publisher(WatchPeersRequest.getDefaultInstance()).subscribe(new Flow.Subscriber<WatchResponse>() {
            @Override
            public void onSubscribe(Flow.Subscription subscription) {
                subscribed.add(subscription);
            }

            @Override
            public void onNext(WatchResponse message) {
                seen.add(message.getEventCase().name());
            }

            @Override
            public void onError(Throwable failure) {
                seen.add(failure.toString());
            }

            @Override
            public void onComplete() {
                seen.add("complete");
            }
        });
        Flow.Subscription subscription = subscribed.take();
        subscription.request(1);
        assertThat(seen.take()).isEqualTo("OPENED");
        subscription.request(2);
        assertThat(seen.take()).isEqualTo("STATE");
        assertThat(seen.take()).isEqualTo("SYNCED");
        feed.put("b", "gateway");
        assertThat(client.peers().get("b").getId()).isEqualTo("b");
        assertThat(seen).isEmpty();
        subscription.request(Long.MAX_VALUE);
        assertThat(seen.take()).isEqualTo("CHANGE");
        subscription.cancel();
    }
}
