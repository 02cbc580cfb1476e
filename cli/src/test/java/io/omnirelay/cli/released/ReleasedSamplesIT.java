package io.omnirelay.cli.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.process.Jvm;
import io.meshkit.testing.Await;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The last release's samples that need only the SDK compile with today's, and its README's worker runs. */
@Timeout(600)
class ReleasedSamplesIT {
    @TempDir
    Path scratch;

    @Test
    void samples_compile_andTheWorkerGetsItsShards() throws Exception {
        Release.last().unpack(Release.SAMPLES, scratch);
        Path classes = compile(scratch.resolve("samples"));
        Path output = scratch.resolve("worker.out");
        String context = scratch.resolve("worker").toString();
        try (NewQuorum quorum = new NewQuorum(scratch)) {
            quorum.up();
            quorum.ok("mesh", "shards", "create", "orders", "--count", "4");
            quorum.ok(
                    "mesh",
                    "access",
                    "grant",
                    "w",
                    "--as",
                    "worker",
                    "--namespace",
                    "orders",
                    "--context-out",
                    context);

            Process worker = new ProcessBuilder(Jvm.command(
                            Jvm.SHORT_LIVED_FLAGS,
                            classes + File.pathSeparator + Jvm.CLASS_PATH,
                            "Worker",
                            List.of(context)))
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            try {
                Await.every(100)
                        .untilAsserted(() -> assertThat(Files.readString(output))
                                .contains(
                                        "acquired shard-0",
                                        "acquired shard-1",
                                        "acquired shard-2",
                                        "acquired shard-3"));
            } finally {
                worker.destroyForcibly().waitFor();
            }
        }
    }

    private Path compile(Path samples) throws IOException {
        Path classes = Files.createDirectory(scratch.resolve("classes"));
        List<String> args = new ArrayList<>(List.of("-proc:none", "-cp", Jvm.CLASS_PATH, "-d", classes.toString()));
        try (Stream<Path> files = Files.walk(samples)) {
            files.map(Path::toString).filter(file -> file.endsWith(".java")).forEach(args::add);
        }
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int exitCode = ToolProvider.getSystemJavaCompiler().run(null, errors, errors, args.toArray(String[]::new));
        assertThat(exitCode).as(errors.toString(StandardCharsets.UTF_8)).isZero();
        return classes;
    }
}
