package io.meshkit.server.observe;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RateLimitingAppenderTest {
    private final ListAppender<ILoggingEvent> written = new ListAppender<>();
    private final List<Runnable> timers = new ArrayList<>();
    private final RateLimitingAppender lines = new RateLimitingAppender(List.of(written), timers::add);

    @BeforeEach
    void start() {
        written.start();
        lines.start();
    }

    private void log(Level level, String message, int times) {
        for (int i = 1; i <= times; i++) {
            LoggingEvent event = new LoggingEvent();
            event.setInstant(Instant.EPOCH);
            event.setLoggerName("test");
            event.setLevel(level);
            event.setMessage(message + " " + i);
            lines.doAppend(event);
        }
    }

    /** Ends the minute, and returns what was written in it. */
    private List<String> minute() {
        List<Runnable> due = List.copyOf(timers);
        timers.clear();
        due.forEach(Runnable::run);
        List<String> messages =
                written.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
        written.list.clear();
        return messages;
    }

    @Test
    void flood_becomesOneLineAMinute_untilItEnds() {
        log(Level.WARN, "cannot resolve, attempt", 600);
        log(Level.WARN, "the disk is full", 1);
        assertThat(minute())
                .hasSize(RateLimitingAppender.BURST + 2)
                .endsWith(
                        "the disk is full 1",
                        "Suppressed 590 similar lines within a minute; the last was: cannot resolve, attempt 600");

        log(Level.WARN, "cannot resolve, attempt", 600);
        assertThat(minute()).singleElement().asString().startsWith("Suppressed 600 similar lines");
        assertThat(minute()).isEmpty();

        log(Level.WARN, "cannot resolve, attempt", 1);
        assertThat(minute()).containsExactly("cannot resolve, attempt 1");
        assertThat(timers).isEmpty();
    }

    @Test
    void longLines_areOfOneKind_howeverManyDigitsTheirCountersHave() {
        for (String channel : List.of("3", "21", "400")) {
            log(Level.WARN, "channel " + channel + " cannot resolve a name. ".repeat(20), RateLimitingAppender.BURST);
        }

        assertThat(minute()).hasSize(RateLimitingAppender.BURST + 1);
    }

    @Test
    void linesThatDifferInAddressesOrIds_areOfOneKind() {
        Random random = new Random(1);
        for (int i = 0; i < 500; i++) {
            String address = Integer.toHexString(random.nextInt() | 1 << 30);
            UUID id = new UUID(random.nextLong(), random.nextLong());
            log(Level.ERROR, "Task@" + address + " of " + id + " failed for \"" + word(random) + "\"", 1);
        }

        assertThat(minute()).hasSize(RateLimitingAppender.BURST + 1);
    }

    @Test
    void linesOfOneLogger_areBounded_howeverTheyDiffer() {
        Random random = new Random(1);
        for (int i = 0; i < 5_000; i++) {
            log(Level.WARN, "no header " + word(random), 1);
        }
        log(Level.ERROR, "the disk is full", 1);

        assertThat(minute())
                .hasSize(RateLimitingAppender.KEYS_PER_LOGGER_MAX + RateLimitingAppender.BURST + 2)
                .contains("the disk is full 1");
    }

    private static String word(Random random) {
        StringBuilder word = new StringBuilder();
        random.ints(8, 'g', 'z').forEach(word::appendCodePoint);
        return word.toString();
    }

    @Test
    void linesBelowWarnings_areAllWritten() {
        log(Level.DEBUG, "request", 100);
        assertThat(minute()).hasSize(100);
    }

    @Test
    void stop_writesTheOpenSummaries() {
        log(Level.ERROR, "failed", RateLimitingAppender.BURST + 3);
        lines.stop();
        assertThat(written.list.getLast().getFormattedMessage()).startsWith("Suppressed 3 similar lines");
    }
}
