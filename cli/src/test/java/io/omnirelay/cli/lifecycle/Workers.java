package io.omnirelay.cli.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.jepsen.clock.FakeClock;
import io.meshkit.process.BackgroundProcess;
import io.meshkit.process.Jvm;
import io.omnirelay.cli.Cli;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Runs sequences in several JVMs at once. TLS reads the system clock, so time can only pass for a whole process, and
 * each {@link Worker} runs one sequence at a time.
 */
final class Workers {
    static final String SEQUENCES = "sequences";

    private static final Duration LIMIT = Duration.ofMinutes(15);
    private static final Duration LIMIT_PER_SEQUENCE = Duration.ofSeconds(15);

    private Workers() {}

    static Path clock(Path directory, int worker) {
        return directory.resolve("clock-" + worker);
    }

    static Path result(Path directory, int sequence) {
        return directory.resolve(sequence + ".result");
    }

    static void run(List<Sequence> sequences, int count, Path directory) throws Exception {
        Files.write(
                directory.resolve(SEQUENCES),
                sequences.stream().map(Sequence::toString).toList());
        long began = System.nanoTime();
        long limit =
                LIMIT.plus(LIMIT_PER_SEQUENCE.multipliedBy(sequences.size())).toNanos();
        int port = Hosts.Network.of(0).port();
        List<BackgroundProcess> workers = new ArrayList<>();
        try {
            for (int number = 1; number <= Math.min(count, sequences.size()); number++) {
                workers.add(start(directory, number, port));
            }
            for (BackgroundProcess worker : workers) {
                Duration left = Duration.ofNanos(began + limit - System.nanoTime());
                assertThat(worker.awaitExit(left) && worker.exitCode() == 0)
                        .as("a worker in %s ends well: %s", directory, worker.lastLines(40))
                        .isTrue();
            }
        } finally {
            for (BackgroundProcess worker : workers) {
                var unused = worker.kill();
            }
        }
        List<String> failures = new ArrayList<>();
        for (int i = 0; i < sequences.size(); i++) {
            failures.add(Files.readString(result(directory, i)));
        }
        failures.removeIf(String::isEmpty);
        System.out.println((sequences.size() - failures.size()) + " of " + sequences.size() + " sequences passed in "
                + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began) + " s");
        assertThat(failures)
                .withFailMessage(() -> "The files are in " + directory + ".\n\n" + String.join("\n\n", failures))
                .isEmpty();
    }

    private static BackgroundProcess start(Path directory, int number, int port) throws IOException {
        List<String> flags = new ArrayList<>(List.of(Cli.NODE_OPTIONS.split(" ")));
        flags.addAll(List.of("-Xmx1g", "-Dkeystore.pkcs12.keyPbeIterationCount=1"));
        String home = System.getProperty("omnirelay.home");
        if (home != null) {
            flags.add("-Domnirelay.home=" + home);
            flags.add("-D" + Operator.CLASS_ARCHIVE + "=" + directory.resolve("classes-" + number + ".jsa"));
        }
        Map<String, String> environment =
                new TreeMap<>(FakeClock.create(clock(directory, number)).environment(library()));
        // The file is then read once in each second instead of every other, which halves the wait for a step of time.
        environment.put("FAKETIME_CACHE_DURATION", "0");
        return BackgroundProcess.start(new BackgroundProcess.Spec(
                Jvm.command(
                        flags,
                        Jvm.CLASS_PATH,
                        Worker.class.getName(),
                        List.of(directory.toString(), "" + number, "" + port)),
                directory,
                directory.resolve("worker-" + number + ".log"),
                environment));
    }

    private static Path library() throws IOException {
        return Trees.list(Path.of("/usr/lib")).stream()
                .map(each -> each.resolve("faketime/libfaketime.so.1"))
                .filter(Files::exists)
                .findFirst()
                .orElseThrow(() -> new AssertionError("install libfaketime"));
    }
}
