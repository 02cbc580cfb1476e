package io.meshkit.client.internal.supervision;

import io.meshkit.client.BackgroundTask;
import io.meshkit.client.internal.threads.Callbacks;
import io.meshkit.client.internal.threads.ClientThreads;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes warnings through SLF4J, in order, on another thread. A log appender may block, and keep-alives depend on the
 * threads that report problems. {@link ProblemLog} limits the rate of warnings, and thereby this queue.
 */
final class BackgroundLog implements Supervisor.Log {
    private final Executor writer = Callbacks.inOrder(ClientThreads.CALLBACKS);

    @Override
    public void warn(String message, @Nullable Throwable cause) {
        writer.execute(() -> {
            // The logger is not a field, so that a short command does not pay for initializing the logging.
            Logger logger = LoggerFactory.getLogger(BackgroundTask.class);
            try {
                logger.warn(message, cause);
            } catch (RuntimeException | Error e) {
                // The logger has called a method of the application's exception, which has failed.
                logger.warn(message);
            }
        });
    }
}
