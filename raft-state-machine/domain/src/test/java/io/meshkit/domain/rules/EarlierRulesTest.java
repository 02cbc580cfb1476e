package io.meshkit.domain.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.testing.Slow;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Shows that the checks of {@link RulesProperties} can fail: they find the faults of release 0.7.0. */
@Slow
class EarlierRulesTest {
    @Test
    void rulesOfLevel7_haveTheirKnownFaults() {
        SortedSet<String> faults = new TreeSet<>(Series.run(7, 1, 25).faults().keySet());
        // Few runs reach an approved grant whose principal's access then ends.
        faults.addAll(Series.run(7, 72, 1).faults().keySet());

        assertThat(faults)
                .contains(
                        "1: a block is lifted without an explicit command",
                        "1: a policy delays the end of access",
                        "1: an approval from before the end of access gives access back",
                        "1: an earlier token credential works after the end of access",
                        "4: PatchConfig bypasses a policy for PutConfig",
                        "4: an approved change starts from a state that no approver saw",
                        "5: a retry cannot carry the precondition of its read",
                        "6: a file undoes a deletion",
                        "7: a vote is accepted, but does not count",
                        "8: a version number of a document repeats",
                        "8: a version number of a record repeats",
                        "9: the predecessor of a version is not the one that was in effect before it",
                        "10: a read returns purged content",
                        "10: Restore stores purged content again")
                .anyMatch(fault -> fault.startsWith("2: no administrator remains"));
    }
}
