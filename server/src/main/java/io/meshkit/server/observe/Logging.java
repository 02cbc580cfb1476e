package io.meshkit.server.observe;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy;
import ch.qos.logback.core.util.FileSize;
import io.meshkit.server.runtime.config.ServerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.slf4j.LoggerFactory;

/**
 * Configures Logback: JSON lines in {@code server.jsonl}, rolled by size, and short text on the console. This is done
 * in code instead of an XML file, so that the server has only one configuration and starts quickly.
 */
public final class Logging {
    /** Libraries whose messages below WARN are mostly noise. */
    private static final String[] NOISY_LOGGERS = {"org.apache.ratis", "io.netty", "io.grpc"};

    private Logging() {}

    /**
     * Configures and starts logging.
     *
     * @throws IOException if the log directory cannot be written
     */
    public static void start(ServerConfig.Log config) throws IOException {
        Files.createDirectories(config.directory());
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        context.reset();
        Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        // This appender redacts events and rate-limits repeated warnings before it passes them on.
        RateLimitingAppender rateLimiter = new RateLimitingAppender(
                List.of(inBackground(consoleAppender(context, config)), inBackground(fileAppender(context, config))));
        rateLimiter.setContext(context);
        rateLimiter.start();
        root.addAppender(rateLimiter);
        JulBridge.install();
        // The JVM's own handler would print the exception to the console without its redaction.
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> root.error(
                "Thread {} terminated with an uncaught exception, so its work has stopped. Report"
                        + " this as a bug, and restart the node if it misbehaves",
                thread.getName(),
                failure));
        level(config.level());
    }

    /** Sets the minimum level that is logged. */
    public static void level(String level) {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        Level rootLevel = Level.valueOf(level);
        context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME).setLevel(rootLevel);
        for (String name : NOISY_LOGGERS) {
            context.getLogger(name).setLevel(rootLevel.isGreaterOrEqual(Level.INFO) ? Level.WARN : Level.INFO);
        }
    }

    /** Returns the current level, spelled as in the setting {@code log.level}. */
    public static String level() {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        return context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME)
                .getLevel()
                .toString()
                .toLowerCase(Locale.ROOT);
    }

    /** Flushes the appenders and stops logging. */
    public static void stop() {
        ((LoggerContext) LoggerFactory.getILoggerFactory()).stop();
    }

    private static BackgroundAppender inBackground(Appender<ILoggingEvent> target) {
        BackgroundAppender appender = new BackgroundAppender(target);
        appender.start();
        return appender;
    }

    private static ConsoleAppender<ILoggingEvent> consoleAppender(LoggerContext context, ServerConfig.Log config) {
        ConsoleLines encoder = new ConsoleLines();
        encoder.setContext(context);
        encoder.start();
        ConsoleAppender<ILoggingEvent> appender =
                new ConsoleOutput(ConsoleFile.ofProcess(config.directory(), config.fileBytesMax()));
        appender.setContext(context);
        appender.setName("console");
        appender.setEncoder(encoder);
        appender.start();
        return appender;
    }

    private static RollingFileAppender<ILoggingEvent> fileAppender(LoggerContext context, ServerConfig.Log config) {
        Path file = config.directory().resolve("server.jsonl");
        JsonLines encoder = new JsonLines();
        encoder.setContext(context);
        encoder.start();
        RollingFileAppender<ILoggingEvent> appender = new RollingFileAppender<>();
        appender.setContext(context);
        appender.setName("file");
        appender.setFile(file.toString());
        appender.setEncoder(encoder);
        NumberedLogFiles rolling = new NumberedLogFiles(file, config.filesMax());
        rolling.setContext(context);
        rolling.setParent(appender);
        rolling.start();
        SizeBasedTriggeringPolicy<ILoggingEvent> trigger = new SizeBasedTriggeringPolicy<>();
        trigger.setContext(context);
        trigger.setMaxFileSize(new FileSize(config.fileBytesMax()));
        trigger.start();
        appender.setRollingPolicy(rolling);
        appender.setTriggeringPolicy(trigger);
        appender.start();
        return appender;
    }
}
