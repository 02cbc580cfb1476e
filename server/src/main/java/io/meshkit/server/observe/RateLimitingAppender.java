package io.meshkit.server.observe;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import io.meshkit.server.runtime.telemetry.Redaction;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A Logback appender that masks secrets ({@link Redaction}) and rate-limits repeated warnings and errors before passing
 * events to the real appenders. After {@link #BURST} similar lines in a minute, it writes only one summary per minute,
 * so that a flood does not roll everything else out of the log. Lines are similar if they differ only in numbers, ids
 * and quoted text. Thread-safe.
 */
final class RateLimitingAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {
    static final int BURST = 10;

    private static final int KEYS_MAX = 1_000;
    private static final int KEY_CHARS_MAX = 160;

    /**
     * Beyond this many keys, a logger's further lines share one key. This limits floods whose lines vary in a way that
     * {@link #VARIABLE_PARTS} does not match.
     */
    static final int KEYS_PER_LOGGER_MAX = 20;

    private static final int SCANNED_CHARS_MAX = 2_000;

    /** Matches what varies between similar lines: words with digits, hexadecimal ids and quoted text. */
    private static final Pattern VARIABLE_PARTS =
            Pattern.compile("\\b(?:[A-Za-z_]*+\\d\\w*+|\\p{XDigit}{4,})\\b|\"[^\"]*\"");

    private final List<Appender<ILoggingEvent>> appenders;
    /** Runs each task after one minute, the length of a window. */
    private final Executor windowEndExecutor;

    private final Map<LineKey, Window> windows = new HashMap<>();
    private final Map<String, Integer> keyCountBySource = new HashMap<>();

    /**
     * Identifies a group of similar lines.
     *
     * @param source the level and the logger's name
     */
    private record LineKey(String source, String text) {}

    /** The state of one key during a one-minute window. */
    private static final class Window {
        int remainingLines = BURST;
        long droppedLines;

        @Nullable
        ILoggingEvent lastDropped;
    }

    RateLimitingAppender(List<Appender<ILoggingEvent>> appenders) {
        this(appenders, CompletableFuture.delayedExecutor(1, TimeUnit.MINUTES, Thread::startVirtualThread));
    }

    RateLimitingAppender(List<Appender<ILoggingEvent>> appenders, Executor windowEndExecutor) {
        this.appenders = appenders;
        this.windowEndExecutor = windowEndExecutor;
    }

    @Override
    protected void append(ILoggingEvent original) {
        ILoggingEvent event = Redaction.redactEvent(original);
        if (!event.getLevel().isGreaterOrEqual(Level.WARN) || tryAdmit(keyOf(event), event)) {
            write(event);
        }
    }

    private static LineKey keyOf(ILoggingEvent event) {
        // Remove numbers before the final truncation, or a counter with one more digit would yield a new key.
        String text = VARIABLE_PARTS
                .matcher(truncate(String.valueOf(event.getMessage()), SCANNED_CHARS_MAX))
                .replaceAll("");
        return new LineKey(event.getLevel() + event.getLoggerName(), truncate(text, KEY_CHARS_MAX));
    }

    private static String truncate(String text, int charsMax) {
        return text.substring(0, Math.min(text.length(), charsMax));
    }

    /** Returns the key itself if it is tracked or there is room for it, and otherwise a shared fallback key. */
    private LineKey limitKeys(LineKey key) {
        if (windows.containsKey(key)) {
            return key;
        }
        if (windows.size() >= KEYS_MAX) {
            return new LineKey("", "");
        }
        return keyCountBySource.getOrDefault(key.source(), 0) < KEYS_PER_LOGGER_MAX
                ? key
                : new LineKey(key.source(), "");
    }

    private Window openWindow(LineKey key) {
        Window window = new Window();
        windows.put(key, window);
        keyCountBySource.merge(key.source(), 1, Integer::sum);
        windowEndExecutor.execute(() -> closeWindow(key));
        return window;
    }

    private synchronized boolean tryAdmit(LineKey exactKey, ILoggingEvent event) {
        LineKey key = limitKeys(exactKey);
        Window window = windows.get(key);
        if (window == null) {
            window = openWindow(key);
        }
        if (window.remainingLines > 0) {
            window.remainingLines--;
            return true;
        }
        window.droppedLines++;
        window.lastDropped = event;
        return false;
    }

    private void closeWindow(LineKey key) {
        Window endedWindow;
        synchronized (this) {
            endedWindow = windows.remove(key);
            keyCountBySource.computeIfPresent(key.source(), (source, count) -> count > 1 ? count - 1 : null);
            if (endedWindow != null && endedWindow.droppedLines > 0) {
                // While the flood lasts, only its summaries are written.
                openWindow(key).remainingLines = 0;
            }
        }
        if (endedWindow != null) {
            summarize(endedWindow);
        }
    }

    private void summarize(Window window) {
        ILoggingEvent lastDropped = window.lastDropped;
        if (lastDropped != null) {
            LoggingEvent summary = new LoggingEvent();
            summary.setInstant(lastDropped.getInstant());
            summary.setLoggerName(lastDropped.getLoggerName());
            summary.setLevel(lastDropped.getLevel());
            summary.setMDCPropertyMap(Map.of());
            summary.setKeyValuePairs(lastDropped.getKeyValuePairs());
            summary.setMessage("Suppressed " + window.droppedLines + " similar lines within a minute; the last was: "
                    + lastDropped.getFormattedMessage());
            write(summary);
        }
    }

    private void write(ILoggingEvent event) {
        appenders.forEach(appender -> appender.doAppend(event));
    }

    @Override
    public void stop() {
        List<Window> openWindows;
        synchronized (this) {
            openWindows = List.copyOf(windows.values());
            windows.clear();
        }
        openWindows.forEach(this::summarize);
        appenders.forEach(Appender::stop);
        super.stop();
    }
}
