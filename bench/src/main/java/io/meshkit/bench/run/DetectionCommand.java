package io.meshkit.bench.run;

import io.meshkit.bench.run.detection.ConsulDiscovery;
import io.meshkit.bench.run.detection.DetectionBenchmark;
import io.meshkit.bench.run.detection.DetectionResult;
import io.meshkit.bench.run.detection.DiscoverySystem;
import io.meshkit.bench.run.detection.InstanceFault;
import io.meshkit.bench.run.detection.MeshKitDiscovery;
import io.meshkit.bench.systems.SystemKind;
import io.meshkit.storage.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Implements {@code omnirelay bench detection}, which measures how soon callers stop using a dead instance. */
@Command(
        name = "detection",
        mixinStandardHelpOptions = true,
        description = "Measures the time from an instance's death until a caller drops it from its endpoints, with each"
                + " system's defaults. Starts its own servers, agents and HTTP services on this machine.")
public final class DetectionCommand implements Callable<Integer> {
    private static final List<String> SYSTEMS = List.of("meshkit", "consul");
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @Spec
    @Nullable
    CommandSpec spec;

    @Option(
            names = "--systems",
            split = ",",
            paramLabel = "SYSTEM",
            defaultValue = "meshkit,consul",
            description = "Systems to measure. Consul is skipped if it is not on the PATH. Default: ${DEFAULT-VALUE}.")
    List<String> systems = List.of();

    @Option(
            names = "--faults",
            split = ",",
            paramLabel = "FAULT",
            defaultValue = "failing,frozen,killed,host-frozen,host-killed",
            description = "Faults to inject. A host is a service together with its agent. Default: ${DEFAULT-VALUE}.")
    List<String> faults = List.of();

    @Option(names = "--samples", paramLabel = "N", description = "Samples per fault. Default: ${DEFAULT-VALUE}.")
    int samples = 5;

    @Option(
            names = "--consul-interval",
            paramLabel = "TIME",
            description = "Interval of Consul's checks, for which Consul has no default. Default: ${DEFAULT-VALUE}, as"
                    + " in the examples of its documentation.")
    String consulInterval = "10s";

    @Option(names = "--base-port", paramLabel = "PORT", description = "First of 100 ports. Default: ${DEFAULT-VALUE}.")
    int basePort = 18_600;

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description = "Where detection.json and the logs of a failed run go. Default: ${DEFAULT-VALUE}.")
    Path out = Path.of("bench-results");

    @Override
    public Integer call() throws IOException, InterruptedException {
        BenchOptionValues options = new BenchOptionValues(spec);
        List<InstanceFault> selection = options.choices("--faults", faults, InstanceFault.values());
        if (selection.isEmpty()) {
            throw options.invalidOption("--faults", "specify at least one fault");
        }
        if (systems.isEmpty() || !SYSTEMS.containsAll(systems)) {
            throw options.invalidOption("--systems", "specify meshkit, consul or both");
        }
        options.requireRange("--samples", samples, DetectionBenchmark.SAMPLES_MAX);
        options.requireRange("--base-port", basePort, 65_000);
        Duration interval = options.duration("--consul-interval", consulInterval);
        if (interval.toMillis() < 1_000 || interval.toMillis() > 30_000) {
            throw options.invalidOption("--consul-interval", consulInterval + " is not between 1s and 30s");
        }
        SampleFile file = SampleFile.inDirectory(out, "detection.json");
        List<DetectionResult> results = new ArrayList<>();
        for (String system : systems) {
            Path directory = Files.createTempDirectory(out.toAbsolutePath(), system + "-");
            try (DiscoverySystem discovery = system.equals("consul")
                    ? new ConsulDiscovery(directory, basePort, interval)
                    : new MeshKitDiscovery(directory, basePort)) {
                results.addAll(new DetectionBenchmark(system, discovery, TIMEOUT, options.progress())
                        .run(selection, samples, directory, basePort + DiscoverySystem.PORTS));
            } catch (SystemKind.NotInstalledException e) {
                options.progress().print("SKIPPED %s: it is not installed. Install it: %s", system, e.installCommand());
            }
            file.save(results);
            DurableFiles.deleteTree(directory);
        }
        options.stdout().println(DetectionResult.TABLE.toText(results));
        options.stdout().println("Everything: " + file.path());
        return 0;
    }
}
