package io.meshkit.server.observe;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.meshkit.testing.Await;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class BackgroundAppenderTest {
    @Test
    void hungDisk_blocksNoCaller_andTheLinesBeyondTheLimitAreCounted() {
        CompletableFuture<Boolean> disk = new CompletableFuture<>();
        List<String> written = new CopyOnWriteArrayList<>();
        AppenderBase<ILoggingEvent> file = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                disk.join();
                written.add(event.getFormattedMessage());
            }
        };
        file.start();
        BackgroundAppender appender = new BackgroundAppender(file);
        appender.start();

        for (int i = 0; i < BackgroundAppender.QUEUED_MAX + 7; i++) {
            LoggingEvent event = new LoggingEvent();
            event.setTimeStamp(i);
            event.setLevel(Level.INFO);
            event.setMDCPropertyMap(Map.of());
            event.setMessage("line " + i);
            appender.doAppend(event);
        }
        disk.complete(true);
        appender.stop();

        Await.until("the appender to stop", () -> !file.isStarted());
        assertThat(written)
                .hasSize(BackgroundAppender.QUEUED_MAX + 1)
                .startsWith("line 0", "line 1")
                .endsWith("Dropped 7 log lines, because the log could not be written in time."
                        + " If this repeats, check for a slow disk or blocked console output");
    }
}
