package io.meshkit.server.node.reload;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.meshkit.server.runtime.clock.Pause;
import io.meshkit.server.runtime.config.ConfigException;
import io.meshkit.server.runtime.config.ConfigLoader;
import io.meshkit.server.runtime.config.ConfigSources;
import io.meshkit.server.runtime.config.NodeSettings;
import io.meshkit.server.runtime.config.ResolvedSettings;
import io.meshkit.server.runtime.config.ResolvedSettings.Difference;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.server.runtime.lifecycle.BackgroundLoop;
import io.meshkit.server.security.access.DenialRecorder;
import io.meshkit.v1.CheckSettingsResponse;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the configuration files on a background thread, and applies changes while the node runs. Settings that can
 * change at run time are applied together or not at all; the others are reported as waiting for a restart.
 *
 * <p>It polls the files' contents, so they may be rewritten, renamed into place or reached through a swapped link. A
 * change is applied once two consecutive polls see it. Thread-safe.
 */
public final class Reloader implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Reloader.class);
    private static final int HISTORY_MAX = 100;

    /** How often a rejected change is retried, because its cause, such as a missing file, may have gone away. */
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(30);

    private static final String FILE_CHANGE_TRIGGER = "file change";

    private final ConfigSources sources;
    private final ReloadableConfig liveConfig;
    private final InstantSource clock;
    private final BackgroundLoop loop = new BackgroundLoop("settings-watch", this::step);
    private final Deque<Reload> history = new ArrayDeque<>();
    private @Nullable ResolvedSettings activeSettings;
    /**
     * The file contents at the last reload attempt. Initially empty, so that a change during start-up is not missed.
     */
    private Map<String, String> lastTriedContents = Map.of();

    private Map<String, String> lastPolledContents = Map.of();
    private Instant lastAttemptTime = Instant.MIN;
    private List<Difference> pendingRestart = List.of();
    /** Why the files were rejected, or empty if they are in use. */
    private List<String> problems = List.of();

    private long lastReloadId;
    private long appliedCount;
    private long refusedCount;
    private volatile @Nullable ReloadRecorder recorder;

    /** Returns a reloader that does nothing, for a registry without configuration files. */
    public static Reloader none(ReloadableConfig liveConfig, InstantSource clock) {
        return new Reloader(new ConfigSources(null, null, Map.of(), List.of()), null, liveConfig, clock);
    }

    /** @param initialSettings the settings that this process started with */
    public Reloader(
            ConfigSources sources,
            @Nullable ResolvedSettings initialSettings,
            ReloadableConfig liveConfig,
            InstantSource clock) {
        this.sources = sources;
        this.liveConfig = liveConfig;
        this.clock = clock;
        this.activeSettings = initialSettings;
    }

    /** Starts watching the files. */
    public void start() {
        loop.start();
    }

    private void step() throws InterruptedException {
        try {
            // Sleep for the configured polling interval.
            Pause.sleep(() -> liveConfig.get().get(NodeSettings.NODE_RELOAD_INTERVAL_MS));
            poll();
        } catch (RuntimeException e) {
            LOG.error(
                    "Failed to check the configuration files for changes; will retry. Edits to them may"
                            + " not take effect meanwhile. If this repeats, report it as a bug",
                    e);
        }
    }

    /** Reads the files, and reloads them if they have changed and are the same as at the previous poll. */
    synchronized void poll() {
        Map<String, String> contents = ConfigFileContents.readAll(sources);
        boolean isRetryDue = !problems.isEmpty() && clock.instant().isAfter(lastAttemptTime.plus(RETRY_INTERVAL));
        if ((isRetryDue || !contents.equals(lastTriedContents)) && contents.equals(lastPolledContents)) {
            attempt(FILE_CHANGE_TRIGGER, contents);
        }
        lastPolledContents = contents;
    }

    /**
     * Reloads the files immediately.
     *
     * @param trigger the principal that requests the reload
     */
    synchronized Reload reload(String trigger) {
        return attempt(trigger, ConfigFileContents.readAll(sources));
    }

    /** Reloads the files, and records the outcome unless an automatic reload has changed nothing. */
    private Reload attempt(String trigger, Map<String, String> contents) {
        lastTriedContents = contents;
        lastAttemptTime = clock.instant();
        Reload reload = attempt(trigger, lastAttemptTime);
        boolean hasChanged = !reload.problems().equals(problems)
                || !reload.changes().isEmpty()
                || !reload.pendingRestart().equals(pendingRestart);
        problems = reload.problems();
        pendingRestart = reload.pendingRestart();
        if (hasChanged || !trigger.equals(FILE_CHANGE_TRIGGER)) {
            recordOutcome(reload);
        }
        return reload;
    }

    private void recordOutcome(Reload reload) {
        if (reload.refused()) {
            refusedCount++;
            LOG.error(
                    "Failed to reload the settings; the previous ones stay in use: {}. Correct the"
                            + " configuration before this node restarts",
                    String.join("; ", reload.problems()));
        } else {
            appliedCount++;
            LOG.info(
                    "Settings reloaded: {}; waiting for a restart: {}",
                    formatDifferences(reload.changes()),
                    formatDifferences(reload.pendingRestart()));
        }
        ReloadRecorder currentRecorder = recorder;
        if (currentRecorder != null) {
            currentRecorder.record(reload);
        }
        history.addFirst(reload);
        if (history.size() > HISTORY_MAX) {
            history.removeLast();
        }
    }

    /** Loads, validates and applies the settings, and returns the outcome. */
    private Reload attempt(String trigger, Instant now) {
        long id = ++lastReloadId;
        ResolvedSettings previousSettings = activeSettings;
        if (previousSettings == null) {
            return new Reload(
                    id,
                    now,
                    trigger,
                    List.of(),
                    List.of(),
                    List.of("this registry has no configuration file to reload"));
        }
        try {
            ResolvedSettings loadedSettings = ConfigLoader.load(sources);
            // Validate the whole new configuration as a restart would. Then build the one to apply now: the old
            // settings with only the reloadable ones replaced.
            ServerConfig configAfterRestart =
                    ValidatedConfig.of(loadedSettings, now).config();
            ValidatedConfig next = ValidatedConfig.of(previousSettings.withReloadableSettingsFrom(loadedSettings), now);
            List<Difference> differences = previousSettings.differencesTo(loadedSettings);
            List<Difference> restartOnlyChanges = differences.stream()
                    .filter(difference -> !difference.live())
                    .toList();
            if (!restartOnlyChanges.isEmpty()) {
                requireFiles(configAfterRestart, now);
            }
            liveConfig.change(next.config());
            activeSettings = next.values();
            return new Reload(
                    id,
                    now,
                    trigger,
                    differences.stream().filter(Difference::live).toList(),
                    restartOnlyChanges,
                    List.of());
        } catch (ConfigException e) {
            return new Reload(id, now, trigger, List.of(), pendingRestart, e.problems());
        } catch (ReloadableConfig.RefusedException e) {
            return new Reload(id, now, trigger, List.of(), pendingRestart, List.of(String.valueOf(e.getMessage())));
        }
    }

    /** Checks the referenced files now, so that the next restart does not fail because of this change. */
    private static void requireFiles(ServerConfig configAfterRestart, Instant now) throws ConfigException {
        List<String> problems = FileChecks.of(configAfterRestart, now).problems();
        if (!problems.isEmpty()) {
            throw new ConfigException(problems);
        }
    }

    static String formatDifferences(List<Difference> differences) {
        return differences.isEmpty()
                ? "none"
                : differences.stream()
                        .map(difference ->
                                difference.key() + " '" + difference.from() + "' to '" + difference.to() + "'")
                        .collect(Collectors.joining(", "));
    }

    /** Starts writing applied changes to the audit history. */
    public void startAuditing(String node, DenialRecorder.CommandSubmitter log, Executor executor) {
        recorder = new ReloadRecorder(node, log, executor);
    }

    /** Checks the files as they are now, without applying them. */
    CheckSettingsResponse check() {
        return sources.file() == null
                ? CheckSettingsResponse.newBuilder()
                        .addProblems("this registry has no configuration file to check")
                        .build()
                : ConfigCheck.report(sources, clock.instant());
    }

    /** Returns the recent reloads, newest first. */
    synchronized List<Reload> history() {
        return List.copyOf(history);
    }

    /** Returns the changed settings that take effect only after a restart. */
    synchronized List<Difference> pendingRestart() {
        return pendingRestart;
    }

    /** Registers the reload metrics, which count from the start of the process, with a newly started node. */
    public void register(MetricRegistry metrics) {
        // The interval is read before each poll, so a change of it needs no action.
        liveConfig.register(
                "configuration file monitor",
                config -> config.get(NodeSettings.NODE_RELOAD_INTERVAL_MS),
                next -> {},
                () -> liveConfig.get().get(NodeSettings.NODE_RELOAD_INTERVAL_MS));
        counter(metrics, "ok", () -> appliedCount);
        counter(metrics, "failed", () -> refusedCount);
        gauge(metrics, "omnirelay_config_waiting_settings", () -> (long) pendingRestart.size());
        gauge(metrics, "omnirelay_config_valid", () -> problems.isEmpty() ? 1L : 0L);
    }

    private void counter(MetricRegistry metrics, String result, Supplier<Long> value) {
        metrics.register("omnirelay_config_reloads_total{result=\"" + result + "\"}", new Counter() {
            @Override
            public long getCount() {
                synchronized (Reloader.this) {
                    return value.get();
                }
            }
        });
    }

    private void gauge(MetricRegistry metrics, String name, Supplier<Long> value) {
        metrics.register(name, (Gauge<Number>) () -> {
            synchronized (this) {
                return value.get();
            }
        });
    }

    @Override
    public void close() {
        loop.close();
    }
}
