package io.omnirelay.cli.surface;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;

/** Writes the surfaces of the classes on the class path into files: {@code .ci/release/record} runs it on a release's. */
final class Recorder {
    private Recorder() {}

    /** @param args the directory to write to, and files with what each node of a quorum answers to {@code /metrics} */
    public static void main(String[] args) throws IOException {
        Path directory = Files.createDirectories(Path.of(args[0]));
        for (Surface surface : Surface.values()) {
            Files.write(directory.resolve(surface.file()), surface.now());
        }
        FeatureLevels.now().write(directory);
        // Some come with what a node has met; every node has the others.
        Set<String> common = MetricSurface.running(Files.readString(Path.of(args[1])));
        for (String other : Arrays.asList(args).subList(2, args.length)) {
            common.retainAll(MetricSurface.running(Files.readString(Path.of(other))));
        }
        Files.write(directory.resolve(MetricSurface.RUNNING), common);
    }
}
