package io.meshkit.client;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.internal.calls.Failures;
import io.meshkit.client.internal.supervision.Callback;
import io.meshkit.client.internal.supervision.Loop;
import io.meshkit.client.internal.supervision.Supervision;
import io.meshkit.client.internal.supervision.Supervisor;
import io.meshkit.client.internal.threads.Callbacks;
import io.meshkit.client.internal.threads.ClientThreads;
import io.meshkit.client.internal.threads.ClientTimer;
import io.omnirelay.internal.files.FileErrors;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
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
    private final Runnable onClose;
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

    CertificateKeeper(
            Renewable certificate,
            Listener listener,
            InstantSource clock,
            DoubleSupplier random,
            Runnable onClose,
            Supervision supervision,
            Executor listenerExecutor) {
        this.supervision = supervision;
        this.callback = supervision.callback("the listener");
        this.listenerExecutor = listenerExecutor;
        this.certificate = certificate;
        this.listener = listener;
        this.clock = clock;
        this.random = random;
        this.onClose = onClose;
        this.renewAt = randomRenewalTime();
        supervision.succeeded();
        new Loop(supervision, new Renewals()).wakeWithin(Duration.ZERO);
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
        ClientTimer timer = new ClientTimer();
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
                timer::close,
                new Supervisor(timer, RetryPolicy.DEFAULT)
                        .start(TaskStatus.Kind.CERTIFICATE_KEEPER, directory.toString()),
                Callbacks.inOrder(ClientThreads.CALLBACKS));
    }

    private Instant randomRenewalTime() {
        return certificate.after(RENEW_FRACTION_MIN + RENEW_FRACTION_JITTER * random.getAsDouble());
    }

    private final class Renewals implements Loop.Task {
        @Override
        public Duration step() {
            Duration timeUntilDue = Duration.between(clock.instant(), renewAt);
            if (timeUntilDue.isPositive()) {
                return timeUntilDue.compareTo(CHECK_INTERVAL_MAX) < 0 ? timeUntilDue : CHECK_INTERVAL_MAX;
            }
            try {
                JoinedIdentity renewed = certificate.renew();
                renewAt = randomRenewalTime();
                supervision.succeeded();
                notifyListener(() -> listener.renewed(renewed));
                return Duration.ZERO;
            } catch (IOException e) {
                throw RegistryException.of(
                        ErrorCode.INTERNAL,
                        "the renewed certificate cannot be written: " + FileErrors.describe(e),
                        "Check that the directory is writable and has free space.",
                        e);
            } catch (RegistryException e) {
                if (!Failures.isCredentialError(e.code())) {
                    throw e;
                }
                supervision.stop(e);
                notifyListener(() -> listener.failed(e, true));
                return Loop.UNTIL_WOKEN;
            }
        }

        @Override
        public Duration onFailure(RegistryException problem, Duration backoff) {
            notifyListener(() -> listener.failed(problem, false));
            return retryDelay();
        }
    }

    private void notifyListener(Runnable event) {
        listenerExecutor.execute(() -> callback.invoke(event));
    }

    @Override
    public TaskStatus taskStatus() {
        return supervision.status();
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
        onClose.run();
    }
}
