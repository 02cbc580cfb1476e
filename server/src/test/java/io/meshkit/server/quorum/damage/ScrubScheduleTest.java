package io.meshkit.server.quorum.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.raft.Member;
import io.meshkit.raft.Membership;
import io.meshkit.raft.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ScrubScheduleTest {
    private static final long MINUTE = 60_000;
    private static final long HOUR = 60 * MINUTE;
    private static final long DAY = 24 * HOUR;
    private static final long START = 20_000 * DAY + HOUR;
    private static final Membership MEMBERS = new Membership(
            Stream.of("c", "a", "b")
                    .map(id -> Member.voter(new NodeId(id), "localhost", 1))
                    .toList(),
            false,
            1);

    @Test
    void members_catchUpOneAfterAnother_andThenTakeTurns() {
        assertThat(scrubs("a", DAY, 100 * DAY)).containsExactly(2 * MINUTE, 23 * HOUR, 47 * HOUR);
        assertThat(scrubs("b", DAY, 100 * DAY)).containsExactly(4 * MINUTE, 7 * HOUR, 31 * HOUR);
        assertThat(scrubs("c", DAY, 100 * DAY)).containsExactly(6 * MINUTE, 15 * HOUR, 39 * HOUR);
    }

    @Test
    void memberThatRestartsEveryHour_scrubsOnceADay() {
        assertThat(scrubs("b", DAY, HOUR)).containsExactly(4 * MINUTE, 7 * HOUR + 4 * MINUTE, 31 * HOUR + 4 * MINUTE);
    }

    @Test
    void intervalOfZero_neverScrubs() {
        assertThat(scrubs("a", 0, 100 * DAY)).isEmpty();
    }

    @Test
    void lastScrubInTheFuture_doesNotPostponeTheNext() {
        assertThat(ScrubSchedule.of(DAY, new NodeId("a"), MEMBERS).isDue(START, START + 365 * DAY, HOUR))
                .isTrue();
    }

    /** The times of the scrubs of two days, counted from the first start. */
    private static List<Long> scrubs(String member, long intervalMs, long restartEveryMs) {
        ScrubSchedule schedule = ScrubSchedule.of(intervalMs, new NodeId(member), MEMBERS);
        List<Long> times = new ArrayList<>();
        long passedMs = 0;
        for (long ms = 0; ms < 2 * DAY; ms += MINUTE) {
            if (schedule.isDue(START + ms, passedMs, Math.min(ms % restartEveryMs, START + ms - passedMs))) {
                times.add(ms);
                passedMs = START + ms;
            }
        }
        return times;
    }
}
