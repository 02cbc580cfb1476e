package io.meshkit.raft.pacing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.PriorityQueue;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Simulates a call every millisecond, a network, a disk that syncs one batch at a time, and a thread that applies them. */
class AdaptivePacerTest {
    private static final long MS = 1_000_000;

    private record Event(long atNanos, Runnable action) {}

    private final PriorityQueue<Event> events = new PriorityQueue<>(Comparator.comparingLong(Event::atNanos));
    private final List<Long> waitingSince = new ArrayList<>();
    private LongSummaryStatistics latencies = new LongSummaryStatistics();
    private long now;
    private long roundTrip = 40 * MS;
    private long sync = MS;
    private long backlog;
    private long apply;
    private long diskFreeAt;
    private long applierFreeAt;
    private long acknowledgement;
    private int inFlight;
    private int inFlightMax;
    private Pacer pacer =
            new AdaptivePacer(() -> new NetworkDelays(roundTrip, acknowledgement, backlog), () -> now, this::after);

    private Executor after(long nanos) {
        return action -> events.add(new Event(now + nanos, action));
    }

    private void call() {
        waitingSince.add(now);
        startIfDue();
    }

    private void startIfDue() {
        if (waitingSince.isEmpty() || !pacer.tryStart(inFlight, this::startIfDue)) {
            return;
        }
        List<Long> batch = List.copyOf(waitingSince);
        waitingSince.clear();
        inFlightMax = Math.max(inFlightMax, ++inFlight);
        diskFreeAt = Math.max(diskFreeAt, now) + sync;
        long untilAcknowledged = diskFreeAt + roundTrip - now;
        applierFreeAt = Math.max(applierFreeAt, now + untilAcknowledged) + apply;
        long duration = applierFreeAt - now;
        after(duration).execute(() -> {
            acknowledgement = untilAcknowledged;
            inFlight--;
            pacer.recordDuration(duration);
            batch.forEach(since -> latencies.accept(now - since));
            startIfDue();
        });
    }

    private void run(int calls) {
        latencies = new LongSummaryStatistics();
        inFlightMax = 0;
        for (int i = 0; i < calls; i++) {
            after(i * MS).execute(this::call);
        }
        for (Event event = events.poll(); event != null; event = events.poll()) {
            now = event.atNanos();
            event.action().run();
        }
        assertThat(latencies.getCount()).isEqualTo(calls);
    }

    private void adaptAndRun() {
        run(11_000);
        run(2_000);
    }

    @ParameterizedTest
    @CsvSource({"40, 1, 43", "200, 1, 210", "20, 20, 51", "40, 8, 53", "2, 1, 4"})
    void slowNetwork_callsWaitForOneRoundTripOnly(long roundTripMs, long syncMs, long averageMaxMs) {
        roundTrip = roundTripMs * MS;
        sync = syncMs * MS;
        adaptAndRun();
        assertThat(latencies.getAverage() / MS).isLessThan(averageMaxMs);
    }

    /** A call waits for half an interval on average, and the interval is the time of the slower stage. */
    @ParameterizedTest
    @CsvSource({"10, 10, 66", "16, 8, 73", "8, 16, 73"})
    void storingAndApplying_overlap(long syncMs, long applyMs, long averageMaxMs) {
        sync = syncMs * MS;
        apply = applyMs * MS;
        adaptAndRun();
        assertThat(latencies.getAverage() / MS).isLessThan(averageMaxMs);
    }

    @ParameterizedTest
    @CsvSource({"100, 100", "300, 5000", "1000, 20000"})
    void fastNetwork_batchesDoNotOverlap(long roundTripMicros, long syncMicros) {
        roundTrip = roundTripMicros * 1_000;
        sync = syncMicros * 1_000;
        adaptAndRun();
        assertThat(pacer.limit()).isEqualTo(1);
        assertThat(inFlightMax).isEqualTo(1);
    }

    @Test
    void lastCallOfABurst_doesNotWaitForTheFirstToComplete() {
        adaptAndRun();
        run(2);
        assertThat(latencies.getMax()).isLessThan(44 * MS);
    }

    @Test
    void diskThatBecomesSlow_getsFewBatches_untilItRecovers() {
        adaptAndRun();
        sync = 500 * MS;
        run(20_000);
        assertThat(inFlightMax).isEqualTo(16);
        assertThat(pacer.limit()).isEqualTo(1);
        sync = MS;
        run(1_000);
        assertThat(pacer.limit()).isEqualTo(16);
    }

    @Test
    void followerWithABacklog_endsTheOverlap() {
        backlog = 80 * MS;
        adaptAndRun();
        assertThat(inFlightMax).isEqualTo(1);
    }

    @Test
    void readRounds_followChangesOfTheNetwork() {
        pacer = new AdaptivePacer(null, () -> now, this::after);
        sync = 0;
        for (long nanos : List.of(MS / 10, 40 * MS, MS / 10)) {
            roundTrip = nanos;
            adaptAndRun();
            assertThat(pacer.limit()).isEqualTo(nanos < MS ? 1 : 16);
        }
    }
}
