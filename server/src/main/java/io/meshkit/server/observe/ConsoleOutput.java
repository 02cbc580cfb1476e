package io.meshkit.server.observe;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A Logback console appender that also, every few hundred events, rotates the file to which the console is redirected
 * ({@link ConsoleFile}).
 */
final class ConsoleOutput extends ConsoleAppender<ILoggingEvent> {
    private static final int EVENTS_PER_SIZE_CHECK = 256;

    private final Optional<ConsoleFile> file;
    private final AtomicInteger events = new AtomicInteger();

    ConsoleOutput(Optional<ConsoleFile> file) {
        this.file = file;
    }

    @Override
    protected void subAppend(ILoggingEvent event) {
        super.subAppend(event);
        if (file.isPresent() && events.incrementAndGet() % EVENTS_PER_SIZE_CHECK == 0) {
            try {
                file.get().rotateIfFull();
            } catch (IOException e) {
                addWarn("Failed to truncate the console log file", e);
            }
        }
    }
}
