package io.meshkit.server.runtime.lifecycle;

import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A composite {@link ServerHook} that passes each lifecycle event of the process to several hooks. A hook that throws
 * is logged, and does not prevent the others from being notified.
 */
public final class CompositeServerHook implements ServerHook {
    private final List<ServerHook> hooks;

    public CompositeServerHook(List<ServerHook> hooks) {
        this.hooks = List.copyOf(hooks);
    }

    private synchronized void notifyHooks(Consumer<ServerHook> call) {
        for (ServerHook hook : hooks) {
            try {
                call.accept(hook);
            } catch (RuntimeException e) {
                log().warn(
                                "Failed to report this node's state to systemd. The node keeps running, but"
                                        + " systemd may time out and restart it. Report this as a bug",
                                e);
            }
        }
    }

    /** Looks up the logger on each use, because the first events occur before logging is configured. */
    private static Logger log() {
        return LoggerFactory.getLogger(CompositeServerHook.class);
    }

    @Override
    public void starting(String step) {
        notifyHooks(hook -> hook.starting(step));
    }

    @Override
    public void waiting(String reason) {
        notifyHooks(hook -> hook.waiting(reason));
    }

    @Override
    public void started() {
        notifyHooks(ServerHook::started);
    }

    @Override
    public void ready() {
        notifyHooks(ServerHook::ready);
    }

    @Override
    public void alive() {
        notifyHooks(ServerHook::alive);
    }

    @Override
    public void stuck(String reason) {
        notifyHooks(hook -> hook.stuck(reason));
    }

    @Override
    public void stopping() {
        notifyHooks(ServerHook::stopping);
    }
}
