package io.meshkit.jepsen.checker.linearizability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonPrimitive;
import io.meshkit.jepsen.checker.SearchBudget;
import io.meshkit.jepsen.checker.Verdict;
import io.meshkit.jepsen.history.EventType;
import io.meshkit.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WingGongLoweSearchTest {
    @Test
    void budget_spent_isUnknown() {
        List<Operation> operations = Histories.linearizable(1, 100, 10, 5, 0).operations();

        assertThat(WingGongLoweSearch.check(operations, new SearchBudget(10, 1 << 20))
                        .verdict())
                .isEqualTo(Verdict.UNKNOWN);
        assertThat(WingGongLoweSearch.check(operations, new SearchBudget(1_000_000, 500))
                        .verdict())
                .isEqualTo(Verdict.UNKNOWN);
        assertThatThrownBy(() -> new SearchBudget(0, 1)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void noOperations_isValid() {
        assertThat(WingGongLoweSearch.check(List.of(), SearchBudget.defaults()).verdict())
                .isEqualTo(Verdict.VALID);
    }

    /** What a run records per key: 200 operations by 20 processes. */
    @Test
    void keyOfUsualSize_isDecidedWithinTheBudget() {
        for (int seed = 0; seed < 10; seed++) {
            List<Operation> operations =
                    Histories.linearizable(seed, 200, 20, 50, 2).operations();
            Linearization result = WingGongLoweSearch.check(operations, SearchBudget.defaults());

            assertThat(result.verdict()).as(result.reason()).isEqualTo(Verdict.VALID);
        }
    }

    /** Minimizing a counterexample makes such histories, because it drops the responses of most writes. */
    @Test
    void manyWritesOfUnknownOutcome_areDecidedWithinASmallBudget() {
        int writes = 40;
        List<Operation> operations = new ArrayList<>();
        for (int i = 0; i < writes; i++) {
            operations.add(new Operation(
                    i, "p" + i, "write", "k", new JsonPrimitive(i % 4), EventType.INFO, i, Operation.NEVER));
        }
        operations.add(
                new Operation(writes, "reader", "read", "k", new JsonPrimitive(9), EventType.OK, writes, writes + 1));

        Linearization result = WingGongLoweSearch.check(operations, new SearchBudget(10_000, 1 << 20));

        assertThat(result.verdict()).as(result.reason()).isEqualTo(Verdict.INVALID);
    }

    @Test
    void verdicts_ofParts_combine() {
        assertThat(Verdict.VALID.and(Verdict.VALID)).isEqualTo(Verdict.VALID);
        assertThat(Verdict.VALID.and(Verdict.UNKNOWN)).isEqualTo(Verdict.UNKNOWN);
        assertThat(Verdict.UNKNOWN.and(Verdict.INVALID)).isEqualTo(Verdict.INVALID);
        assertThat(Verdict.INVALID.and(Verdict.VALID)).isEqualTo(Verdict.INVALID);
    }
}
