package io.meshkit.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.api.RegistryException;
import io.meshkit.client.FencedLock;
import io.meshkit.client.LeadershipHandle;
import io.meshkit.client.MeshKitClient;
import io.meshkit.testing.Await;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@RegistryTest
@Timeout(120)
class FencedLockIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @Test
    void tryLock_excludesOthersUntilTheLockIsClosed(MeshKitClient client) throws Exception {
        try (FencedLock first = client.lock("billing");
                FencedLock impatient = client.lock("billing");
                FencedLock next = client.lock("billing")) {
            assertThat(first.tryLock(Duration.ZERO)).isTrue();
            long token = first.fencingToken();
            assertThatThrownBy(() -> first.tryLock(Duration.ZERO)).hasMessageContaining("not reentrant");

            assertThat(impatient.tryLock(Duration.ofMillis(50))).isFalse();
            assertThatThrownBy(impatient::guarded).hasMessageContaining("is not held");

            FutureTask<Boolean> waiting = new FutureTask<>(() -> next.tryLock(PATIENCE));
            Thread.startVirtualThread(waiting);
            first.close();
            assertThat(waiting.get()).isTrue();
            assertThat(next.fencingToken()).isGreaterThan(token);
            assertThat(first.isHeld()).isFalse();
        }
    }

    @Test
    void guarded_isRefusedAfterTheLeaseHasExpired(TestRegistry registry, MeshKitClient client) throws Exception {
        Peer peer = Peer.newBuilder().setId("orders-1").setRole("orders").build();
        try (FencedLock paused = client.lock("billing", Duration.ofSeconds(3));
                FencedLock next = client.lock("billing")) {
            assertThat(paused.tryLock(PATIENCE)).isTrue();
            MutationOptions stale = paused.guarded();
            registry.advance(Duration.ofMinutes(1));
            assertThat(next.tryLock(PATIENCE)).isTrue();

            assertThatThrownBy(() -> client.peers().register(peer, stale)).isInstanceOf(RegistryException.class);
            assertThat(client.peers().register(peer, next.guarded()).hasPeer()).isTrue();
            Await.until("the first holder knows of its loss", () -> !paused.isHeld());
        }
    }

    @Test
    void hundredThreadsOfOneClient_allGetTheLock_oneAtATime(MeshKitClient client) throws Exception {
        AtomicInteger holders = new AtomicInteger();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Callable<Boolean> impatient = () -> client.lock("crowded").tryLock(Duration.ofMillis(100));
            try (FencedLock first = client.lock("crowded").lock()) {
                for (Future<Boolean> attempt : threads.invokeAll(Collections.nCopies(100, impatient))) {
                    assertThat(attempt.get()).isFalse();
                }
                assertThat(first.isHeld()).isTrue();
            }

            Callable<Long> patient = () -> {
                try (FencedLock lock = client.lock("crowded").lock()) {
                    assertThat(holders.incrementAndGet()).isOne();
                    long token = lock.fencingToken();
                    holders.decrementAndGet();
                    return token;
                }
            };
            assertThat(threads.invokeAll(Collections.nCopies(100, patient)).stream()
                            .map(Future::resultNow))
                    .doesNotHaveDuplicates();
        }
    }

    @Test
    void fullQueue_meansThatTheLockIsHeld(MeshKitClient client) throws Exception {
        List<LeadershipHandle> others = IntStream.rangeClosed(0, 64)
                .mapToObj(i -> client.leadership("full").campaign("other-" + i, PATIENCE, _ -> {}))
                .toList();
        try (FencedLock lock = client.lock("full")) {
            assertThat(lock.tryLock(Duration.ofMillis(100))).isFalse();

            FutureTask<FencedLock> waiting = new FutureTask<>(lock::lock);
            Thread.startVirtualThread(waiting);
            others.forEach(LeadershipHandle::close);
            assertThat(waiting.get().isHeld()).isTrue();
        }
    }

    @Test
    void close_endsTheWaitOfAnotherThread(MeshKitClient client) throws Exception {
        try (FencedLock holder = client.lock("closing").lock()) {
            FencedLock closed = client.lock("closing");
            FutureTask<FencedLock> waiting = new FutureTask<>(closed::lock);
            Thread.startVirtualThread(waiting);
            Await.until(() -> client.leadership("closing").get().getCandidatesCount() == 1);

            closed.close();

            assertThatThrownBy(waiting::get).hasMessageContaining("was closed while a thread waited");
            assertThat(holder.isHeld()).isTrue();
        }
    }

    @Test
    void close_endsTheWaitOfAThreadThatHasNoPlaceInTheRegistrysQueue(MeshKitClient client) throws Exception {
        List<FencedLock> queued =
                Stream.generate(() -> client.lock("crowded")).limit(8).toList();
        try (FencedLock holder = client.lock("crowded").lock()) {
            queued.forEach(lock -> Thread.startVirtualThread(new FutureTask<>(lock::lock)));
            Await.until(() -> client.leadership("crowded").get().getCandidatesCount() == queued.size());
            FencedLock closed = client.lock("crowded");
            FutureTask<FencedLock> waiting = new FutureTask<>(closed::lock);
            Thread thread = Thread.startVirtualThread(waiting);
            Await.until(() -> thread.getState() == Thread.State.TIMED_WAITING);

            closed.close();

            assertThatThrownBy(waiting::get).hasMessageContaining("was closed while a thread waited");
            assertThat(holder.isHeld()).isTrue();
            queued.forEach(FencedLock::close);
        }
    }
}
