package io.meshkit.server.observe;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Passes events on to the appenders, but replaces a flood of similar warnings or errors with one line per minute.
 * Otherwise the flood would roll everything else out of the log. Thread: any number.
 */
final class RepeatedLines extends UnsynchronizedAppenderBase<ILoggingEvent> {
    static final int BURST = 10;

    private static final int KINDS_MAX = 1_000;
    private static final int KEY_CHARS_MAX = 160;

    /** Libraries put counters and ports into the message itself. */
    private static final Pattern NUMBERS = Pattern.compile("\\d+");

    private final List<Appender<ILoggingEvent>> appenders;
    private final Executor afterMinute;
    private final Map<String, Minute> minutes = new HashMap<>();

    /** The lines of one kind in the current minute. */
    private static final class Minute {
        int allowed = BURST;
        long dropped;

        @Nullable
        ILoggingEvent last;
    }

    RepeatedLines(List<Appender<ILoggingEvent>> appenders) {
        this(appenders, CompletableFuture.delayedExecutor(1, TimeUnit.MINUTES, Thread::startVirtualThread));
    }

    RepeatedLines(List<Appender<ILoggingEvent>> appenders, Executor afterMinute) {
        this.appenders = appenders;
        this.afterMinute = afterMinute;
    }

    @Override
    protected void append(ILoggingEvent event) {
        if (!event.getLevel().isGreaterOrEqual(Level.WARN) || admits(kindOf(event), event)) {
            write(event);
        }
    }

    private static String kindOf(ILoggingEvent event) {
        // Numbers are removed before the text is cut, or a counter with one more digit would make a new kind.
        String text = NUMBERS.matcher(String.valueOf(event.getMessage())).replaceAll("");
        return event.getLevel() + event.getLoggerName() + text.substring(0, Math.min(text.length(), KEY_CHARS_MAX));
    }

    private synchronized boolean admits(String kind, ILoggingEvent event) {
        Minute minute = minutes.get(kind);
        if (minute == null) {
            if (minutes.size() == KINDS_MAX) {
                return true;
            }
            minute = new Minute();
            minutes.put(kind, minute);
            afterMinute.execute(() -> end(kind));
        }
        if (minute.allowed > 0) {
            minute.allowed--;
            return true;
        }
        minute.dropped++;
        minute.last = event;
        return false;
    }

    private void end(String kind) {
        Minute ended;
        synchronized (this) {
            ended = minutes.remove(kind);
            if (ended != null && ended.dropped > 0) {
                // While the flood lasts, only its summaries are written.
                Minute next = new Minute();
                next.allowed = 0;
                minutes.put(kind, next);
                afterMinute.execute(() -> end(kind));
            }
        }
        if (ended != null) {
            summarize(ended);
        }
    }

    private void summarize(Minute minute) {
        ILoggingEvent last = minute.last;
        if (last != null) {
            LoggingEvent summary = new LoggingEvent();
            summary.setInstant(last.getInstant());
            summary.setLoggerName(last.getLoggerName());
            summary.setLevel(last.getLevel());
            summary.setMDCPropertyMap(Map.of());
            summary.setKeyValuePairs(last.getKeyValuePairs());
            summary.setMessage(minute.dropped + " similar lines were left out within a minute; the last was: "
                    + last.getFormattedMessage());
            write(summary);
        }
    }

    private void write(ILoggingEvent event) {
        appenders.forEach(appender -> appender.doAppend(event));
    }

    @Override
    public void stop() {
        List<Minute> open;
        synchronized (this) {
            open = List.copyOf(minutes.values());
            minutes.clear();
        }
        open.forEach(this::summarize);
        appenders.forEach(Appender::stop);
        super.stop();
    }
}
