package io.meshkit.domain.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.domain.Commands;
import io.meshkit.domain.Make;
import io.meshkit.domain.Registry;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.ListAuditRequest;
import io.meshkit.v1.ListAuditResponse;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.RewindLogTimeRequest;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LogTimeTest {
    private static final long DAY_MS = 86_400_000;

    private final Registry registry = new Registry();

    @AfterEach
    void close() {
        registry.close();
    }

    private void register(String id, long atMs) {
        registry.nowMs = atMs;
        assertThat(registry.mutate(Make.register(id)).error()).isNull();
    }

    private void rewind(long toMs) {
        registry.nowMs = toMs;
        assertThat(registry.apply(Commands.wrapAsSystem(
                                RewindLogTimeRequest.newBuilder()
                                        .setTimeMs(toMs)
                                        .build(),
                                "root"))
                        .error())
                .isNull();
    }

    private List<String> peersSince(long sinceMs) {
        return registry
                .query(
                        ListAuditRequest.newBuilder()
                                .setSince(Times.timestamp(sinceMs))
                                .build(),
                        ListAuditResponse.class)
                .getEntriesList()
                .stream()
                .flatMap(entry -> entry.getChangesList().stream())
                .map(RecordChange::getName)
                .toList();
    }

    @Test
    void rewind_twice_keepsSearchesByTimeCorrect() {
        long start = Registry.START_MS;
        registry.atNewestLevel();
        register("early", start + 1_000);
        for (int i = 0; i < 9; i++) {
            register("future-" + i, start + 100 * DAY_MS);
        }
        rewind(start + 50 * DAY_MS);
        register("still-future", start + 51 * DAY_MS);
        rewind(start + 5_000);
        register("late", start + 9_000);

        assertThat(StateMeta.lastAppliedTimeMs(registry.store)).isEqualTo(start + 9_000);
        assertThat(peersSince(start + 6_000)).containsExactly("late");
        assertThat(peersSince(start + 2_000)).hasSize(11).doesNotContain("early");
        assertThat(peersSince(start + DAY_MS)).isEmpty();
    }

    @Test
    void rewind_toALaterTime_changesNothing() {
        registry.atNewestLevel();
        register("early", Registry.START_MS);
        long revision = StateMeta.revision(registry.store);

        rewind(Registry.START_MS + 1);

        assertThat(StateMeta.revision(registry.store)).isEqualTo(revision);
    }

    @Test
    void rewind_letsNewOutcomesBeSwept() {
        registry.atNewestLevel();
        long ahead = Registry.START_MS + 100 * DAY_MS;
        register("first", ahead);
        for (int i = 0; i <= DomainLimits.DEDUPE_SWEEP_EVERY; i++) {
            register("first", ahead + DAY_MS);
        }
        assertThat(StateMeta.row(registry.store).getDedupeSweptKey()).isNotEmpty();

        rewind(Registry.START_MS);

        assertThat(StateMeta.row(registry.store).getDedupeSweptKey()).isEmpty();
    }
}
