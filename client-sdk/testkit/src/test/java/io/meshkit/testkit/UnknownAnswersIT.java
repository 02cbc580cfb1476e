package io.meshkit.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.CallSettings;
import io.meshkit.client.FencedLock;
import io.meshkit.client.LiveConfig;
import io.meshkit.client.MeshKitClient;
import io.meshkit.testing.Await;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What the SDK answers when it cannot know. */
@RegistryTest
@Timeout(120)
class UnknownAnswersIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    record Settings(int retries) {}

    private static MeshKitClient impatientClient(TestRegistry registry) {
        return registry.context().toBuilder()
                .settings(CallSettings.DEFAULT.withDeadline(Duration.ofSeconds(5)))
                .build();
    }

    @Test
    void duringAnOutage_nothingClaimsToKnow(TestRegistry registry) throws Exception {
        registry.putConfig("orders", "retries: 1");
        try (MeshKitClient client = impatientClient(registry);
                FencedLock holder = client.lock("export", PATIENCE);
                FencedLock waiter = client.lock("export", PATIENCE);
                LiveConfig<Settings> settings = client.config().watch("orders", Settings.class, PATIENCE)) {
            assertThat(holder.tryLock(PATIENCE)).isTrue();
            assertThat(client.serviceCache().get("orders").exists()).isFalse();
            assertThat(client.serviceCache().problem("orders")).isEmpty();
            assertThat(settings.isStale()).isFalse();
            FutureTask<Boolean> waiting = new FutureTask<>(() -> waiter.tryLock(Duration.ofSeconds(5)));
            Thread.startVirtualThread(waiting);
            Await.until(() -> client.leadership("export").get().getCandidatesCount() == 1);

            registry.stop();
            try {
                assertThatThrownBy(waiting::get).hasCauseInstanceOf(RegistryException.class);
                Await.until(settings::isStale);
                Await.until(() -> client.serviceCache().problem("orders").isPresent());
            } finally {
                registry.startAgain();
            }
            Await.until(() -> !settings.isStale()
                    && client.serviceCache().problem("orders").isEmpty());
        }
    }

    @Test
    void watchWithATimeout_waitsForTheRegistryAndTheDocument(TestRegistry registry) throws Exception {
        try (MeshKitClient client = impatientClient(registry)) {
            CompletableFuture<LiveConfig<Settings>> started;
            registry.stop();
            try {
                started = client.config().watchAsync("orders", Settings.class, PATIENCE);
                assertThatThrownBy(() -> client.config().watch("orders", Settings.class, Duration.ofMillis(200)))
                        .isInstanceOfSatisfying(
                                RegistryException.class,
                                e -> assertThat(e.code()).isNotEqualTo(ErrorCode.NOT_FOUND));
            } finally {
                registry.startAgain();
            }
            registry.putConfig("orders", "retries: 1");

            assertThat(started.get().get()).isEqualTo(new Settings(1));
        }
    }

    @Test
    void listenerThatBlocks_holdsBackNoValue(TestRegistry registry, MeshKitClient client) throws Exception {
        registry.putConfig("orders", "retries: 1");
        CompletableFuture<Boolean> blocked = new CompletableFuture<>();
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        try (LiveConfig<Settings> settings = client.config().watch("orders", Settings.class)) {
            settings.onChange(next -> {
                blocked.complete(true);
                released.join();
            });
            registry.putConfig("orders", "retries: 2");
            blocked.get();

            registry.putConfig("orders", "retries: 3");

            Await.until(() -> settings.get().retries() == 3);
        } finally {
            released.complete(true);
        }
    }
}
