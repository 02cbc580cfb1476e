package io.meshkit.server.api.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BookmarkTimerTest {
    private static final long INTERVAL = 10_000;

    private final List<BookmarkTimer> timers =
            Stream.generate(() -> new BookmarkTimer(INTERVAL, 0)).limit(1_000).toList();

    private long dueAt(long nanos) {
        return timers.stream().filter(timer -> timer.isDue(nanos)).count();
    }

    @Test
    void afterOneChange_bookmarksSpreadOverTheSecondHalfOfTheInterval() {
        timers.forEach(timer -> timer.messageSent(100));

        assertThat(dueAt(100 + INTERVAL / 2 - 1)).isZero();
        assertThat(dueAt(100 + INTERVAL * 3 / 4)).isBetween(300L, 700L);
        assertThat(dueAt(100 + INTERVAL)).isEqualTo(timers.size());
    }

    @Test
    void afterABookmark_theNextOneTakesTheWholeInterval() {
        timers.forEach(timer -> timer.bookmarkSent(100));

        assertThat(dueAt(100 + INTERVAL - 1)).isZero();
        assertThat(dueAt(100 + INTERVAL)).isEqualTo(timers.size());
    }
}
