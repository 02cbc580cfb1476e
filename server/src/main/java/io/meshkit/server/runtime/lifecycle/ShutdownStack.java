package io.meshkit.server.runtime.lifecycle;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A stack of the node's started components, which {@link #close} closes in the reverse order of their registration.
 * Thread-safe; each component is closed once.
 */
public final class ShutdownStack implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ShutdownStack.class);

    /** A component that takes at least this long to close is named in the log. */
    private static final long SLOW_CLOSE_MS = 100;

    private record Component(String name, AutoCloseable closeable) {}

    private final Deque<Component> components = new ArrayDeque<>();

    public synchronized <T extends AutoCloseable> T add(String name, T component) {
        components.push(new Component(name, component));
        return component;
    }

    /** Closes all components, even if some of them fail to close. */
    @Override
    public void close() {
        List<String> slowComponents = new ArrayList<>();
        for (Component component = pop(); component != null; component = pop()) {
            long startNanos = System.nanoTime();
            try {
                component.closeable().close();
            } catch (Exception e) {
                if (e instanceof InterruptedException) {
                    Thread.currentThread().interrupt();
                }
                LOG.warn(
                        "Failed to close the component '{}'; continuing the shutdown."
                                + " If this repeats, report it as a bug",
                        component.name(),
                        e);
            }
            long ms = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
            if (ms >= SLOW_CLOSE_MS) {
                slowComponents.add(component.name() + " " + ms + " ms");
            }
        }
        if (!slowComponents.isEmpty()) {
            LOG.info("Shutdown was slow: {}", String.join(", ", slowComponents));
        }
    }

    private synchronized @Nullable Component pop() {
        return components.poll();
    }
}
