package io.meshkit.raft.reads;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.raft.pacing.Pacer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Predicate;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;

class SharedRoundsProperties {
    enum Step {
        ARRIVE,
        END_OLDEST,
        END_NEWEST,
        LEAVE
    }

    @Property(seed = "1")
    void caller_isAnsweredOnce_byTheFirstRoundThatStartsAfterItsArrival(
            @ForAll @Size(max = 60) List<Step> steps, @ForAll @IntRange(min = 1, max = 3) int limit) {
        SharedRounds<Integer> rounds = new SharedRounds<>(Pacer.fixed(limit), () -> 0);
        LinkedHashMap<SharedRounds.Batch<Integer>, List<Integer>> running = new LinkedHashMap<>();
        List<Integer> waiting = new ArrayList<>();
        int callers = 0;
        for (Step step : steps) {
            switch (step) {
                case ARRIVE -> {
                    rounds.add(++callers);
                    waiting.add(callers);
                }
                case END_OLDEST, END_NEWEST -> {
                    var round = step == Step.END_OLDEST ? running.pollFirstEntry() : running.pollLastEntry();
                    if (round != null) {
                        assertThat(rounds.end(round.getKey(), /* succeeded= */ true))
                                .isEqualTo(round.getValue());
                    }
                }
                case LEAVE -> {
                    Predicate<Integer> isOdd = caller -> caller % 2 == 1;
                    List<Integer> pending = new ArrayList<>(waiting);
                    running.values().forEach(pending::addAll);
                    assertThat(rounds.removeIf(isOdd))
                            .containsExactlyInAnyOrderElementsOf(
                                    pending.stream().filter(isOdd).toList());
                    waiting.removeIf(isOdd);
                    running.values().forEach(round -> round.removeIf(isOdd));
                }
            }
            var started = rounds.tryStart(() -> {});
            assertThat(started.isPresent()).isEqualTo(!waiting.isEmpty() && running.size() < limit);
            if (started.isPresent()) {
                running.put(started.get(), new ArrayList<>(waiting));
                waiting.clear();
            }
        }
    }
}
