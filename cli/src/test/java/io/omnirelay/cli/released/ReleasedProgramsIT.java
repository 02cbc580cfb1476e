package io.omnirelay.cli.released;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Programs that were written with the SDK of a release print the same with today's SDK, both as they were compiled then
 * and when they are compiled again. The releases share one quorum and run in order, so their programs use different names.
 */
@Isolated("The released programs have fixed deadlines of 10 s, which other tests' processes would use up.")
@Timeout(600)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.SAME_THREAD)
class ReleasedProgramsIT {

    private NewQuorum shared;

    @BeforeAll
    void startQuorum(@TempDir Path state) {
        shared = new NewQuorum(state);
        shared.up();
    }

    @AfterAll
    void stopQuorum() {
        shared.close();
    }

    static List<Path> programs() throws IOException {
        return Release.all().stream().map(Release::programs).toList();
    }

    @ParameterizedTest
    @MethodSource("programs")
    void programsOfThen_sayWhatTheySaidThen(Path programs, @TempDir Path scratch) throws Exception {
        OutsideProgram then = new OutsideProgram(programs.resolve("compiled.jar"));
        OutsideProgram anew = OutsideProgram.compile(programs, scratch.resolve("classes"));
        assertSaid(programs, "compiled then", run(then, programs, shared, scratch));
        if (!anew.isSame(then)) {
            // The programs do not expect to find the records that their first run has left.
            try (NewQuorum second = new NewQuorum(Files.createDirectories(scratch.resolve("anew")))) {
                second.up();
                assertSaid(programs, "compiled anew", run(anew, programs, second, scratch));
            }
        }
    }

    /**
     * Runs the lines of {@code run.list} in order. A line names a main class and its arguments after the quorum's
     * directory; programs that are joined by an ampersand run at the same time.
     *
     * @return the output of each program, by its name
     */
    private static Map<String, String> run(OutsideProgram program, Path programs, NewQuorum quorum, Path scratch)
            throws Exception {
        quorum.ok("mesh", "import", programs.resolve("mesh.yaml").toString());
        Map<String, String> said = new LinkedHashMap<>();
        for (String line : Files.readAllLines(programs.resolve("run.list"))) {
            Map<String, Future<String>> running = new LinkedHashMap<>();
            try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
                for (String command : line.split(" & ", -1)) {
                    List<String> words = new ArrayList<>(List.of(command.split(" ", -1)));
                    String name = words.removeFirst();
                    words.addFirst(quorum.directory().toString());
                    String[] args = words.toArray(String[]::new);
                    running.put(name, executor.submit(() -> program.run(scratch, "demo." + name, args)));
                }
            }
            for (Map.Entry<String, Future<String>> each : running.entrySet()) {
                said.put(each.getKey(), each.getValue().get());
            }
        }
        return said;
    }

    private static void assertSaid(Path programs, String how, Map<String, String> said) throws IOException {
        assertThat(said).as("programs that ran").isNotEmpty();
        for (Map.Entry<String, String> program : said.entrySet()) {
            Sentences then = Sentences.read(programs.resolve(program.getKey() + ".txt"));
            assertThat(then.missingIn(program.getValue()))
                    .as("what %s, %s, does not say any more; it says:%n%s", program.getKey(), how, program.getValue())
                    .isEmpty();
        }
    }
}
