package io.meshkit.server;

import io.meshkit.raft.FatalHandler;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.StartupException;
import io.meshkit.server.node.reload.ReloadableConfig;
import io.meshkit.server.node.reload.Reloader;
import io.meshkit.server.node.reload.ValidatedConfig;
import io.meshkit.server.process.TestNode;
import io.meshkit.server.runtime.clock.NodeClock;
import io.meshkit.server.runtime.config.ConfigException;
import io.meshkit.server.runtime.config.ConfigSources;
import io.meshkit.server.runtime.lifecycle.ServerHook;
import io.meshkit.server.runtime.lifecycle.StartSequence;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A node in this JVM, with real ports, TLS, Raft and disk. It shares the JVM's logging, and it cannot be killed or
 * paused. What would halt a process fails the test instead, at the latest when the node is closed.
 */
public final class InJvmNode implements TestNode {
    private static final Duration START_LIMIT = Duration.ofSeconds(180);

    private final AtomicReference<@Nullable AssertionError> failure = new AtomicReference<>();
    private final Thread starter;
    private volatile @Nullable NodeSupervisor node;
    private volatile boolean closed;

    private InJvmNode(ConfigSources sources, NodeClock clock) {
        // A start may wait for the other members, so it must not block the test that starts them.
        this.starter = Thread.ofPlatform().name("node-start").daemon().unstarted(() -> run(sources, clock));
    }

    /**
     * Begins the start, and does not wait for its end.
     *
     * @param settings as key=value; they override the file
     */
    public static InJvmNode start(Path config, NodeClock clock, List<String> settings) {
        InJvmNode started = new InJvmNode(new ConfigSources(config, null, Map.of(), settings), clock);
        started.starter.start();
        return started;
    }

    private void run(ConfigSources sources, NodeClock clock) {
        ServerHook hook = new ServerHook() {};
        try {
            ReloadableConfig live = new ReloadableConfig(
                    ValidatedConfig.from(sources, clock.instant()).config());
            StartSequence start = new StartSequence(System::nanoTime, hook);
            node = NodeSupervisor.start(live, Reloader.none(live, clock), "test", clock, start, hook, new Failures());
        } catch (ConfigException | StartupException | RuntimeException e) {
            fail("the node cannot start", e);
        }
    }

    private void fail(String why, @Nullable Throwable cause) {
        if (!closed) {
            failure.compareAndSet(null, new AssertionError(why, cause));
        }
    }

    private final class Failures implements FatalHandler {
        @Override
        public void fatal(String message, Throwable cause) {
            fail("the node would have halted: " + message, cause);
        }

        @Override
        public void removed(NodeId self) {
            fail(self + " was removed from the quorum", null);
        }
    }

    @Override
    public boolean isAlive() {
        return !closed && failure.get() == null;
    }

    @Override
    public String output() {
        AssertionError failed = failure.get();
        return failed == null ? "see the log in target/test-logs" : failed.getMessage() + ": " + failed.getCause();
    }

    /** Stops the node as SIGTERM stops a process. It is safe to call this twice. */
    @Override
    public void close() throws InterruptedException {
        if (closed) {
            return;
        }
        closed = true;
        if (!starter.join(START_LIMIT)) {
            throw new AssertionError("the start of the node has not ended");
        }
        NodeSupervisor started = node;
        if (started != null) {
            started.close();
        }
        AssertionError failed = failure.get();
        if (failed != null) {
            throw failed;
        }
    }
}
