package io.meshkit.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.raft.FatalHandler;
import io.meshkit.raft.NodeId;
import io.meshkit.server.node.reload.ReloadableConfig;
import io.meshkit.server.node.reload.Reloader;
import io.meshkit.server.node.reload.ValidatedConfig;
import io.meshkit.server.runtime.clock.NodeClock;
import io.meshkit.server.runtime.config.ConfigSources;
import io.meshkit.server.runtime.lifecycle.ServerHook;
import io.meshkit.server.runtime.lifecycle.StartSequence;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** A real node in this JVM. It is in the server's package, because only there can a node be started without a process. */
public final class EmbeddedNode implements AutoCloseable {
    private static final Set<EmbeddedNode> RUNNING = ConcurrentHashMap.newKeySet();

    private final Path config;
    private final List<String> halts = new CopyOnWriteArrayList<>();
    private final NodeSupervisor node;
    private volatile boolean isRemoved;

    /** Returns when the node listens. */
    public EmbeddedNode(Path config) throws Exception {
        this(config, List.of(), NodeClock.system());
    }

    /** @param settings as for {@code --set} */
    public EmbeddedNode(Path config, List<String> settings, NodeClock clock) throws Exception {
        this.config = config;
        ServerHook hook = new ServerHook() {};
        ConfigSources sources = new ConfigSources(config, null, Map.of(), settings);
        ReloadableConfig live = new ReloadableConfig(
                ValidatedConfig.from(sources, clock.instant()).config());
        node = NodeSupervisor.start(
                live,
                Reloader.none(live, clock),
                "test",
                clock,
                new StartSequence(System::nanoTime, hook),
                hook,
                new FatalHandler() {
                    @Override
                    public void fatal(String message, Throwable cause) {
                        halts.add(message + ": " + cause);
                    }

                    @Override
                    public void removed(NodeId self) {
                        isRemoved = true;
                    }
                });
        RUNNING.add(this);
    }

    /** Returns the value of a gauge of each node that runs in this JVM, by the path of its configuration. */
    public static Map<Path, Object> gaugeOfRunningNodes(String name) {
        Map<Path, Object> values = new TreeMap<>();
        for (EmbeddedNode each : RUNNING) {
            each.node
                    .metrics()
                    .ifPresent(metrics ->
                            values.put(each.config, metrics.gauge(name).getValue()));
        }
        return values;
    }

    /** Whether its process would have exited, because it was removed from the quorum. */
    public boolean isRemoved() {
        return isRemoved;
    }

    public boolean isReady() {
        assertNotHalted();
        return node.isReady();
    }

    public void assertNotHalted() {
        assertThat(halts).as("why the node would have halted").isEmpty();
    }

    @Override
    public void close() {
        RUNNING.remove(this);
        node.close();
        assertNotHalted();
    }
}
