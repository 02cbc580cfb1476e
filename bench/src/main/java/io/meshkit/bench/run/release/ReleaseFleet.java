package io.meshkit.bench.run.release;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.ConfigReporter;
import io.meshkit.client.Informer;
import io.meshkit.client.InformerHandler;
import io.meshkit.client.MeshKitClient;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigReleasePlan;
import io.meshkit.v1.ConfigText;
import io.meshkit.v1.GetConfigStatusRequest;
import io.meshkit.v1.GetConfigStatusResponse;
import io.meshkit.v1.ReleaseConfigRequest;
import io.meshkit.v1.WatchConfigRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Instances that follow one config document, each with a client of its own, and the release that is timed on them. */
public final class ReleaseFleet implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);
    private static final int FIRST_STEP = 5;
    private static final int ALL = 100;

    /** The seconds from a command until the last instance that it concerns has changed its version. */
    public record Sample(int instances, double firstStepSeconds, double lastStepSeconds, double abortSeconds) {}

    private final String document = "bench-release-" + System.currentTimeMillis();
    private final MeshKitClient operator;
    private final List<MeshKitClient> clients = new ArrayList<>();
    private final Set<String> withCandidate = ConcurrentHashMap.newKeySet();

    public ReleaseFleet(MeshKitClient operator) {
        this.operator = operator;
    }

    /** Starts the instances, and waits until the leader has heard from all of them. */
    public void start(int instances, Supplier<MeshKitClient> newClient) throws InterruptedException {

        operator.config().put(document, text("current"));
        for (int i = 0; i < instances; i++) {
            clients.add(newClient.get());
            var unused = follow(clients.getLast(), "instance-" + i).awaitSynced(TIMEOUT);
        }
        awaitReports();
    }

    private Informer<ConfigDocument> follow(MeshKitClient client, String instance) {
        ConfigReporter reporter = client.config().reporter(instance);
        return Informer.config(
                        client,
                        WatchConfigRequest.newBuilder().setName(document).build())
                .handler(new InformerHandler<>() {
                    @Override
                    public void added(String name, ConfigDocument record) {
                        ConfigDocument version = reporter.select(record);
                        var unused = version.getText().getContent().startsWith("candidate")
                                ? withCandidate.add(instance)
                                : withCandidate.remove(instance);
                        reporter.applied(version);
                    }

                    @Override
                    public void updated(String name, ConfigDocument before, ConfigDocument after) {
                        added(name, after);
                    }
                })
                .start();
    }

    /** Releases a candidate to 5 % of the instances, then to all, and aborts it. */
    public Sample measure() throws InterruptedException {
        int firstShare = Math.ceilDiv(clients.size() * FIRST_STEP, ALL);
        double first = secondsUntil(firstShare, () -> release(FIRST_STEP));
        awaitReports();
        double last = secondsUntil(clients.size(), () -> release(ALL));
        awaitReports();
        double abort = secondsUntil(0, () -> operator.config().abort(document));
        awaitReports();
        return new Sample(clients.size(), first, last, abort);
    }

    private void release(int percentage) {
        operator.config()
                .release(ReleaseConfigRequest.newBuilder()
                        .setName(document)
                        .setText(text("candidate"))
                        .setPlan(ConfigReleasePlan.newBuilder().addPercentages(percentage))
                        .build());
    }

    /** Returns a text of about 4 KiB, the size of an application's configuration. */
    private static ConfigText text(String word) {
        return ConfigText.newBuilder()
                .setContent((word + "\n").repeat(4_096 / (word.length() + 1)))
                .build();
    }

    private double secondsUntil(int instancesWithCandidate, Runnable command) throws InterruptedException {
        long startNanos = System.nanoTime();
        command.run();
        await(() -> withCandidate.size() == instancesWithCandidate, POLL_INTERVAL);
        return (System.nanoTime() - startNanos) / 1e9;
    }

    private void awaitReports() throws InterruptedException {
        await(
                () -> {
                    GetConfigStatusResponse status = operator.config()
                            .status(GetConfigStatusRequest.newBuilder()
                                    .setName(document)
                                    .setLimit(1)
                                    .build());
                    return status.getCandidate() == withCandidate.size()
                            && status.getApplied() + status.getCandidate() == clients.size()
                            && status.getWarningsList().stream().noneMatch(warning -> warning.contains("elected"));
                },
                Duration.ofSeconds(1));
    }

    private void await(BooleanSupplier condition, Duration interval) throws InterruptedException {
        for (long endNanos = System.nanoTime() + TIMEOUT.toNanos(); !condition.getAsBoolean(); Thread.sleep(interval)) {
            if (System.nanoTime() - endNanos > 0) {
                throw RegistryException.of(
                        ErrorCode.DEADLINE_EXCEEDED,
                        "the release is stuck with " + withCandidate.size() + " instances",
                        "To see why, run: omnirelay mesh config status " + document);
            }
        }
    }

    @Override
    public void close() {
        try (ExecutorService closing = Executors.newVirtualThreadPerTaskExecutor()) {
            clients.forEach(client -> closing.execute(client::close));
        }
    }
}
