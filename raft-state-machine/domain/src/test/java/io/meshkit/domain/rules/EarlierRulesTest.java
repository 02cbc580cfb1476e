package io.meshkit.domain.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.testing.Slow;
import org.junit.jupiter.api.Test;

/** Shows that the checks of {@link RulesProperties} can fail: they find the faults of release 0.7.0. */
@Slow
class EarlierRulesTest {
    @Test
    void rulesOfLevel7_haveTheirKnownFaults() {
        assertThat(Series.run(7, 1, 25).faults().keySet())
                .contains(
                        "1: a block is lifted without an explicit command",
                        "1: a policy delays the end of access",
                        "1: an approval from before the end of access gives access back",
                        "1: an earlier token credential works after the end of access",
                        "4: PatchConfig bypasses a policy for PutConfig",
                        "4: an approved change starts from a state that no approver saw",
                        "5: a retry cannot carry the precondition of its read",
                        "6: a file undoes a deletion",
                        "7: a vote is accepted, but does not count")
                .anyMatch(fault -> fault.startsWith("2: no administrator remains"));
    }
}
