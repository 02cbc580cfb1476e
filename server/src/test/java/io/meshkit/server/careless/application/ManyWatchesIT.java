package io.meshkit.server.careless.application;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.Uninterruptibles;
import io.meshkit.client.Endpoint;
import io.meshkit.client.FencedLock;
import io.meshkit.client.Informer;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.ServiceRegistration;
import io.meshkit.client.TaskStatus.State;
import io.meshkit.client.TransportMode;
import io.meshkit.client.Watch;
import io.meshkit.client.WatchListener;
import io.meshkit.client.WatchSettings;
import io.meshkit.testing.Await;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.WatchConfigRequest;
import io.meshkit.v1.WatchResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * One client with thousands of watches, or with listeners and stages that block, against a node with default settings.
 * {@code -Dwatches.tcp} sets their number on the TCP transports, where a short run needs only more than one connection.
 */
@Isolated("It counts the threads of the whole JVM.")
class ManyWatchesIT {
    private static final int WATCHES = 5_000;
    private static final int TCP_WATCHES = Integer.getInteger("watches.tcp", 500);
    private static final int WATCHES_MAX = 6_000;
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @TempDir
    static Path directory;

    private static Registry registry;

    @BeforeAll
    static void start() throws Exception {
        registry = new Registry(directory);
    }

    @AfterAll
    static void stop() throws InterruptedException {
        registry.close();
    }

    private static MeshKitClient client(TransportMode transport) {
        return registry.quorum
                .clientBuilder(registry.issueToken().getSecret())
                .transport(transport)
                .build();
    }

    private static WatchConfigRequest request(String document) {
        return WatchConfigRequest.newBuilder().setName(document).build();
    }

