package io.meshkit.server.node;

import com.codahale.metrics.MetricRegistry;
import io.meshkit.probes.ProbeScheduler;
import io.meshkit.server.node.reload.ReloadableConfig;
import io.meshkit.server.observe.TlsControl;
import io.meshkit.server.quorum.disk.DiskGate;
import io.meshkit.server.runtime.calls.ActiveFault;
import io.meshkit.server.runtime.clock.CheckedClock;
import io.meshkit.server.runtime.config.ConfigException;
import io.meshkit.server.runtime.config.ProbeSettings;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.server.runtime.config.Setting;
import io.meshkit.server.runtime.config.StorageSettings;
import io.meshkit.server.runtime.lifecycle.ShutdownStack;
import io.meshkit.server.runtime.telemetry.Tracing;
import io.meshkit.server.security.access.AccessFile;
import io.omnirelay.transport.tls.TlsWatcher;
import io.omnirelay.transport.tls.WatchedTls;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The basic services that all components of a node share, created first at start-up.
 *
 * @param config the configuration when the node started
 * @param liveConfig the current configuration, where components register for reloaded settings
 * @param version the software version
 * @param clock the only source of wall time, and of the monotonic time for expiry, renewal and retention
 * @param principals the contents of the access file
 * @param certificates reloads TLS files when they change
 * @param activeFault the fault that a chaos experiment is injecting, if any
 * @param executor starts a virtual thread per task
 * @param shutdownStack closes the components that are added to it when the node stops
 */
public record NodeContext(
        ServerConfig config,
        ReloadableConfig liveConfig,
        String version,
        CheckedClock clock,
        AccessFile principals,
        TlsWatcher certificates,
        MetricRegistry metrics,
        Tracing tracing,
        ProbeScheduler probes,
        ActiveFault activeFault,
        ExecutorService executor,
        ShutdownStack shutdownStack) {
    private static final long UNKNOWN_COMPACTION_BYTES = 0;

    private static final Logger LOG = LoggerFactory.getLogger(NodeContext.class);

    /**
     * Creates the services.
     *
     * @throws ConfigException if the access file, which names the first administrators, is invalid
     */
    public static NodeContext open(
            ReloadableConfig liveConfig, String version, CheckedClock clock, ShutdownStack shutdownStack)
            throws ConfigException {
        ServerConfig config = liveConfig.get();
        shutdownStack.add("settings reload", liveConfig::unregisterAll);
        // Registers the initial-state setting with an empty callback, so that a reload may change it. The new value
        // applies when the node next restarts within this process.
        liveConfig.register(
                "initial state",
                ServerConfig::initialState,
                next -> {},
                () -> liveConfig.get().initialState());
        ExecutorService executor = Executors.newThreadPerTaskExecutor(
                Thread.ofVirtual().name("call-", 0).factory());
        shutdownStack.add("executor", executor::shutdownNow);
        return new NodeContext(
                config,
                liveConfig,
                version,
                clock,
                loadAccessFile(config),
                shutdownStack.add("certificates", new TlsWatcher(clock)),
                new MetricRegistry(),
                shutdownStack.add("tracing", Tracing.open(config, version)),
                shutdownStack.add("probe scheduler", ProbeScheduler.start(config.node(), clock)),
                new ActiveFault(
                        liveConfig.value("experiments", current -> current.get(ProbeSettings.CHAOS_ENABLED))::get,
                        System::nanoTime),
                executor,
                shutdownStack);
    }

    /**
     * Loads the access file, and warns if a new registry would have no administrator. Only a new registry uses the
     * file.
     */
    private static AccessFile loadAccessFile(ServerConfig config) throws ConfigException {
        AccessFile principals = AccessFile.load(config.accessFile());
        if (!principals.hasAdmin() && config.initialState() == ServerConfig.InitialState.NEW) {
            LOG.warn(
                    "The access file {} lists no administrator; add a principal with the scope mesh.admin,"
                            + " or a new registry will be unusable. If it has already started without one,"
                            + " run this on the leader's host: omnirelay mesh access restore {}",
                    config.accessFile(),
                    config.accessFile());
        }
        return principals;
    }

    /** Registers the metrics of a set of watched certificates. */
    void registerTlsMetrics(WatchedTls watchedTls) {
        TlsControl.registerMetrics(metrics, watchedTls, clock);
    }

    String clusterId() {
        return config.clusterId().toString();
    }

    /** Returns a supplier of the current value of a reloadable setting. */
    public LongSupplier liveNumber(Setting<? extends Number> setting) {
        return liveConfig.value(setting.key(), current -> current.get(setting).longValue())::get;
    }

    /** Creates the gate that rejects mutations on a nearly full disk, initialized with the current free space. */
    public DiskGate diskGate() {
        DiskGate gate = new DiskGate(
                config.node(),
                liveNumber(StorageSettings.FREE_BYTES_MIN),
                metrics.counter("meshkit_disk_refused_total"));
        gate.updateLocal(freeBytes(), UNKNOWN_COMPACTION_BYTES);
        return gate;
    }

    public long freeBytes() {
        return config.dataDirectory().toFile().getUsableSpace();
    }
}
