package io.meshkit.server.leader.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.server.leader.config.ReleaseSchedule.Verdict;
import io.meshkit.testing.Samples;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs seeded schedules of releases. The system properties {@code releases.schedules} and {@code releases.seed} select others. */
@Tag(Samples.TAG)
class ReleaseProperties {
    private static final int SCHEDULES = Integer.getInteger("releases.schedules", Samples.count(500));

    @Test
    void harmfulVersion_isNeverPromoted_aHarmlessOneIs_andNoStepExceedsItsShare() {
        long firstSeed = Long.getLong("releases.seed", 1);
        Map<Verdict, Integer> verdicts = new EnumMap<>(Verdict.class);
        List<String> faults = new ArrayList<>();
        for (long seed = firstSeed; seed < firstSeed + SCHEDULES; seed++) {
            try {
                verdicts.merge(new ReleaseSchedule(seed).run(), 1, Integer::sum);
            } catch (AssertionError e) {
                faults.add("-Dreleases.seed=" + seed + ": " + e.getMessage());
            }
        }

        System.out.println("Verdicts of " + SCHEDULES + " releases: " + verdicts);
        assertThat(faults).isEmpty();
        assertThat(verdicts).containsKeys(Verdict.PROMOTED, Verdict.NOT_PROMOTED);
    }
}
