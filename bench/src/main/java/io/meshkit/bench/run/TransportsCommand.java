package io.meshkit.bench.run;

import io.meshkit.api.ErrorCode;
import io.meshkit.bench.run.loop.KeyLoader;
import io.meshkit.bench.run.loop.OperationStats;
import io.meshkit.bench.run.quorum.Progress;
import io.meshkit.bench.run.quorum.RunningQuorum;
import io.meshkit.bench.run.quorum.TargetNode;
import io.meshkit.bench.run.transports.TransportClients;
import io.meshkit.bench.run.transports.TransportSample;
import io.meshkit.bench.run.transports.TransportTable;
import io.meshkit.bench.run.transports.TransportVariant;
import io.meshkit.bench.systems.Dataset;
import io.meshkit.bench.systems.Driver;
import io.meshkit.bench.systems.MeshKitDriver;
import io.meshkit.bench.systems.Stamps;
import io.meshkit.client.CallSettings;
import io.meshkit.client.MeshKitClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Implements {@code omnirelay bench transports}, which sends the same read to one node by gRPC and REST over HTTP/2 and
 * HTTP/3, and compares throughput and latency. A "way" is one such combination of protocol and HTTP version.
 */
@Command(
        name = "transports",
        mixinStandardHelpOptions = true,
        description = "Compares the transports of a node in one run: the same unary call (one shard, read locally) by"
                + " each of them in turn, one connection each, under a closed loop. Prints ratios to the first.")
public final class TransportsCommand implements Callable<Integer> {
    private static final int FIRST_KEY = 0;
    private static final String RESULTS_FILE = "transports.json";
    /** The maximum number of calls in flight. */
    private static final int OUTSTANDING_MAX = 256;

    private static final CallSettings SETTINGS = CallSettings.DEFAULT.withDeadline(Duration.ofSeconds(10));

    @Mixin
    final MeasurementOptions measurement = new MeasurementOptions("5s", "2s", 1024);

    @Mixin
    final RoundOptions roundOptions = new RoundOptions(1_000);

    @Mixin
    final QuorumOption.WithToken quorum = new QuorumOption.WithToken();

    @Option(
            names = "--node",
            paramLabel = "ID",
            description = "Node to call. Default: the first node in the context file.")
    @Nullable
    String node;

    @Option(
            names = "--transports",
            split = ",",
            paramLabel = "WAY",
            defaultValue = "grpc-h2,grpc-h2-https,grpc-h3,rest-h2,rest-h3",
            description = "Any of grpc-h2, grpc-h2-https (on the HTTPS port), grpc-h3, rest-h2, rest-h3; the others are"
                    + " compared with the first. Default: all.")
    List<String> transports = List.of();

    @Option(
            names = "--outstanding",
            split = ",",
            paramLabel = "N",
            defaultValue = "1,16,64,256",
            description = "Number of calls in flight, 1 to " + OUTSTANDING_MAX + ". Default: ${DEFAULT-VALUE}.")
    List<Integer> outstanding = List.of();

    @Option(
            names = "--out",
            paramLabel = "DIR",
            defaultValue = "bench-results",
            description = "Where " + RESULTS_FILE + " goes. Default: ${DEFAULT-VALUE}.")
    Path out = Path.of("");

    /** Runs the measurements and prints the table. Returns 0, or 1 if every call of some measurement failed. */
    @Override
    public Integer call() throws IOException, InterruptedException {
        OptionValues options = measurement.values();
        List<TransportVariant> variants = options.choices("--transports", transports, TransportVariant.values());
        outstanding.forEach(callsInFlight -> options.requireRange("--outstanding", callsInFlight, OUTSTANDING_MAX));
        options.requireRange("--rounds", roundOptions.rounds, 1_000);
        options.requireRange("--value-bytes", measurement.valueBytes, Dataset.VALUE_BYTES_MAX);
        options.requireRange("--keys", roundOptions.keys, 1_000_000);
        Duration duration = options.duration("--duration", measurement.duration);
        Duration warmup = options.duration("--warmup", measurement.warmup);
        RunningQuorum runningQuorum = RunningQuorum.find(quorum.context);
        TargetNode target = options.resolveNode(runningQuorum, node);
        Dataset dataset = Dataset.of(RoundOptions.NAMESPACE, roundOptions.keys, measurement.valueBytes);
        Progress progress = options.progress();
        loadKeys(runningQuorum, dataset, progress);
        SampleFile file = SampleFile.inDirectory(out, RESULTS_FILE);
        List<TransportSample> samples = new ArrayList<>();
        try (TransportClients clients = new TransportClients(variants, target, dataset)) {
            for (int round = 1; round <= roundOptions.rounds; round++) {
                for (int callsInFlight : outstanding) {
                    for (TransportVariant transport : variants) {
                        TransportSample sample = clients.measure(transport, callsInFlight, round, warmup, duration);
                        samples.add(sample);
                        file.save(samples);
                        progress.print(
                                "round %d %s %d: %,.0f/s, p99 %.2f ms, errors: %s",
                                round,
                                transport.label(),
                                callsInFlight,
                                sample.perSecond(),
                                sample.p99Ms(),
                                OperationStats.formatErrors(sample.errors()));
                    }
                }
            }
        }
        PrintWriter stdout = options.stdout();
        stdout.print(TransportTable.format(samples, variants.getFirst()));
        stdout.println();
        variants.forEach(transport -> stdout.println(transport.label() + ": " + transport.description()));
        stdout.printf(
                Locale.ROOT,
                "Cores used by other processes: at most %.2f of %d. Full results: %s%n",
                samples.stream().mapToDouble(TransportSample::othersCores).max().orElse(Double.NaN),
                Runtime.getRuntime().availableProcessors(),
                file.path());
        stdout.flush();
        return samples.stream().anyMatch(sample -> !(sample.perSecond() > 0)) ? ErrorCode.INTERNAL.exitCode() : 0;
    }

    private static void loadKeys(RunningQuorum quorum, Dataset dataset, Progress progress) throws InterruptedException {
        MeshKitClient client = quorum.context().toBuilder().settings(SETTINGS).build();
        try (Driver driver = new MeshKitDriver(client, SETTINGS, dataset)) {
            progress.print("writing %d keys", dataset.keys());
            KeyLoader.writeKeys(driver, FIRST_KEY, dataset.keys(), new Stamps(), progress.counter(dataset.keys()));
        }
    }
}
