package io.meshkit.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonNull;
import io.meshkit.jepsen.history.HistoryWriter;
import io.meshkit.jepsen.nemesis.FaultContext;
import io.meshkit.jepsen.nemesis.FaultSchedule;
import io.meshkit.jepsen.nemesis.Injection;
import io.meshkit.jepsen.nemesis.Nemesis;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class FaultRunnerTest {
    private final BlockingQueue<String> happened = new LinkedBlockingQueue<>();

    /** Injects no fault, and records when it would. */
    private final class Telling implements Nemesis {
        @Override
        public String name() {
            return "telling";
        }

        @Override
        public Injection inject(FaultContext arena) {
            happened.add("injected");
            return new Injection("nobody", JsonNull.INSTANCE, this::heal);
        }

        private SequencedMap<String, Long> heal() {
            happened.add("healed");
            return new TreeMap<>(Map.of("told", 1L));
        }
    }

    @Test
    @Timeout(60)
    @SuppressWarnings("NullAway") // The fault needs no arena.
    void steps_eachWaitsForTheQuorum_andTheLoadForAll(@TempDir Path directory) throws Exception {
        Semaphore recovered = new Semaphore(0);
        try (HistoryWriter history = HistoryWriter.open(directory.resolve("history.jsonl"));
                FaultRunner faults = new FaultRunner(
                        FaultSchedule.inOrder(List.of("telling", "telling"), List.of(1L, 1L), 1),
                        Duration.ofHours(1),
                        Map.of("telling", new Telling()),
                        null,
                        () -> {
                            happened.add("waiting");
                            recovered.acquire();
                        },
                        history,
                        new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8))) {
            faults.start();

            for (int step = 0; step < 2; step++) {
                assertThat(List.of(happened.take(), happened.take(), happened.take()))
                        .containsExactly("injected", "healed", "waiting");
                assertThat(faults.hasUnfinishedFaults()).isTrue();
                recovered.release();
            }

            assertThat(faults.finish()).hasSize(2);
            assertThat(faults.hasUnfinishedFaults()).isFalse();
        }
    }
}
