package io.meshkit.server.security.jwt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.codahale.metrics.MetricRegistry;
import com.nimbusds.jose.jwk.JWK;
import io.meshkit.testing.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JwtKeysTest {
    private static final List<JWK> FIRST = new Issuer("a", "first", 0).publicKeys();
    private static final List<JWK> SECOND = new Issuer("a", "second", 0).publicKeys();

    private final MetricRegistry metrics = new MetricRegistry();
    private final AtomicInteger fetches = new AtomicInteger();
    /** What is published; empty: nothing answers. */
    private volatile List<JWK> published = FIRST;

    private List<JWK> fetch() throws IOException {
        fetches.incrementAndGet();
        if (published.isEmpty()) {
            throw new IOException("away");
        }
        return published;
    }

    private JwtKeys keys(long refreshMs, long staleMs) {
        return new JwtKeys("jwt", this::fetch, () -> new JwtKeys.Limits(refreshMs, staleMs), metrics);
    }

    @Test
    void rotation_atTheInterval_newKeysCount() throws Exception {
        try (JwtKeys keys = keys(10, 0).start(true)) {
            assertThat(keys.current()).isEqualTo(FIRST);
            published = SECOND;
            Await.until(() -> keys.current().equals(SECOND));
        }
    }

    @Test
    void restart_savedKeysCount_untilTheyAreStaleOrReplaced(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("keys.json");
        new SavedKeys(this::fetch, file, () -> 0).fetch();
        SavedKeys twoHoursLater = new SavedKeys(this::fetch, file, () -> 2 * 3_600_000);
        try (JwtKeys strict = keys(3_600_000, 3_600_000);
                JwtKeys lenient = keys(3_600_000, 3 * 3_600_000)) {
            twoHoursLater.restoreInto(strict);
            twoHoursLater.restoreInto(lenient);
            assertThat(strict.current()).isEmpty();
            assertThat(lenient.current()).isEqualTo(FIRST);

            published = SECOND;
            lenient.start(false);
            Await.until(() -> lenient.current().equals(SECOND));
        }
    }

    @Test
    void sourceAway_lastKeysCountOn_andItsReturnIsSeen() throws Exception {
        try (JwtKeys keys = keys(10, 0).start(true)) {
            published = List.of();
            int before = fetches.get();
            Await.until(() -> fetches.get() > before + 2);
            assertThat(keys.current()).isEqualTo(FIRST);
            assertThat(metrics.counter("meshkit_jwt_keys_fetched_total{issuer=\"jwt\",result=\"failed\"}")
                            .getCount())
                    .isPositive();
            published = SECOND;
            Await.until(() -> keys.current().equals(SECOND));
        }
    }

    @Test
    void sourceAway_tooLong_noKeyCounts() throws Exception {
        try (JwtKeys keys = keys(1_000, 20).start(true)) {
            published = List.of();
            Await.until(() -> keys.current().isEmpty());
        }
    }

    @Test
    void sourceAwayAtTheStart_isRequiredOrAwaited() throws Exception {
        published = List.of();
        assertThatThrownBy(() -> keys(10, 0).start(true)).isInstanceOf(IOException.class);
        try (JwtKeys keys =
                new JwtKeys("jwt", this::fetch, () -> new JwtKeys.Limits(10, 0), new MetricRegistry()).start(false)) {
            Await.until(() -> fetches.get() > 1);
            assertThat(keys.current()).isEmpty();
            published = FIRST;
            Await.until(() -> keys.current().equals(FIRST));
        }
    }

    @Test
    void ask_fetchesAtOnce_butNotAgainSoonAfter() throws Exception {
        Semaphore turns = new Semaphore(0);
        JwtKeys.Source slow = () -> {
            turns.acquire();
            return fetch();
        };
        try (JwtKeys keys = new JwtKeys("jwt", slow, () -> new JwtKeys.Limits(3_600_000, 0), metrics)) {
            keys.requestFetch();
            keys.start(false);
            assertThat(keys.awaitRequestedFetch(1)).isFalse();
            turns.release(10);
            Await.until(() -> keys.current().equals(FIRST));
            Await.until(() -> !keys.awaitRequestedFetch(1));
            int before = fetches.get();
            for (int i = 0; i < 1_000; i++) {
                keys.requestFetch();
            }
            assertThat(keys.awaitRequestedFetch(10)).isFalse();
            assertThat(fetches.get()).isEqualTo(before);
        }
    }

    @Test
    void ask_ofKeysFetchedLongAgo_isWaitedFor() throws Exception {
        try (JwtKeys keys = keys(3_600_000, 0)) {
            keys.requestFetch();
            published = SECOND;
            keys.start(false);
            Await.until(() -> keys.current().equals(SECOND));
        }
        assertThat(fetches.get()).isBetween(1, 2);
    }
}
