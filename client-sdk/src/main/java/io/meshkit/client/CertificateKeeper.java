package io.meshkit.client;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.internal.supervision.Callback;
import io.meshkit.client.internal.supervision.Problems;
import io.meshkit.client.internal.supervision.Supervision;
import io.meshkit.client.internal.supervision.Supervisor;
import io.meshkit.client.internal.threads.Callbacks;
import io.meshkit.client.internal.threads.ClientThreads;
import io.meshkit.client.internal.threads.Scheduler;
import io.omnirelay.internal.files.FileErrors;
import io.omnirelay.transport.internal.DaemonThreads;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;

/**
 * Renews a workload's certificate, which is stored in a directory, in the background until it is closed. It renews at a
 * random point between 60 % and 73 % of the certificate's lifetime, so that workloads that joined together do not renew
 * together. A failed renewal is retried, more often as expiry approaches. The keeper stops when the registry refuses to
 * renew; the workload must then join again. It belongs to no client, so no client lists it.
 *
 * <p>Clients that use the directory reconnect with the new certificate within seconds. Thread-safe.
 */
public final class CertificateKeeper implements BackgroundTask, AutoCloseable {
    static final double RENEW_FRACTION_MIN = 0.60;
    static final double RENEW_FRACTION_JITTER = 0.13;
    static final Duration PAUSE_MIN = Duration.ofSeconds(1);
    static final Duration PAUSE_MAX = Duration.ofMinutes(1);
    /** The longest wait before the time is checked again, because the clock may be adjusted. */
    static final Duration CHECK_INTERVAL_MAX = Duration.ofHours(1);

    private static final int TRIES_BEFORE_EXPIRY = 20;

    private final Renewable certificate;
    private final Listener listener;
    private final InstantSource clock;
    private final DoubleSupplier random;
    private final Timer timer;
    private final AutoCloseable timerShutdown;
    private final Supervision supervision;
    private final Callback callback;
    private final Executor listenerExecutor;
    private Instant renewAt;

    /** Receives renewals and failures, one call at a time. It may block, and exceptions are logged. */
    public interface Listener {
        /** The certificate was renewed, and the files contain the new one. */
        default void renewed(JoinedIdentity identity) {}

        /**
         * The renewal failed.
         *
         * @param last true if it will not be retried
         */
        default void failed(RegistryException error, boolean last) {}
    }

    /** The certificate to renew. */
    interface Renewable {
        /** Returns the time at which this fraction (0–1) of the certificate's lifetime has passed. */
        Instant after(double fraction);

        JoinedIdentity renew() throws IOException;
    }

    /** Runs a task once, after a delay. */
    @FunctionalInterface
    interface Timer {
        void after(Duration time, Runnable task);
    }

    CertificateKeeper(
            Renewable certificate,
            Listener listener,
            InstantSource clock,
            DoubleSupplier random,
            Timer timer,
            AutoCloseable timerShutdown,
            Supervision supervision,
            Executor listenerExecutor) {
        this.supervision = supervision;
        this.callback = supervision.callback("the listener");
        this.listenerExecutor = listenerExecutor;
        this.certificate = certificate;
        this.listener = listener;
        this.clock = clock;
        this.random = random;
        this.timer = timer;
        this.timerShutdown = timerShutdown;
        this.renewAt = randomRenewalTime();
        supervision.succeeded();
        timer.after(Duration.ZERO, this::renewIfDue);
    }

    /**
     * Starts renewing the certificate.
     *
     * @param directory the directory that {@link JoinedIdentity#writeTo} created
     * @throws RegistryException INVALID_REQUEST if it holds no certificate
     */
    public static CertificateKeeper start(Path directory, Listener listener) {
        Objects.requireNonNull(listener, "listener");
        Renewer renewer = new Renewer(directory);
        ScheduledThreadPoolExecutor executor =
                new ScheduledThreadPoolExecutor(1, DaemonThreads.named("meshkit-certificate"));
        Scheduler scheduler = (task, delayNanos) -> {
            try {
                var unused = executor.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
                return true;
            } catch (RejectedExecutionException closed) {
                return false;
            }
        };
        try {
            return new CertificateKeeper(
                    new Renewable() {
                        @Override
                        public Instant after(double fraction) {
                            return renewer.after(fraction);
                        }

                        @Override
                        public JoinedIdentity renew() throws IOException {
                            return renewer.renewWithSameLifetime();
                        }
                    },
                    listener,
                    InstantSource.system(),
                    () -> ThreadLocalRandom.current().nextDouble(),
                    (time, task) -> scheduler.schedule(task, time.toNanos()),
                    executor::shutdownNow,
                    new Supervisor(scheduler, RetryPolicy.DEFAULT)
                            .start(TaskStatus.Kind.CERTIFICATE_KEEPER, directory.toString()),
                    Callbacks.inOrder(ClientThreads.CALLBACKS));
        } catch (RegistryException e) {
            executor.shutdownNow();
            throw e;
        }
    }

    private Instant randomRenewalTime() {
        return certificate.after(RENEW_FRACTION_MIN + RENEW_FRACTION_JITTER * random.getAsDouble());
    }

    private void renewIfDue() {
        Duration timeUntilDue = Duration.between(clock.instant(), renewAt);
        if (timeUntilDue.compareTo(Duration.ZERO) > 0) {
            timer.after(
                    timeUntilDue.compareTo(CHECK_INTERVAL_MAX) < 0 ? timeUntilDue : CHECK_INTERVAL_MAX,
                    this::renewIfDue);
            return;
        }
        try {
            JoinedIdentity renewed = certificate.renew();
            renewAt = randomRenewalTime();
            supervision.succeeded();
            notifyListener(() -> listener.renewed(renewed));
            timer.after(Duration.ZERO, this::renewIfDue);
        } catch (RegistryException e) {
            boolean last = e.code() == ErrorCode.UNAUTHENTICATED || e.code() == ErrorCode.FORBIDDEN;
            failed(e, last);
        } catch (IOException e) {
            failed(
                    RegistryException.of(
                            ErrorCode.INTERNAL,
                            "the renewed certificate cannot be written: " + FileErrors.describe(e),
                            "Check that the directory is writable and has free space.",
                            e),
                    false);
        } catch (RuntimeException | Error e) {
            failed(Problems.of(e), false);
        }
    }

    private void notifyListener(Runnable event) {
        listenerExecutor.execute(() -> callback.invoke(event));
    }

    @Override
    public TaskStatus taskStatus() {
        return supervision.status();
    }

    private void failed(RegistryException error, boolean last) {
        if (last) {
            supervision.stop(error);
        } else {
            supervision.failed(error);
            timer.after(retryDelay(), this::renewIfDue);
        }
        notifyListener(() -> listener.failed(error, last));
    }

    private Duration retryDelay() {
        Instant expiry;
        try {
            expiry = certificate.after(1);
        } catch (RegistryException unreadable) {
            return PAUSE_MIN;
        }
        // Spread the remaining attempts evenly until the expiry.
        Duration evenDelay = Duration.between(clock.instant(), expiry).dividedBy(TRIES_BEFORE_EXPIRY);
        Duration pause = evenDelay.compareTo(PAUSE_MAX) < 0 ? evenDelay : PAUSE_MAX;
        return pause.compareTo(PAUSE_MIN) > 0 ? pause : PAUSE_MIN;
    }

    /** Stops renewing. A renewal in progress may still complete. */
    @Override
    public void close() {
        supervision.close();
        try {
            timerShutdown.close();
        } catch (Exception e) {
            throw new IllegalStateException("failed to stop the certificate renewal thread", e);
        }
    }
}