    private static long clientThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName()
                        .matches("(meshkit-(watch|callback|background)|omnirelay-http3|grpc-default)-.*"))
                .count();
    }

    @ParameterizedTest
    @EnumSource(names = {"HTTP3", "HTTP2", "GRPC"})
    void thousandsOfWatches_work_onAFewThreads_andLeaveRoomForCalls(TransportMode transport) throws Exception {
        int count = transport == TransportMode.HTTP3 ? WATCHES : TCP_WATCHES;
        AtomicInteger synced = new AtomicInteger();
        AtomicInteger changed = new AtomicInteger();
        long threadsBefore = clientThreads();
        try (MeshKitClient client = client(transport);
                FencedLock lock = client.lock("many", PATIENCE)) {
            assertThat(lock.tryLock(PATIENCE)).isTrue();
            for (int i = 0; i < count; i++) {
                client.watch(request("small"), message -> {
                    synced.addAndGet(message.hasSynced() ? 1 : 0);
                    changed.addAndGet(message.hasChange() ? 1 : 0);
                });
            }
            // These are never read, and must not hold a thread.
            for (int i = 0; i < 200; i++) {
                client.blockingWatch(request("small"), WatchSettings.DEFAULT);
            }
            Await.until("all watches have synced", () -> synced.get() >= count);
            registry.putConfig("small", "transport: " + transport);
            Await.until("all watches have the change", () -> changed.get() == count);

            assertThat(clientThreads() - threadsBefore).isLessThan(100);
            client.ping(PATIENCE);
            assertThat(lock.isHeld()).isTrue();
        }
        Await.every(50).alias("the node has no streams").until(() -> registry.watchers() == 0);
    }

    @Test
    void watchBeyondTheLimit_failsAtOnce_untilAnotherIsClosed() {
        // Nothing listens on this port, which keeps the watches cheap.
        try (MeshKitClient client = MeshKitClient.builder()
                .endpoint(new Endpoint("node-1", "127.0.0.1", 0, 1))
                .build()) {
            List<Watch> watches = new ArrayList<>();
            for (int i = 0; i < WATCHES_MAX; i++) {
                watches.add(client.watch(request("small"), message -> {}));
            }
            assertThatThrownBy(() -> client.informer(request("small")).start())
                    .hasMessageContainingAll("LIMIT_EXCEEDED", "6000 watches");

            watches.getFirst().close();
            assertThat(client.informer(request("small")).start().taskStatus().state())
                    .isNotEqualTo(State.CLOSED);
        }
    }

    @Test
    void stageThatBlocksTheSession_stallsNoBackgroundTask() throws Exception {
        CompletableFuture<Void> released = new CompletableFuture<>();
        AtomicBoolean blocked = new AtomicBoolean();
        Thread test = Thread.currentThread();
        try (MeshKitClient client = registry.quorum
                .clientBuilder(registry.issueToken().getSecret())
                .callbackExecutor(Runnable::run)
                .build()) {
            // The first calls open the session, and a later one is answered on it.
            for (int i = 0; i < 100; i++) {
                client.ping(PATIENCE);
            }
            Await.until("a stage blocks the thread that delivers responses", () -> {
                var unused = client.quorum().whoAmIAsync().thenRun(() -> {
                    if (Thread.currentThread() != test && !blocked.getAndSet(true)) {
                        released.join();
                    }
                });
                return blocked.get();
            });

            Peer peer =
                    Peer.newBuilder().setId("unstalled").setRole("unstalled").build();
            ServiceRegistration registration = client.register(peer, PATIENCE);
            Await.until("the peer is registered", () -> registration.state() == ServiceRegistration.State.REGISTERED);
        } finally {
            released.complete(null);
        }
    }

    @Test
    void directStagesThatMakeCalls_allGetTheirAnswers() throws Exception {
        int stages = 32;
        CountDownLatch running = new CountDownLatch(stages);
        Thread test = Thread.currentThread();
        ListPeersRequest list = ListPeersRequest.getDefaultInstance();
        List<CompletableFuture<?>> calls = new ArrayList<>();
        try (MeshKitClient client = registry.quorum
                .clientBuilder(registry.issueToken().getSecret())
                .callbackExecutor(Runnable::run)
                .build()) {
            // A list has a stream of its own, so each stage blocks another thread.
            Await.until("the stages block the threads that deliver responses", () -> {
                calls.add(client.callAsync(PeerServiceGrpc.getListPeersMethod(), list)
                        .thenRun(() -> {
                            if (Thread.currentThread() != test) {
                                running.countDown();
                                assertThat(Uninterruptibles.awaitUninterruptibly(running, PATIENCE.multipliedBy(4)))
                                        .isTrue();
                                client.call(PeerServiceGrpc.getListPeersMethod(), list);
                            }
                        }));
                return running.getCount() == 0;
            });

            assertThat(calls).allSatisfy(call -> assertThat(call).succeedsWithin(PATIENCE));
        }
    }

    /** On virtual threads, the listeners that wait for this class would pin every carrier. */
    private static final class WaitsForAWatch {
        static final boolean IS_SYNCED = awaitWatch();

        private static boolean awaitWatch() {
            try (Informer<ConfigDocument> informer =
                    registry.admin.informer(request("initializer")).start()) {
                return informer.awaitSynced(PATIENCE);
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    @Test
    void listenersThatWaitForAStaticInitializer_doNotStopItsWatch() {
        int listeners = 4 * Runtime.getRuntime().availableProcessors();
        CountDownLatch connected = new CountDownLatch(listeners);
        List<Boolean> results = new CopyOnWriteArrayList<>();
        try (MeshKitClient client = client(TransportMode.GRPC)) {
            for (int i = 0; i < listeners; i++) {
                client.watch(request("initializer"), message -> {
                    if (message.hasSynced()) {
                        connected.countDown();
                        assertThat(Uninterruptibles.awaitUninterruptibly(connected, PATIENCE))
                                .isTrue();
                        results.add(WaitsForAWatch.IS_SYNCED);
                    }
                });
            }
            Await.until("all listeners have returned", () -> results.size() >= listeners);
        }
        assertThat(results).containsOnly(true);
    }

    @ParameterizedTest
    @EnumSource(names = {"HTTP3", "HTTP2", "GRPC"})
    void blockedListeners_stallNeitherCallsNorOtherWatches(TransportMode transport) throws Exception {
        int blocked = 24;
        int versions = 4;
        String name = "large-" + transport;
        CompletableFuture<Void> released = new CompletableFuture<>();
        AtomicInteger connected = new AtomicInteger();
        AtomicInteger changes = new AtomicInteger();
        try (MeshKitClient client = client(transport)) {
            // The first watch shares its connection with the calls, as do some of the blocked ones.
            Informer<ConfigDocument> reader = client.informer(request(name)).start();
            assertThat(reader.awaitSynced(PATIENCE)).isTrue();
            for (int i = 0; i < blocked; i++) {
                client.watch(request(name), new WatchListener() {
                    @Override
                    public void onConnected(String node) {
                        connected.incrementAndGet();
                        released.join();
                    }

                    @Override
                    public void onMessage(WatchResponse message) {
                        changes.addAndGet(message.hasChange() ? 1 : 0);
                    }
                });
            }
            Await.until("all listeners are blocked", () -> connected.get() == blocked);

            // Together, the unread streams get more than a connection's default window.
            Random random = new Random(1);
            for (int version = 0; version < versions; version++) {
                byte[] bytes = new byte[200_000];
                random.nextBytes(bytes);
                ConfigDocument latest =
                        registry.putConfig(name, "n: '" + Base64.getEncoder().encodeToString(bytes) + "'");
                long revision = latest.getMeta().getModRevision();
                assertThat(client.config().get(name).getMeta().getModRevision()).isEqualTo(revision);
                Await.until("another watch follows", () -> reader.revision() >= revision);
            }
            assertThat(reader.taskStatus().lastProblem()).isNull();

            released.complete(null);
            Await.until("the blocked watches have lost nothing", () -> changes.get() == blocked * versions);
        } finally {
            released.complete(null);
        }
    }
}
