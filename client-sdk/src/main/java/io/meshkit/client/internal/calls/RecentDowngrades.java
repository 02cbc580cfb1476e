package io.meshkit.client.internal.calls;

import io.meshkit.client.DowngradeEvent;
import io.meshkit.client.TransportStats;
import io.meshkit.client.internal.threads.Callbacks;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/**
 * Records one client's most recent transport downgrades (fallbacks from HTTP/3 to another transport) for its
 * statistics, and notifies the application's downgrade listeners. Thread-safe.
 */
public final class RecentDowngrades {
    private final Deque<DowngradeEvent> recent = new ArrayDeque<>();
    private final List<Consumer<DowngradeEvent>> listeners;

    private volatile boolean hasHttp3Worked;

    public RecentDowngrades(List<Consumer<DowngradeEvent>> listeners) {
        this.listeners = List.copyOf(listeners);
    }

    void recordHttp3Connection() {
        hasHttp3Worked = true;
    }

    /** Returns true if the client has reached some node over HTTP/3, so that its network does not block UDP. */
    boolean hasHttp3Worked() {
        return hasHttp3Worked;
    }

    void add(DowngradeEvent event) {
        synchronized (this) {
            if (recent.size() == TransportStats.RECENT_MAX) {
                recent.removeFirst();
            }
            recent.addLast(event);
        }
        listeners.forEach(listener -> Callbacks.invoke("a downgrade listener", () -> listener.accept(event)));
    }

    public synchronized List<DowngradeEvent> recent() {
        return List.copyOf(recent);
    }
}
