package io.meshkit.server.runtime.lifecycle;

import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements systemd's sd_notify protocol: it reports start-up progress, readiness and shutdown to the socket in
 * {@code NOTIFY_SOCKET}, and does nothing without that variable.
 *
 * <p>With {@code WATCHDOG_USEC}, it also pings the watchdog while the node is making progress, so that systemd restarts
 * a stuck process. A lost majority does not count as stuck, because a restart would not help. Thread-safe.
 */
public final class ServiceManager implements ServerHook {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceManager.class);

    private final @Nullable NotifySocket socket;
    private final boolean watchdogEnabled;
    private volatile boolean isStuck;

    private ServiceManager(@Nullable NotifySocket socket, boolean watchdogEnabled) {
        this.socket = socket;
        this.watchdogEnabled = watchdogEnabled;
    }

    /** Creates an instance from the environment variables of sd_notify(3) and sd_watchdog_enabled(3). */
    public static ServiceManager of(Map<String, String> environment) {
        String name = environment.getOrDefault("NOTIFY_SOCKET", "");
        if (!name.startsWith("/") && !name.startsWith("@")) {
            return new ServiceManager(null, false);
        }
        return new ServiceManager(new NotifySocket(name), environment.containsKey("WATCHDOG_USEC"));
    }

    @Override
    public void starting(String step) {
        send("STATUS=starting: " + step);
    }

    /** Reports the service as started, because the machine's boot would otherwise wait for the other members too. */
    @Override
    public void waiting(String reason) {
        send("READY=1\nSTATUS=waiting to rejoin: " + reason.replace('\n', ' ')
                + (watchdogEnabled ? "\nWATCHDOG=1" : ""));
    }

    @Override
    public void started() {
        send("READY=1\nSTATUS=serving clients");
    }

    @Override
    public void stuck(String reason) {
        isStuck = true;
        send("STATUS=stuck: " + reason.replace('\n', ' '));
    }

    @Override
    public void alive() {
        if (isStuck) {
            isStuck = false;
            send("STATUS=serving clients");
        }
        if (watchdogEnabled) {
            send("WATCHDOG=1");
        }
    }

    @Override
    public void stopping() {
        send("STOPPING=1\nSTATUS=stopping");
    }

    private void send(String state) {
        if (socket == null) {
            return;
        }
        try {
            socket.send(state);
        } catch (IOException e) {
            LOG.warn(
                    "Failed to notify the service manager ({}): {}. If this repeats, systemd may"
                            + " consider this node hung and restart it; check NOTIFY_SOCKET",
                    state.replace('\n', ' '),
                    e.toString());
        }
    }
}
