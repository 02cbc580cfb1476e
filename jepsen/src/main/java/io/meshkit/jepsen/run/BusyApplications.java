package io.meshkit.jepsen.run;

import io.meshkit.client.MeshKitClient;
import io.meshkit.client.TransportMode;
import io.meshkit.jepsen.application.BusyApplication;
import io.meshkit.jepsen.cluster.Cluster;
import io.meshkit.jepsen.history.HistoryWriter;
import io.meshkit.process.ConditionPoller;
import io.meshkit.v1.MutationOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Runs one {@link BusyApplication} for each transport during a fault test with the {@code client} workload. These
 * in-process applications record any disruption that an SDK user would notice. Not thread-safe.
 */
final class BusyApplications implements AutoCloseable {
    private static final int SHARDS = 64;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final long POLL_INTERVAL_MS = 50;

    private final List<BusyApplication> applications = new ArrayList<>();

    /** Creates the shared shards, starts the applications, and waits until they are ready. */
    void start(Cluster cluster, HistoryWriter history) throws IOException, InterruptedException {
        cluster.adminClient().shards().create(BusyApplication.NAMESPACE, SHARDS, MutationOptions.getDefaultInstance());
        for (TransportMode transport : TransportMode.values()) {
            MeshKitClient client =
                    cluster.context().toBuilder().transport(transport).build();
            applications.add(new BusyApplication("application-" + transport.label(), client, history));
        }
        if (!await(BusyApplication::isReady)) {
            throw new IOException("the applications did not get their leases and shards");
        }
    }

    void startRecording() {
        applications.forEach(BusyApplication::startRecording);
    }

    void finish() throws InterruptedException {
        applications.forEach(BusyApplication::stopWorking);
        await(BusyApplication::isIdle);
        applications.forEach(BusyApplication::finish);
        close();
    }

    private boolean await(Predicate<BusyApplication> condition) throws InterruptedException {
        return ConditionPoller.await(
                TIMEOUT.toMillis(),
                POLL_INTERVAL_MS,
                () -> applications.stream().allMatch(condition));
    }

    @Override
    public void close() {
        applications.forEach(BusyApplication::close);
        applications.clear();
    }
}
