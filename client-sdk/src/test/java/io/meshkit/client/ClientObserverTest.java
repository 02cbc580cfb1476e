package io.meshkit.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.GetPeerRequest;
import io.meshkit.v1.GetPeerResponse;
import io.meshkit.v1.KeepAliveResponse;
import io.meshkit.v1.LeaseServiceGrpc;
import io.meshkit.v1.LeaseState;
import io.meshkit.v1.LeaseStatus;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.WatchOpened;
import io.meshkit.v1.WatchPeersRequest;
import io.meshkit.v1.WatchResponse;
import io.meshkit.v1.WatchServiceGrpc;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class ClientObserverTest {
    private static final Metadata.Key<String> TRACE = Metadata.Key.of("trace", Metadata.ASCII_STRING_MARSHALLER);

    @TempDir
    Path directory;

    private final BlockingQueue<String> reported = new LinkedBlockingQueue<>();
    private FakeNode node;
    private MeshKitClient client;

    private final class Teller implements ClientObserver {
        @Override
        public CallObserver callStarted(MethodDescriptor<?, ?> method, boolean own) {
            if (own) {
                return CallObserver.NONE;
            }
            reported.add("call " + method.getFullMethodName());
            return new CallObserver() {
                private int attempts;

                @Override
                public void attempt(Endpoint to, TransportKind transport, Metadata headers) {
                    headers.put(TRACE, "attempt " + ++attempts + " at " + to.node() + " by " + transport);
                }

                @Override
                public void ended(CallReport report) {
                    reported.add(
                            report.error() == null
                                    ? "answered"
                                    : "failed: " + report.error().getCode());
                }

                @Override
                public void cancelled() {
                    reported.add("cancelled");
                }
            };
        }

        @Override
        public void watchStarted(String method) {
            reported.add("started " + method);
        }

        @Override
        public void watchConnected(String method, boolean again) {
            reported.add("connected " + method + (again ? " again" : ""));
        }

        @Override
        public void watchEnded(String method) {
            reported.add("ended " + method);
        }

        @Override
        public void leaseHeld(long id) {
            reported.add("held " + id);
        }

        @Override
        public void leaseEnded(long id, boolean lost) {
            reported.add((lost ? "lost " : "let go ") + id);
        }
    }

    @BeforeEach
    void start() {
        TestTls tls = TestTls.create(directory);
        node = new FakeNode("node-1", tls);
        client = MeshKitClient.builder()
                .endpoint(node.endpoint())
                .ca(tls.ca())
                .observer(new ClientObserver() {
                    @Override
                    public CallObserver callStarted(MethodDescriptor<?, ?> method, boolean own) {
                        throw new IllegalStateException("an observer that throws harms nobody");
                    }
                })
                .observer(new Teller())
                .build();
    }

    @AfterEach
    void stop() {
        client.close();
        node.close();
    }

    private void assertReported(String... events) throws InterruptedException {
        for (String event : events) {
            assertThat(reported.poll(60, TimeUnit.SECONDS)).isEqualTo(event);
        }
    }

    @Test
    void call_isReportedFromItsBeginningToItsEnd_andEachAttemptHasItsHeaders() throws Exception {
        AtomicInteger attempts = new AtomicInteger();
        node.on(PeerServiceGrpc.getGetPeerMethod(), q -> {
            if (attempts.incrementAndGet() == 1) {
                throw RegistryException.of(ErrorCode.NO_LEADER, "as the test says", "");
            }
            return GetPeerResponse.getDefaultInstance();
        });
        client.peers().get("a");
        assertReported("call meshkit.v1.PeerService/GetPeer", "answered");
        assertThat(node.headers())
                .extracting(headers -> headers.get(TRACE))
                .containsExactly("attempt 1 at node-1 by grpc", "attempt 2 at node-1 by grpc");
    }

    @Test
    void call_refused_isReportedWithItsCode() throws Exception {
        node.on(PeerServiceGrpc.getGetPeerMethod(), q -> {
            throw RegistryException.of(ErrorCode.NOT_FOUND, "no such peer", "");
        });
        assertThatThrownBy(() -> client.peers().get("a")).isInstanceOf(RegistryException.class);
        assertReported("call meshkit.v1.PeerService/GetPeer", "failed: NOT_FOUND");
    }

    @Test
    void call_cancelled_isReported() throws Exception {
        CountDownLatch asked = new CountDownLatch(1);
        node.on(PeerServiceGrpc.getGetPeerMethod(), (GetPeerRequest q) -> {
            asked.countDown();
            return (GetPeerResponse) FakeNode.SILENCE;
        });
        CompletableFuture<Peer> peer = client.peers().getAsync("a");
        assertThat(asked.await(60, TimeUnit.SECONDS)).isTrue();
        peer.cancel(true);
        assertReported("call meshkit.v1.PeerService/GetPeer", "cancelled");
    }

    @Test
    void watch_isReportedWithItsConnections() throws Exception {
        AtomicInteger connections = new AtomicInteger();
        node.onStream(WatchServiceGrpc.getWatchPeersMethod(), (request, stream) -> {
            stream.onNext(WatchResponse.newBuilder()
                    .setRevision(1)
                    .setResumeToken("token")
                    .setOpened(WatchOpened.getDefaultInstance())
                    .build());
            if (connections.incrementAndGet() == 1) {
                stream.onError(Status.UNAVAILABLE.asRuntimeException());
            }
        });
        Watch watch = client.watch(WatchPeersRequest.getDefaultInstance(), message -> {});
        assertReported("started WatchPeers", "connected WatchPeers", "connected WatchPeers again");
        watch.close();
        assertReported("ended WatchPeers");
    }

    @Test
    void leases_areReportedWhenHeldReleasedAndLost() throws Exception {
        node.on(LeaseServiceGrpc.getKeepAliveMethod(), q -> {
            KeepAliveResponse.Builder response = KeepAliveResponse.newBuilder();
            q.getIdsList()
                    .forEach(id -> response.addLeases(
                            LeaseStatus.newBuilder().setId(id).setState(LeaseState.LEASE_STATE_ENDED)));
            return response.build();
        });
        Duration ttl = Duration.ofMinutes(5);
        client.leases().keepAlive(1, ttl, System.nanoTime(), reason -> {}).close();
        assertReported("held 1", "let go 1");
        LeaseHandle due = client.leases().keepAlive(2, ttl, System.nanoTime() - ttl.toNanos() / 2, reason -> {});
        assertReported("held 2", "lost 2");
        due.close();
        var unused = client.leases().keepAlive(3, ttl, System.nanoTime(), reason -> {});
        client.close();
        assertReported("held 3", "let go 3");
        assertThat(List.copyOf(reported)).isEmpty();
    }
}
