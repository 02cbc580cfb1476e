package io.meshkit.client;

import io.meshkit.client.internal.supervision.Callback;
import io.meshkit.client.internal.threads.Blocking;
import io.meshkit.client.internal.threads.ClientThreads;
import io.meshkit.v1.PeerHealth;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Calls an application's health supplier on another thread, so that it cannot stop the registration. Thread-safe. */
final class HealthSampler {
    private static final PeerHealth FAILING_HEALTH =
            PeerHealth.newBuilder().setErrorRate(1).build();

    /** How long a sample waits for the supplier, before it uses the last value. */
    private static final Duration SUPPLIER_TIMEOUT = Duration.ofSeconds(1);

    private final Supplier<PeerHealth> supplier;
    private final Callback callback;
    private CompletableFuture<Void> sampling = CompletableFuture.completedFuture(null);
    private volatile PeerHealth lastSample = PeerHealth.getDefaultInstance();

    HealthSampler(Supplier<PeerHealth> supplier, Callback callback) {
        this.supplier = supplier;
        this.callback = callback;
    }

    /** Reads the health, unless the supplier is still blocked in an earlier call. */
    synchronized PeerHealth sample() {
        if (sampling.isDone()) {
            sampling = CompletableFuture.runAsync(this::callSupplier, ClientThreads.CALLBACKS);
            Blocking.awaitUninterruptibly(sampling, SUPPLIER_TIMEOUT);
        }
        return lastSample;
    }

    private void callSupplier() {
        if (callback.invoke(() -> lastSample = clamp(supplier.get())) != null) {
            lastSample = FAILING_HEALTH;
        }
    }

    /** Clamps the health to the valid ranges, so that a bad value cannot prevent registration. */
    private static PeerHealth clamp(PeerHealth health) {
        return PeerHealth.newBuilder()
                .setPending(Math.max(0, health.getPending()))
                .setLatencyP99Ms(clamp(health.getLatencyP99Ms(), Double.MAX_VALUE))
                .setErrorRate(clamp(health.getErrorRate(), 1))
                .setBackpressure(clamp(health.getBackpressure(), 1))
                .build();
    }

    private static double clamp(double value, double max) {
        return value > 0 ? Math.min(value, max) : 0;
    }
}
