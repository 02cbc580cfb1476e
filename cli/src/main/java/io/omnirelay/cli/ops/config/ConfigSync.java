package io.omnirelay.cli.ops.config;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.ConfigReporter;
import io.meshkit.client.Informer;
import io.meshkit.client.InformerHandler;
import io.meshkit.client.TaskStatus;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.WatchConfigRequest;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.internal.config.InstanceIdentity;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The main loop of {@code mesh config sync}. It watches a config document, writes each new version to a local file,
 * retries failures with backoff, and reports to the registry whether the version was applied. If several versions
 * arrive while a user command runs, only the newest is written.
 */
public final class ConfigSync {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    private static final Duration RETRY_DELAY_MAX = Duration.ofMinutes(1);

    private final String name;
    private final InstanceIdentity instance;
    private final Consumer<ConfigReporter> health;
    private final SyncedFile file;
    private final Streams streams;
    private final Semaphore wakeups = new Semaphore(0);
    private volatile boolean stopped;
    private final AtomicBoolean isReloadRequested = new AtomicBoolean();
    private @Nullable ConfigDocument lastAttempted;

    /** The version last written to the file. It is reused if the newest is rejected or the document is deleted. */
    private @Nullable ConfigDocument lastWritten;

    /** Null unless the last attempt failed. */
    private @Nullable Retry retry;

    private String lastProblem = "";

    /**
     * A scheduled retry.
     *
     * @param wasFileMissing whether the file was missing at the failure. If it was not, and is deleted later, the retry
     *     happens at once.
     */
    private record Retry(Duration delay, long atNanos, boolean wasFileMissing) {}

    /** @param health tells the reporter how a release can see whether the program that reads the file is healthy */
    public ConfigSync(
            String name, InstanceIdentity instance, Consumer<ConfigReporter> health, SyncedFile file, Streams streams) {
        this.health = health;
        this.instance = instance;
        this.name = name;
        this.file = file;
        this.streams = streams;
    }

    /**
     * Runs until {@link #stop}. An outage does not end it, not even at the start.
     *
     * @throws RegistryException if the registry refuses the watch
     */
    public void run(Session session) throws InterruptedException {
        WatchConfigRequest request = session.withReadOptions(
                WatchConfigRequest.newBuilder().setName(name).build());
        try (ConfigReporter reporter = session.client().config().reporter(instance.name(), instance.labels());
                Informer<ConfigDocument> informer = Informer.config(session.client(), request)
                        .handler(new WakeupHandler())
                        .start()) {
            health.accept(reporter);
            var unused = informer.awaitSynced(session.settings().deadline());
            while (!stopped) {
                Optional<RegistryException> failure = informer.failure().or(() -> refusal(informer.taskStatus()));
                if (failure.isPresent()) {
                    throw failure.get();
                }
                Optional<ConfigDocument> config = informer.get(name).map(reporter::select);
                reportProblemChange(
                        informer.isStale()
                                ? "the registry does not answer"
                                : config.isEmpty() ? "config " + name + " does not exist" : "");
                if (isReloadRequested.getAndSet(false)) {
                    file.requestReload();
                    lastAttempted = null;
                }
                ConfigDocument desiredConfig = config.orElse(lastWritten);
                if (desiredConfig != null) {
                    update(desiredConfig, reporter);
                }
                if (wakeups.tryAcquire(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
                    wakeups.drainPermits();
                }
            }
        }
    }

    /** The informer outlasts a refused credential, but the command has a documented exit code for it. */
    private static Optional<RegistryException> refusal(TaskStatus status) {
        return Optional.ofNullable(status.lastProblem())
                .filter(problem -> status.state() == TaskStatus.State.RETRYING)
                .filter(problem ->
                        problem.code() == ErrorCode.UNAUTHENTICATED || problem.code() == ErrorCode.FORBIDDEN);
    }

    /** Requests that the file be rewritten if it differs, and that the reload command be run. Thread-safe. */
    public void reload() {
        isReloadRequested.set(true);
        wakeups.release();
    }

    /** Makes {@link #run} return. Thread-safe. */
    public void stop() {
        stopped = true;
        wakeups.release();
    }

    private void reportProblemChange(String problem) {
        if (!problem.equals(lastProblem)) {
            streams.note(
                    problem.isEmpty()
                            ? "following config " + name + " again"
                            : problem + "; " + file.path() + " stays as it is, and the sync continues");
        }
        lastProblem = problem;
    }

    private void update(ConfigDocument config, ConfigReporter reporter) throws InterruptedException {
        file.rememberAttributes();
        if (!config.equals(lastAttempted)) {
            retry = null;
        } else if (!isDueAgain()) {
            return;
        }
        lastAttempted = config;
        try {
            apply(config);
            reporter.applied(config);
            retry = null;
        } catch (RegistryException e) {
            reporter.rejected(config, e.detail().getMessage());
            Duration nextDelay = retry == null ? POLL_INTERVAL : retry.delay().multipliedBy(2);
            Duration delay = nextDelay.compareTo(RETRY_DELAY_MAX) < 0 ? nextDelay : RETRY_DELAY_MAX;
            retry = new Retry(delay, System.nanoTime() + delay.toNanos(), file.isMissing());
            streams.note(e.detail().getMessage() + ". " + e.detail().getHint() + " Retrying in " + delay.toSeconds()
                    + " s.");
        }
    }

    /** Returns true if the last version must be applied again: the file was deleted, or a retry is due. */
    private boolean isDueAgain() {
        if (retry == null) {
            return file.isMissing();
        }
        return System.nanoTime() - retry.atNanos() >= 0 || (file.isMissing() && !retry.wasFileMissing());
    }

    private void apply(ConfigDocument config) throws InterruptedException {
        boolean isWritten;
        try {
            isWritten = file.write(config);
        } catch (RegistryException e) {
            ConfigDocument previousConfig = lastWritten;
            // The new version was rejected and the file is missing, so restore the last good version.
            if (previousConfig != null && !previousConfig.equals(config) && file.isMissing()) {
                apply(previousConfig);
            }
            throw e;
        }
        lastWritten = config;
        if (!file.reloadIfDue(config) && !isWritten) {
            file.report(config, "unchanged");
        }
    }

    private final class WakeupHandler implements InformerHandler<ConfigDocument> {
        @Override
        public void added(String name, ConfigDocument record) {
            wakeups.release();
        }

        @Override
        public void updated(String name, ConfigDocument before, ConfigDocument after) {
            wakeups.release();
        }
    }
}
