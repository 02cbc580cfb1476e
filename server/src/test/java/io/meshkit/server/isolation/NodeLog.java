package io.meshkit.server.isolation;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import io.meshkit.server.runtime.calls.Principal;
import io.meshkit.server.security.access.Denials;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** Collects all that our code logs in this JVM, at the debug level and before its redaction. */
final class NodeLog extends AppenderBase<ILoggingEvent> implements AutoCloseable {
    final Set<String> lines = ConcurrentHashMap.newKeySet();

    private final Map<String, Set<String>> linesByCredential = new ConcurrentHashMap<>();
    private final List<Logger> loggers = Stream.of("io.meshkit", "io.omnirelay")
            .map(name -> (Logger) LoggerFactory.getLogger(name))
            .toList();

    NodeLog() {
        start();
        for (Logger logger : loggers) {
            logger.setLevel(Level.DEBUG);
            logger.setAdditive(false);
            logger.addAppender(this);
        }
    }

    @Override
    protected void append(ILoggingEvent event) {
        StringBuilder line = new StringBuilder(event.getLevel() + " " + event.getFormattedMessage());
        if (event.getKeyValuePairs() != null) {
            event.getKeyValuePairs().stream()
                    .filter(pair -> !Set.of("micros", "revision").contains(pair.key))
                    .forEach(pair -> line.append(' ').append(pair));
        }
        if (event.getThrowableProxy() != null) {
            line.append(' ').append(ThrowableProxyUtil.asString(event.getThrowableProxy()));
        }
        lines.add(line.toString());
        Principal principal = Principal.KEY.get();
        if (principal != null && !event.getLoggerName().equals(Denials.class.getName())) {
            linesOf(principal.caller().credential().getId()).add(line.toString());
        }
    }

    /** The lines of the calls with this credential, except for denials, which are logged at a limited rate. */
    Set<String> linesOf(String credentialId) {
        return linesByCredential.computeIfAbsent(credentialId, id -> ConcurrentHashMap.newKeySet());
    }

    @Override
    public void close() {
        for (Logger logger : loggers) {
            logger.detachAppender(this);
            logger.setAdditive(true);
            logger.setLevel(null);
        }
    }
}
