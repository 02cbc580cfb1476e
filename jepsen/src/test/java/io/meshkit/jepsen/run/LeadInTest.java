package io.meshkit.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.jepsen.checker.Verdict;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LeadInTest {
    private long seconds = 1_000;
    private long completed = 5_000;
    private LeadIn leadIn;

    @Test
    void endsWithTheFirstWindowThatIsFastEnough() {
        assertThat(secondsWith(200, 20, 40, 60, 80, 100)).isEqualTo(8);
        assertThat(leadIn.rateCheck().verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void oneFastSecondIsNotEnough() {
        assertThat(secondsWith(200, 200, 20, 20, 20, 200)).isEqualTo(8);
    }

    @Test
    void wantsNoMoreThanIsOffered() {
        assertThat(secondsWith(50, 46)).isEqualTo(4);
    }

    @Test
    void aLongStall_delaysTheTest_butDoesNotCostItsVerdict() {
        int[] done = new int[33];
        done[32] = 50;

        assertThat(secondsWith(50, done)).isEqualTo(36);
        assertThat(leadIn.rateCheck().verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void endsAtItsLimitIfTheQuorumStaysSlow() {
        assertThat(secondsWith(200, 60)).isEqualTo(LeadIn.MAX_DURATION.toSeconds());
        assertThat(leadIn.rateCheck().verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void staysOverForClientsThatAskLate() {
        leadIn = leadIn(200);
        seconds += 4;
        completed += 800;
        assertThat(leadIn.shouldContinue()).isFalse();
        seconds += 4;
        assertThat(leadIn.shouldContinue()).isFalse();
        assertThat(leadIn.rateCheck().verdict()).isEqualTo(Verdict.VALID);
    }

    private LeadIn leadIn(double offered) {
        return new LeadIn(offered, () -> completed, () -> TimeUnit.SECONDS.toNanos(seconds));
    }

    /** @param done operations in each second; the last one repeats */
    private long secondsWith(double offered, int... done) {
        leadIn = leadIn(offered);
        int passed = 0;
        while (leadIn.shouldContinue() && passed < 100) {
            completed += done[Math.min(passed++, done.length - 1)];
            seconds++;
        }
        return passed;
    }
}
