package io.meshkit.bench.run;

import io.meshkit.bench.run.quorum.RunningQuorum;
import io.meshkit.bench.run.quorum.TargetNode;
import io.meshkit.bench.run.xds.XdsFanOut;
import io.meshkit.bench.run.xds.XdsSample;
import io.meshkit.client.CallSettings;
import io.meshkit.client.MeshKitClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Implements {@code omnirelay bench xds}, which measures how quickly one registry node pushes endpoint changes to many
 * xDS (Envoy service discovery) streams. It registers peers (service instances) in a running quorum (registry cluster),
 * changes their ports at a fixed rate, and measures both the state-of-the-world and the delta protocol.
 */
@Command(
        name = "xds",
        mixinStandardHelpOptions = true,
        description = "Opens many xDS streams to one node, each on a connection of its own, and moves endpoints. The"
                + " peers that it registers are not deleted afterwards.")
public final class XdsCommand implements Callable<Integer> {
    @Spec
    @Nullable
    CommandSpec spec;

    @Mixin
    final QuorumOption.WithToken quorum = new QuorumOption.WithToken();

    @Option(
            names = "--node",
            paramLabel = "ID",
            description = "Node to call. Default: the first node in the context file.")
    @Nullable
    String node;

    @Option(
            names = "--streams",
            paramLabel = "N",
            defaultValue = "1000",
            description = "Clients. Default: ${DEFAULT-VALUE}.")
    int streams;

    @Option(
            names = "--services",
            paramLabel = "N",
            defaultValue = "100",
            description = "Services. Default: ${DEFAULT-VALUE}.")
    int services;

    @Option(
            names = "--endpoints",
            paramLabel = "N",
            defaultValue = "100",
            description = "Number of peers in each service. Default: ${DEFAULT-VALUE}.")
    int endpoints;

    @Option(
            names = "--rate",
            paramLabel = "N",
            defaultValue = "10",
            description = "Changes per second. Default: ${DEFAULT-VALUE}.")
    int rate;

    @Option(
            names = "--follow",
            split = ",",
            paramLabel = "N",
            defaultValue = "10,100",
            description = "Services that each stream follows; a measurement each. Default: ${DEFAULT-VALUE}.")
    List<Integer> subscriptionCounts = List.of();

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            description = "Duration of one measurement, and of its warm-up. Default: ${DEFAULT-VALUE}.")
    String duration = "15s";

    @Option(names = "--out", paramLabel = "DIR", description = "Where xds.json goes. Default: ${DEFAULT-VALUE}.")
    Path out = Path.of("bench-results");

    @Override
    public Integer call() throws IOException, InterruptedException {
        OptionValues options = new OptionValues(spec);
        options.requireRange("--streams", streams, 10_000);
        options.requireRange("--services", services, 10_000);
        options.requireRange("--endpoints", endpoints, 100_000 / services);
        options.requireRange("--rate", rate, 1_000);
        subscriptionCounts.forEach(count -> options.requireRange("--follow", count, services));
        int changes = Math.clamp(
                options.duration("--duration", duration).toMillis() * rate / 1_000, 1, XdsFanOut.CHANGES_MAX);
        RunningQuorum runningQuorum = RunningQuorum.find(quorum.context);
        TargetNode target = options.resolveNode(runningQuorum, node);
        SampleFile file = SampleFile.inDirectory(out, "xds.json");
        List<XdsSample> samples = new ArrayList<>();
        try (MeshKitClient client = runningQuorum.client(CallSettings.DEFAULT.withDeadline(Duration.ofMinutes(1)));
                XdsFanOut fanOut = new XdsFanOut(client, target, services, streams)) {
            fanOut.registerPeers(endpoints, options.progress());
            options.stdout().println(XdsSample.TABLE.toText(List.of()));
            for (int servicesPerStream : subscriptionCounts) {
                for (boolean delta : List.of(false, true)) {
                    samples.add(fanOut.run(delta, servicesPerStream, changes, rate));
                    options.stdout().println(XdsSample.TABLE.toLine(samples.getLast()));
                    file.save(samples);
                }
            }
        }
        options.stdout().println("Everything: " + file.path());
        return 0;
    }
}
