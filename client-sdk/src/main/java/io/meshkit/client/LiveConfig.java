package io.meshkit.client;

import io.meshkit.api.ConfigReleases;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.api.internal.Quantities;
import io.meshkit.client.internal.calls.CallErrors;
import io.meshkit.client.internal.supervision.Callback;
import io.meshkit.client.internal.supervision.Supervision;
import io.meshkit.client.internal.supervision.TaskErrors;
import io.meshkit.client.internal.threads.UserFuture;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.WatchConfigRequest;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A config document that is {@linkplain ConfigValues#bind bound} to a class and kept current by a watch. The last good
 * value stays in place if a new version does not bind, if the document is deleted, or if the registry is unreachable
 * or refuses the credential. Each version that is applied or rejected is {@linkplain ConfigReporter reported} to the
 * registry. During a release, the value is the candidate if that is meant for this process. Thread-safe.
 */
public final class LiveConfig<T> implements BackgroundTask, AutoCloseable {

    private record BoundValue<T>(T value, long revision) {}

    private final Class<T> type;
    private final Supervision supervision;

    /** Reports a version that cannot be used. */
    private final Supervision versions;

    /** Each returns what the application's listener has thrown. */
    private final List<Function<T, Optional<Throwable>>> listeners = new CopyOnWriteArrayList<>();
    /**
     * Completes with true when the document's state is known or the watch has failed, and with false if the watch is
     * closed first.
     */
    private final CompletableFuture<Boolean> synced = new CompletableFuture<>();

    /** Completes with the first value, or when the watch has ended. */
    private final CompletableFuture<Boolean> loaded = new CompletableFuture<>();

    /** The listeners do not run on the watch's thread, so that one that blocks cannot hold back new values. */
    private final Executor listenerExecutor;

    private final ConfigReporter reporter;
    private final Informer<ConfigDocument> informer;
    private volatile @Nullable BoundValue<T> currentValue;
    private volatile @Nullable RegistryException problem;
    private volatile boolean hasReceivedDocument;

    private LiveConfig(MeshKitClient client, String name, Class<T> type) {
        this.type = Objects.requireNonNull(type, "type");
        this.listenerExecutor = client.callbacks().newSerialExecutor();
        this.reporter = client.config().reporter();
        this.supervision = client.supervisor().start(TaskStatus.Kind.LIVE_CONFIG, name);
        this.versions = supervision.part();
        this.informer = Informer.config(
                        client, WatchConfigRequest.newBuilder().setName(name).build())
                .supervisedBy(supervision)
                .onRefused(refusal -> synced.complete(true))
                .handler(new Handler())
                .start();
    }

    /**
     * Starts the watch, and completes with the first value. On failure or cancellation, the watch is stopped.
     *
     * @param wait how long to wait for a usable value, or null to fail as soon as the registry has none
     */
    static <T> CompletableFuture<LiveConfig<T>> start(
            MeshKitClient client, String name, Class<T> type, @Nullable Duration wait) {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("the name of the config document is empty");
        }
        LiveConfig<T> liveConfig = new LiveConfig<>(client, name, type);
        CompletableFuture<LiveConfig<T>> startResult = new CompletableFuture<>();
        Duration timeout = wait == null ? client.settings().deadline() : wait;
        var unused = (wait == null ? liveConfig.synced : liveConfig.loaded)
                .copy()
                .completeOnTimeout(false, TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS)
                .thenRun(() -> {
                    if (liveConfig.currentValue == null) {
                        startResult.completeExceptionally(liveConfig
                                .problem()
                                .orElseGet(() -> liveConfig.synced.getNow(false) && liveConfig.informer.outage() == null
                                        ? configNotFound(name)
                                        : liveConfig.timedOut(name, timeout)));
                    }
                    // complete() returns false if the start has just failed above, or was cancelled.
                    if (!startResult.complete(liveConfig)) {
                        liveConfig.close();
                    }
                });
        // Runs the caller's callbacks on the callback executor, and closes the result if the caller has cancelled.
        return UserFuture.of(
                startResult,
                Function.identity(),
                LiveConfig::close,
                client.callbacks().forStages());
    }

    private RegistryException timedOut(String name, Duration deadline) {
        return hasReceivedDocument
                ? RegistryException.of(
                        ErrorCode.DEADLINE_EXCEEDED,
                        configTimeout(name, deadline) + "binding it to " + type.getName() + " has not finished",
                        "Do not block in the constructors of that class.")
                : configReadTimedOut(name, deadline, supervision.currentFailure());
    }

    /** Returns the last good value without blocking. */
    public T get() {
        return Objects.requireNonNull(currentValue).value();
    }

    /** Returns the revision of the version that {@link #get} returns. */
    public long revision() {
        return Objects.requireNonNull(currentValue).revision();
    }

    /** Returns why the value is outdated: the newest version does not bind or was deleted, or the watch is refused. */
    public Optional<RegistryException> problem() {
        return Optional.ofNullable(informer.problem()).or(() -> Optional.ofNullable(problem));
    }

    @Override
    public TaskStatus taskStatus() {
        return supervision.status();
    }

    /**
     * Returns true if the value may be out of date: there is a {@link #problem}, the watch is interrupted or has been
     * silent for too long, or this object is closed.
     */
    public boolean isStale() {
        return informer.isStale() || informer.outage() != null || problem != null;
    }

    /** Adds a listener that is called, in order, whenever a new value differs from the previous one. It may block.
     * A version counts as applied when the listeners have returned, and a candidate as rejected if one throws. */
    public LiveConfig<T> onChange(Consumer<? super T> listener) {
        Objects.requireNonNull(listener, "listener");
        Callback callback = supervision.callback("an onChange listener");
        listeners.add(value -> supervision.isClosed()
                ? Optional.empty()
                : Optional.ofNullable(callback.invoke(() -> listener.accept(value))));
        return this;
    }

    /** Stops the watch. The last value can still be read. */
    @Override
    public void close() {
        informer.close();
        reporter.close();
    }

    private final class Handler implements InformerHandler<ConfigDocument> {
        private @Nullable ConfigDocument lastVersion;

        @Override
        public void added(String name, ConfigDocument record) {
            hasReceivedDocument = true;
            ConfigDocument config = reporter.select(record);
            if (config.equals(lastVersion)) {
                return;
            }
            lastVersion = config;
            ConfigDocument current = ConfigReleases.current(record);
            apply(config, !config.equals(current));
            if (currentValue == null && !config.equals(current)) {
                // A bad candidate must not keep the application from starting. The second attempt reports it again.
                apply(current, false);
                apply(config, true);
            }
        }

        private void apply(ConfigDocument config, boolean isCandidate) {
            T value;
            try {
                value = ConfigValues.of(config).bind(type);
            } catch (Throwable e) { // Binding runs the constructors of the application's classes.
                RegistryException error = e instanceof RegistryException invalid
                        ? invalid
                        : TaskErrors.thrownBy("the constructor of " + type.getName(), e);
                report(error);
                // Readers of the document see the reason, and an exception's message may contain a secret.
                reporter.rejected(
                        config,
                        e == error ? error.detail().getMessage() : e.getClass().getName());
                return;
            }
            BoundValue<T> previous = currentValue;
            currentValue = new BoundValue<>(value, config.getMeta().getModRevision());
            problem = null;
            versions.succeeded();
            List<Function<T, Optional<Throwable>>> toCall =
                    previous == null || previous.value().equals(value) ? List.of() : List.copyOf(listeners);
            if (previous == null) {
                reporter.applied(config);
                loaded.complete(true);
                return;
            }
            // A version without a call is queued too, because the listeners may still hang in an earlier one.
            listenerExecutor.execute(() -> {
                List<Throwable> thrown = toCall.stream()
                        .flatMap(listener -> listener.apply(value).stream())
                        .toList();
                confirm(config, isCandidate ? thrown : List.of());
            });
        }

        private void confirm(ConfigDocument version, List<Throwable> thrown) {
            if (!thrown.isEmpty()) {
                reporter.rejected(
                        version,
                        "an onChange listener threw "
                                + thrown.getFirst().getClass().getName());
            } else if (revision() == version.getMeta().getModRevision()) {
                reporter.applied(version);
            }
        }

        @Override
        public void updated(String name, ConfigDocument before, ConfigDocument after) {
            added(name, after);
        }

        @Override
        public void deleted(String name, ConfigDocument before) {
            lastVersion = null;
            report(configNotFound(name));
        }

        @Override
        public void closed(@Nullable RegistryException failure) {
            if (failure != null) {
                problem = failure;
            }
            reporter.close();
            synced.complete(failure != null);
            loaded.complete(false);
        }

        @Override
        public void synced(long revision) {
            synced.complete(true);
        }

        private void report(RegistryException error) {
            problem = error;
            if (currentValue != null) {
                versions.degraded(RegistryException.of(
                        error.code(),
                        error.detail().getMessage() + "; keeping the value of revision " + revision(),
                        error.detail().getHint().isEmpty()
                                ? "Correct the document."
                                : error.detail().getHint()));
            }
        }
    }

    private static RegistryException configNotFound(String name) {
        return RegistryException.of(
                ErrorCode.NOT_FOUND,
                "config " + name + " does not exist",
                "Create it with omnirelay mesh config put " + name + " -f FILE.");
    }

    private static RegistryException configReadTimedOut(
            String name, Duration deadline, @Nullable RegistryException cause) {
        if (cause == null) {
            return RegistryException.of(
                    ErrorCode.DEADLINE_EXCEEDED,
                    configTimeout(name, deadline) + "no node has responded",
                    CallErrors.CHECK_QUORUM);
        }
        String hint = cause.detail().getHint();
        return RegistryException.of(
                ErrorCode.DEADLINE_EXCEEDED,
                configTimeout(name, deadline) + cause.detail().getMessage(),
                hint.isEmpty() ? CallErrors.CHECK_QUORUM : hint,
                cause);
    }

    private static String configTimeout(String name, Duration deadline) {
        return "config " + name + " could not be read within " + Quantities.format(deadline) + ": ";
    }
}
