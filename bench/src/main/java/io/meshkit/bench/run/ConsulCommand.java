package io.meshkit.bench.run;

import io.meshkit.bench.run.consul.AgentPair;
import io.meshkit.bench.run.consul.AgentSample;
import io.meshkit.bench.run.consul.BlockingQueryBenchmark;
import io.meshkit.bench.run.quorum.RunningQuorum;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Implements {@code omnirelay bench consul}, which measures the Consul API of {@code mesh agent} beside Consul. */
@Command(
        name = "consul",
        mixinStandardHelpOptions = true,
        description = "Starts two agents with the Consul API, and measures their memory and how soon a change on one"
                + " reaches blocking queries on the other. The peers that it registers are not deleted afterwards.")
public final class ConsulCommand implements Callable<Integer> {
    @Spec
    @Nullable
    CommandSpec spec;

    @Mixin
    final QuorumOption quorum = new QuorumOption();

    @Option(names = "--consul", paramLabel = "FILE", description = "Consul's program, to measure its agents as well.")
    @Nullable
    Path consul;

    @Option(names = "--services", paramLabel = "N", description = "Services per agent. Default: ${DEFAULT-VALUE}.")
    int services = 50;

    @Option(names = "--queries", paramLabel = "N", description = "Queries per service. Default: ${DEFAULT-VALUE}.")
    int queries = 4;

    @Option(names = "--changes", paramLabel = "N", description = "Number of changes. Default: ${DEFAULT-VALUE}.")
    int changes = 400;

    @Option(names = "--base-port", paramLabel = "PORT", description = "First of ten ports. Default: ${DEFAULT-VALUE}.")
    int basePort = 18_500;

    @Option(names = "--out", paramLabel = "DIR", description = "Where consul.json goes. Default: ${DEFAULT-VALUE}.")
    Path out = Path.of("bench-results");

    @Override
    public Integer call() throws IOException, InterruptedException {
        OptionValues options = new OptionValues(spec);
        options.requireRange("--services", services, 500);
        options.requireRange("--queries", queries, 1_000 / services);
        options.requireRange("--changes", changes, 1_000_000);
        options.requireRange("--base-port", basePort, 65_525);
        Path context = RunningQuorum.find(quorum.context).file();
        SampleFile file = SampleFile.inDirectory(out, "consul.json");
        List<AgentSample> samples = new ArrayList<>();
        options.stdout().println(AgentSample.TABLE.toText(List.of()));
        for (String system : consul == null ? List.of("meshkit") : List.of("meshkit", "consul")) {
            try (AgentPair agents = new AgentPair(system, basePort, out)) {
                if (consul != null && system.equals("consul")) {
                    agents.startConsul(consul);
                } else {
                    // The launcher gives the agents the JVM flags that they have in production.
                    Path launcher = Path.of(System.getProperty("omnirelay.home", "."), "bin", "omnirelay");
                    agents.startMeshKit(launcher, context);
                }
                samples.add(new BlockingQueryBenchmark(agents, services, queries).run(changes));
            }
            options.stdout().println(AgentSample.TABLE.toLine(samples.getLast()));
            file.save(samples);
        }
        options.stdout().println("Everything: " + file.path());
        return 0;
    }
}
