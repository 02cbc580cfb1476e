package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.meshkit.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The launcher script in a source checkout, with shell scripts in the place of Maven and Java. */
@Timeout(120)
@Slow
class CheckoutLauncherTest {
    private static final String DISTRIBUTION = """
            mkdir -p cli/target/dist/lib cli/target/dist/bin
            cp omnirelay cli/target/dist/bin
            touch cli/target/dist/lib/meshkit-server.jar cli/target/dist/lib/omnirelay-cli.jar cli/target/dist/.built
            echo "$*" >>builds
            case $* in *jepsen/tools*) mkdir -p cli/target/dist/tools && touch cli/target/dist/tools/.built ;; esac
            """;

    private Path checkout;

    private record Outcome(int exitCode, String output) {}

    @BeforeEach
    void checkOut(@TempDir Path directory) throws IOException {
        checkout = directory.toRealPath().resolve("my checkout");
        for (String file : List.of("omnirelay", ".mvn/build-if-stale.sh")) {
            write(file, Files.readString(Path.of("..", file)));
        }
        write("pom.xml", "");
        write("jdk/release", "JAVA_VERSION=\"25\"\n");
        write("jdk/lib/modules", "");
        script("jdk/bin/javac", "");
        script("jdk/bin/java", "echo \"$@\"");
        script("mvn", DISTRIBUTION);
    }

    @Test
    void build_showsTheFirstModuleThatIsNotFinished() throws Exception {
        // It ends only when the launcher has shown the step.
        script("mvn", """
                echo '[INFO] Building MeshKit Registry 1                [1/12]'
                echo '[INFO] --- enforcer:3:enforce (enforce) @ meshkit-registry ---'
                echo '[INFO] --- maven-compiler-plugin:3:compile (default-compile) @ meshkit-api ---'
                echo '[INFO] --- compiler:3:compile (default-compile) @ meshkit-storage ---'
                echo '[INFO] --- jar:3:jar (default-jar) @ meshkit-storage ---'
                until grep -q 'meshkit-api' output; do sleep 0.05; done
                """ + DISTRIBUTION);

        Outcome outcome = launch("--version");

        assertThat(outcome.exitCode()).isZero();
        assertThat(outcome.output()).containsSubsequence("[2/12] meshkit-api: compiling", "built in", "--version");
    }

    @Test
    void build_thatFails_showsItsErrorsAndRunsNothing() throws Exception {
        script("mvn", "echo '[ERROR] Main.java:[3,1] cannot find symbol'; seq 100; exit 1");

        Outcome outcome = launch("--version");

        assertThat(outcome.exitCode()).isEqualTo(11);
        assertThat(outcome.output())
                .contains("cannot find symbol", "omnirelay-build.log")
                .doesNotContain("--version");
    }

    @ParameterizedTest
    @ValueSource(strings = {"cli/src/main/A.java", "server/probes/src/main/A.java", "server/probes/pom.xml"})
    void changedSource_isBuiltAgain(String source) throws Exception {
        Path file = write(source, "");
        launch("--version");
        assertThat(launch("--version").output()).doesNotContain("building");

        Files.setLastModifiedTime(file, FileTime.from(Instant.now().plusSeconds(60)));

        assertThat(launch("--version").output()).contains("building");
    }

    @Test
    void testTools_areBuiltOnFirstUse() throws Exception {
        launch("--context", "chaos", "mesh", "config", "get", "bench");
        launch("--context", "mine", "chaos", "run");
        launch("jepsen");

        assertThat(Files.readAllLines(checkout.resolve("builds")))
                .satisfiesExactly(
                        product -> assertThat(product).contains("-pl cli -am"),
                        tools -> assertThat(tools).contains("-pl jepsen/tools -Ddist.skip -am"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"jepsen/process/pom.xml", "bench/src/main/A.java", "jepsen/tools/src/main/A.java"})
    void changedSourceOfATool_isBuiltOnlyForATool(String source) throws Exception {
        Path file = write(source, "");
        launch("bench");

        Files.setLastModifiedTime(file, FileTime.from(Instant.now().plusSeconds(60)));

        assertThat(launch("--version").output()).doesNotContain("building");
        assertThat(launch("jepsen").output()).contains("building");
    }

    @Test
    void quorumUp_endsWhileTheCachesAreStillBeingMade() throws Exception {
        Path pipe = createPipe();
        // The training blocks until this test reads the pipe.
        script("jdk/bin/java", "case $* in *'quorum train'*) echo trained >pipe ;; *) echo ready ;; esac");

        Outcome outcome = launch("quorum", "up");

        assertThat(outcome.exitCode()).isZero();
        assertThat(outcome.output()).containsSubsequence("ready", "in the background");
        assertThat(Files.readAllLines(pipe)).containsExactly("trained");
    }

    @Test
    void backgroundTraining_hasTheLowestShareOfTheCpu_andLeavesTheCallersShare() throws Exception {
        Path autogroup = Path.of("/proc/self/autogroup");
        assumeTrue(Files.isWritable(autogroup), "needs a Linux kernel that schedules by session");
        String ownGroup = Files.readString(autogroup);
        Path pipe = createPipe();
        script("jdk/bin/java", "case $* in *'quorum train'*) cat " + autogroup + " >pipe ;; esac");

        launch("quorum", "up");

        assertThat(Files.readAllLines(pipe)).singleElement().asString().endsWith(" nice 19");
        assertThat(autogroup).hasContent(ownGroup);
    }

    @Test
    void quorumUp_thatFails_keepsItsExitCodeAndMakesNoCaches() throws Exception {
        script("jdk/bin/java", "exit 6");

        assertThat(launch("quorum", "up").exitCode()).isEqualTo(6);
        assertThat(checkout.resolve("cli/target/dist/aot")).doesNotExist();
    }

    private Path createPipe() throws Exception {
        Path pipe = checkout.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        return pipe;
    }

    private Outcome launch(String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of("/bin/sh", "./omnirelay"));
        command.addAll(List.of(arguments));
        Path output = checkout.resolve("output");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(checkout.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().keySet().retainAll(List.of("PATH"));
        builder.environment().put("OMNIRELAY_JAVA_HOME", checkout.resolve("jdk").toString());
        builder.environment().put("OMNIRELAY_MAVEN", checkout.resolve("mvn").toString());
        return new Outcome(builder.start().waitFor(), Files.readString(output));
    }

    private void script(String name, String body) throws IOException {
        write(name, "#!/bin/sh\n" + body + "\n");
    }

    private Path write(String name, String text) throws IOException {
        Path file = checkout.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }
}
