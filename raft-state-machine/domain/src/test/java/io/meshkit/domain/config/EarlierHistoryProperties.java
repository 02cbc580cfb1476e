package io.meshkit.domain.config;

import static io.meshkit.v1.ConfigVersionState.CONFIG_VERSION_STATE_CURRENT;
import static io.meshkit.v1.ConfigVersionState.CONFIG_VERSION_STATE_UNSPECIFIED;
import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.api.ConfigReleases;
import io.meshkit.domain.Backup;
import io.meshkit.domain.Registry;
import io.meshkit.v1.ConfigVersion;
import io.meshkit.v1.ConfigVersionState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** When 0.7.0 compacts the journal, it keeps no predecessors. The history may then know less, but nothing false. */
class EarlierHistoryProperties extends ConfigFixture {
    /** What each version has really replaced, by revision. */
    private final Map<Long, Long> predecessors = new HashMap<>();

    static LongStream seeds() {
        return LongStream.range(0, 80);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void eachState_isTrueOrUnknown_andOnlyARestoreMakesItUnknown(long seed) {
        registry.close();
        registry = new Registry().atLevel(7);
        Random random = new Random(seed);
        boolean restores = seed % 4 != 0;
        change(random, restores);
        check(restores);

        registry.atLevel(8);
        compact();
        check(restores);
    }

    private void change(Random random, boolean restores) {
        ok(put("first"));
        List<Backup> backups = new ArrayList<>(List.of(Backup.of(registry, "q")));
        for (int step = 0; step < 14; step++) {
            long before = currentRevision();
            int choice = random.nextInt(10);
            if (restores && choice < 3) {
                backups.get(random.nextInt(backups.size())).restore(registry);
            } else if (ConfigReleases.isRunning(record().getRelease())) {
                ok(
                        choice < 7
                                ? abort()
                                : promote(record().getRelease().getCandidate().getModRevision()));
            } else {
                ok(choice < 8 ? put("step " + step) : release("step " + step, 50));
            }
            if (currentRevision() > before) {
                predecessors.putIfAbsent(currentRevision(), before);
            }
            backups.add(Backup.of(registry, "q"));
            if (random.nextInt(8) == 0) {
                compact();
            }
        }
    }

    private long currentRevision() {
        return ConfigHistory.listVersions(registry.store, "app").stream()
                .map(Version::summary)
                .filter(version -> version.getState() == CONFIG_VERSION_STATE_CURRENT)
                .findFirst()
                .orElseThrow()
                .getRevision();
    }

    private void check(boolean mayBeUnknown) {
        List<Long> inEffect = Stream.iterate(currentRevision(), Objects::nonNull, predecessors::get)
                .toList();
        for (ConfigVersion listed : history().getVersionsList()) {
            ConfigVersion found = ConfigHistory.findByRevision(registry.store, "app", listed.getRevision())
                    .summary();
            for (ConfigVersion version : List.of(listed, found)) {
                switch (version.getState()) {
                    case CONFIG_VERSION_STATE_CURRENT, CONFIG_VERSION_STATE_REPLACED ->
                        assertThat(inEffect).contains(version.getRevision());
                    case CONFIG_VERSION_STATE_UNDONE -> assertThat(inEffect).doesNotContain(version.getRevision());
                    default ->
                        assertThat(mayBeUnknown || version.getState() != CONFIG_VERSION_STATE_UNSPECIFIED)
                                .isTrue();
                }
            }
        }
        ConfigVersion current = ConfigHistory.findByRevision(registry.store, "app", currentRevision())
                .summary();
        Version previous = ConfigHistory.findByRevision(registry.store, "app", current.getPreviousRevision());
        if (previous != null && Rollbacks.checkNotWithdrawn("app", previous.summary()) == null) {
            Version real = ConfigHistory.findByRevision(registry.store, "app", predecessors.get(current.getRevision()));
            // A restore could bring back the release of a version that had been promoted, which someone has then
            // aborted.
            if (real.summary().getState() != ConfigVersionState.CONFIG_VERSION_STATE_ABORTED) {
                assertThat(current.getPreviousRevision())
                        .isEqualTo(real.summary().getRevision());
            }
        } else {
            assertThat(mayBeUnknown || inEffect.size() == 1).isTrue();
        }
    }
}
