package io.meshkit.bench.run;

import io.meshkit.bench.run.everyday.EverydayBenchmark;
import io.meshkit.bench.run.everyday.MeshData;
import io.meshkit.bench.run.everyday.ScaleTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Implements {@code omnirelay bench everyday}, which shows how the time of everyday operations grows with the data. */
@Command(
        name = "everyday",
        mixinStandardHelpOptions = true,
        description = "Times everyday operations at several sizes, and marks those that grow faster than the data."
                + " Starts its own three nodes for each size. Exits with 1 if a step fails.")
public final class EverydayCommand implements Callable<Integer> {
    @Spec
    @Nullable
    CommandSpec spec;

    @Option(
            names = "--scale",
            split = ",",
            paramLabel = "N",
            defaultValue = "1,10",
            description = "Sizes, from 0.05 to 40. Scale 1 has 2,000 peers, 10,000 shards and 200 config documents."
                    + " Default: ${DEFAULT-VALUE}.")
    List<Double> scales = List.of();

    @Option(
            names = "--shape",
            paramLabel = "SHAPE",
            description = "The data: wide (default), or deep, which has more kinds of record and a longer history.")
    MeshData.Shape shape = MeshData.Shape.WIDE;

    @Option(
            names = "--only",
            paramLabel = "TEXT",
            description = "Run only the import and the steps whose name contains this text.")
    String only = "";

    @Option(names = "--base-port", paramLabel = "PORT", description = "First of 42 ports. Default: ${DEFAULT-VALUE}.")
    int basePort = 18_700;

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description = "Where everyday.json, everyday.md and the logs go. Default: ${DEFAULT-VALUE}.")
    Path out = Path.of("bench-results");

    @Override
    public Integer call() throws IOException, InterruptedException {
        BenchOptionValues options = new BenchOptionValues(spec);
        checkScales(options);
        options.requireRange("--base-port", basePort, 65_000);
        EverydayBenchmark benchmark = options.parse("--only", only, text -> new EverydayBenchmark(shape, text));
        SampleFile file = SampleFile.inDirectory(out, "everyday.json");
        Path markdown = out.resolve("everyday.md");
        ScaleTable table = new ScaleTable(shape, scales);
        for (double scale : scales) {
            options.progress().print("starting three nodes for scale %s", ScaleTable.label(scale));
            Path logs = out.resolve("everyday-logs").resolve(ScaleTable.label(scale));
            benchmark.run(scale, basePort, logs, (step, result) -> {
                table.add(step, scale, result);
                options.stdout().println(result.toLine(step));
                file.save(table.report());
                Files.writeString(markdown, table.toMarkdown());
            });
        }
        options.stdout().println();
        options.stdout().println(table.toText());
        options.stdout().println("Everything: " + file.path() + " and " + markdown);
        return table.hasFailures() ? 1 : 0;
    }

    private void checkScales(BenchOptionValues options) {
        if (scales.isEmpty()) {
            throw options.invalidOption("--scale", "specify at least one scale");
        }
        double previous = 0;
        for (double scale : scales) {
            // A smaller scale lacks records that the steps read, and a larger one nears the default limits.
            if (Double.isNaN(scale) || scale < 0.05 || scale > 40) {
                throw options.invalidOption("--scale", scale + " is not between 0.05 and 40");
            }
            if (scale <= previous) {
                throw options.invalidOption("--scale", "each scale must be larger than the one before");
            }
            previous = scale;
        }
    }
}
