package io.meshkit.jepsen.application;

import io.meshkit.api.RegistryException;
import io.meshkit.client.ResyncReason;
import io.meshkit.client.WatchListener;
import io.meshkit.v1.WatchEvent;
import io.meshkit.v1.WatchResponse;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/**
 * The watch listener of the fault tests' sample application, which writes counters to config documents and watches
 * them. It passes each changed counter to the verifier, and reports a problem if the watch has to resync or fails.
 * Called on the watch's thread.
 */
final class CounterWatchListener implements WatchListener {
    private final CounterVerifier counters;
    private final ApplicationReporter reporter;
    private final CountDownLatch synced = new CountDownLatch(1);

    CounterWatchListener(CounterVerifier counters, ApplicationReporter reporter) {
        this.counters = counters;
        this.reporter = reporter;
    }

    /** Waits until the watch is synced: from then on it delivers every change. */
    void awaitSynced() throws InterruptedException {
        synced.await();
    }

    @Override
    public void onMessage(WatchResponse message) {
        if (message.hasSynced()) {
            synced.countDown();
        }
        for (WatchEvent event : message.getChange().getEventsList()) {
            counters.checkDelivered(
                    event.getName(), Application.counterValue(event.getRecord().getConfig()));
        }
    }

    @Override
    public void onResync(ResyncReason reason, String detail) {
        reporter.reportProblem("the watch could not resume and had to resynchronize: " + reason + " " + detail);
    }

    @Override
    public void onClosed(@Nullable RegistryException failure) {
        if (failure != null) {
            reporter.reportProblem("the watch ended: " + failure);
        }
    }
}
