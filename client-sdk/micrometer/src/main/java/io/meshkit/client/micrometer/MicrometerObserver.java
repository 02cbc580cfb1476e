package io.meshkit.client.micrometer;

import io.grpc.MethodDescriptor;
import io.meshkit.client.CallObserver;
import io.meshkit.client.CallReport;
import io.meshkit.client.ClientObserver;
import io.meshkit.client.DowngradeEvent;
import io.meshkit.client.TaskStatus;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Records the metrics of a MeshKit client in Micrometer. Pass it to {@code MeshKitClient.builder().observer(…)}. Use one per client; several in
 * one registry need tags that tell them apart.
 *
 * <table>
 *   <caption>Its meters</caption>
 *   <tr><th>name</th><th>kind</th><th>tags</th></tr>
 *   <tr><td>{@code meshkit.client.calls}</td><td>timer: the call, including retries</td>
 *       <td>{@code method}; {@code outcome}: {@code ok}, {@code cancelled}, or the error code, as {@code not_found};
 *       {@code transport}: {@code http3}, {@code http2}, {@code grpc}, or {@code none}</td></tr>
 *   <tr><td>{@code meshkit.client.retries}</td><td>counter: attempts after the first</td><td>{@code method}</td></tr>
 *   <tr><td>{@code meshkit.client.downgrades}</td><td>counter</td><td>{@code reason}</td></tr>
 *   <tr><td>{@code meshkit.client.watches}</td><td>gauge: those open now</td><td></td></tr>
 *   <tr><td>{@code meshkit.client.watch.reconnects}</td><td>counter</td><td>{@code method}</td></tr>
 *   <tr><td>{@code meshkit.client.leases}</td><td>gauge: those kept alive now</td><td></td></tr>
 *   <tr><td>{@code meshkit.client.leases.lost}</td><td>counter</td><td></td></tr>
 *   <tr><td>{@code meshkit.client.shards}</td><td>gauge: those owned now</td><td></td></tr>
 *   <tr><td>{@code meshkit.client.shards.lost}</td><td>counter</td><td></td></tr>
 *   <tr><td>{@code meshkit.client.tasks}</td><td>gauge: the background tasks</td>
 *       <td>{@code state}: {@code starting}, {@code running}, {@code degraded}, {@code retrying} or
 *       {@code stopped}</td></tr>
 * </table>
 */
public final class MicrometerObserver implements ClientObserver {
    private static final String METER_PREFIX = "meshkit.client.";

    private final MeterRegistry registry;
    private final Tags tags;
    private final AtomicInteger watches = new AtomicInteger();
    private final Set<Long> leases = ConcurrentHashMap.newKeySet();
    private final Counter leasesLost;
    private final AtomicInteger shards = new AtomicInteger();
    private final Counter shardsLost;

    public MicrometerObserver(MeterRegistry registry) {
        this(registry, Tags.empty());
    }

    /** Creates an observer that adds the given tags to every meter. */
    public MicrometerObserver(MeterRegistry registry, Iterable<Tag> tags) {
        this.registry = registry;
        this.tags = Tags.of(tags);
        Gauge.builder(METER_PREFIX + "watches", watches, AtomicInteger::get)
                .description("Number of open watches of the MeshKit client")
                .tags(this.tags)
                .strongReference(true)
                .register(registry);
        Gauge.builder(METER_PREFIX + "leases", leases, Set::size)
                .description("Number of leases that the MeshKit client keeps alive")
                .tags(this.tags)
                .strongReference(true)
                .register(registry);
        Gauge.builder(METER_PREFIX + "shards", shards, AtomicInteger::get)
                .description("Number of MeshKit shards that this process owns")
                .tags(this.tags)
                .strongReference(true)
                .register(registry);
        this.shardsLost = counter(
                "shards.lost", "Number of shards that this process lost because its worker lease ended", Tags.empty());
        this.leasesLost = counter(
                "leases.lost",
                "Number of leases that expired, or may have expired, despite the MeshKit client's keep-alives",
                Tags.empty());
    }

    private Counter counter(String name, String description, Tags extraTags) {
        return Counter.builder(METER_PREFIX + name)
                .description(description)
                .tags(tags.and(extraTags))
                .register(registry);
    }

    @Override
    public void clientCreated(Supplier<List<TaskStatus>> tasks) {
        for (TaskStatus.State state : EnumSet.complementOf(EnumSet.of(TaskStatus.State.CLOSED))) {
            Gauge.builder(
                            METER_PREFIX + "tasks",
                            () -> tasks.get().stream()
                                    .filter(task -> task.state() == state)
                                    .count())
                    .description("Number of the MeshKit client's background tasks, by state")
                    .tags(tags.and("state", state.name().toLowerCase(Locale.ROOT)))
                    .register(registry);
        }
    }

    @Override
    public CallObserver callStarted(MethodDescriptor<?, ?> method, boolean own) {
        return new Call(String.valueOf(method.getBareMethodName()));
    }

    @Override
    public void watchStarted(String method) {
        watches.incrementAndGet();
    }

    @Override
    public void watchConnected(String method, boolean isReconnect) {
        if (isReconnect) {
            counter(
                            "watch.reconnects",
                            "Number of times that a watch of the MeshKit client reconnected",
                            Tags.of("method", method))
                    .increment();
        }
    }

    @Override
    public void watchEnded(String method) {
        watches.decrementAndGet();
    }

    @Override
    public void leaseHeld(long id) {
        leases.add(id);
    }

    @Override
    public void leaseEnded(long id, boolean lost) {
        leases.remove(id);
        if (lost) {
            leasesLost.increment();
        }
    }

    @Override
    public void shardHeld(String namespace) {
        shards.incrementAndGet();
    }

    @Override
    public void shardEnded(String namespace, boolean lost) {
        shards.decrementAndGet();
        if (lost) {
            shardsLost.increment();
        }
    }

    @Override
    public void downgraded(DowngradeEvent event) {
        counter(
                        "downgrades",
                        "Number of times that the MeshKit client fell back from its preferred transport",
                        Tags.of("reason", event.reason().label()))
                .increment();
    }

    private final class Call implements CallObserver {
        private final String method;
        private final Timer.Sample sample = Timer.start(registry);

        Call(String method) {
            this.method = method;
        }

        @Override
        public void ended(CallReport report) {
            String outcome =
                    report.error() == null ? "ok" : report.error().getCode().toLowerCase(Locale.ROOT);
            if (report.info() == null) {
                stop(outcome, "none");
                return;
            }
            stop(outcome, report.info().negotiated().transport().label());
            int retries = report.info().attempts() - 1;
            if (retries > 0) {
                counter("retries", "Number of retries of calls to the MeshKit registry", Tags.of("method", method))
                        .increment(retries);
            }
        }

        @Override
        public void cancelled() {
            stop("cancelled", "none");
        }

        private void stop(String outcome, String transport) {
            sample.stop(Timer.builder(METER_PREFIX + "calls")
                    .description("Duration of calls to the MeshKit registry, including retries")
                    .tags(tags.and("method", method, "outcome", outcome, "transport", transport))
                    .register(registry));
        }
    }
}
