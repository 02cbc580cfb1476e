package io.meshkit.bench.run;

import io.meshkit.bench.run.quorum.RunningQuorum;
import io.meshkit.bench.run.release.ReleaseFleet;
import io.meshkit.client.CallSettings;
import io.meshkit.client.MeshKitClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Implements {@code omnirelay bench release}, which times the steps and the abort of a release in a running quorum. */
@Command(
        name = "release",
        mixinStandardHelpOptions = true,
        description =
                "Times how long the steps and the abort of a gradual release take to reach many instances. The document that it creates is not deleted afterwards.")
public final class ReleaseBenchmarkCommand implements Callable<Integer> {
    @Spec
    @Nullable
    CommandSpec spec;

    @Mixin
    final QuorumOption quorum = new QuorumOption();

    @Option(
            names = "--instances",
            paramLabel = "N",
            defaultValue = "1000",
            description = "Instances, each with a client of its own. Default: ${DEFAULT-VALUE}.")
    int instances;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "3",
            description = "Releases; the first one is cold. Default: ${DEFAULT-VALUE}.")
    int rounds;

    @Option(names = "--out", paramLabel = "DIR", description = "Where release.json goes. Default: ${DEFAULT-VALUE}.")
    Path out = Path.of("bench-results");

    @Override
    public Integer call() throws IOException, InterruptedException {
        BenchOptionValues options = new BenchOptionValues(spec);
        options.requireRange("--instances", instances, 10_000);
        options.requireRange("--rounds", rounds, 100);
        RunningQuorum runningQuorum = RunningQuorum.find(quorum.context);
        SampleFile file = SampleFile.inDirectory(out, "release.json");
        List<ReleaseFleet.Sample> samples = new ArrayList<>();
        try (MeshKitClient operator = runningQuorum.client(CallSettings.DEFAULT.withDeadline(Duration.ofMinutes(1)));
                ReleaseFleet fleet = new ReleaseFleet(operator)) {
            fleet.start(instances, () -> runningQuorum.client(CallSettings.DEFAULT));
            for (int round = 1; round <= rounds; round++) {
                ReleaseFleet.Sample sample = fleet.measure();
                samples.add(sample);
                options.stdout()
                        .println(String.format(
                                Locale.ROOT,
                                "round %d: first step (5 %%) %.2f s, last step (100 %%) %.2f s, abort %.2f s",
                                round,
                                sample.firstStepSeconds(),
                                sample.lastStepSeconds(),
                                sample.abortSeconds()));
                file.save(samples);
            }
        }
        options.stdout().println("Everything: " + file.path());
        return 0;
    }
}
