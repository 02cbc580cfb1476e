package io.omnirelay.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.meshkit.server.EmbeddedNode;
import io.meshkit.testing.Await;
import io.omnirelay.cli.Cli;
import io.omnirelay.cli.TestPorts;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands that start a user's command, run through the real launcher script against a real node. */
@EnabledOnOs(OS.LINUX)
@Timeout(180)
class WrapperIT {
    /** Writes its state to the file "seen". It omits the variables that our commands are documented to add. */
    private static final String REPORT = """
            #!/bin/sh
            (
                (exec grep -E '^(Umask|SigBlk|SigIgn)' /proc/self/status)
                printf 'argument: %s\\n' "$@"
                tr '\\0' '\\n' </proc/$$/environ |
                    grep -avE '^(OMNIRELAY_(FENCING_|PEER|CHECK_RUN)|CONFIG_(FILE|NAME|REVISION))' | sort
                locale charmap
                ls /proc/$$/fd
                readlink /proc/$$/fd/7 /proc/$$/fd/40 /proc/$$/cwd
                cat /proc/$$/limits
            ) >seen.$$ 2>&1
            mv seen.$$ seen
            """;

    /**
     * Runs its arguments in a state that differs from the defaults wherever the shell or the JVM would change it. The
     * stack limit leaves room for this environment, but not for a second copy.
     */
    private static final String CALLER = """
            umask 027
            ulimit -S -n 700 -s 1024
            exec 7<report 40</dev/zero
            exec env --default-signal --ignore-signal=PIPE,HUP,USR1 --block-signal=ALRM LC_ALL=C \\
                spring.profiles.active=prod feature-flag=on SERVER_FLAGS=--quiet key=blue self=$'\\xfc' EMPTY= \\
                LINES_OF_TEXT=$'a\\n\\nb\\n' LONG="$(printf '%0120000d' 1)" EDITOR='./report -v #' "$@"
            """;

    /** Each of these processes appends its id to the file "pids", and ignores SIGTERM or cannot react to it. */
    private static final String ESCAPE = """
            #!/bin/sh
            stay='trap "" TERM; echo $$ >>pids; exec sleep 600'
            timeout 600 sh -c "$stay" &
            (setsid sh -c "$stay" &)
            (setsid env -i /bin/sh -c "$stay" &)
            setsid sh -c 'echo $$ >>pids; kill -STOP $$' &
            setsid sh -c 'trap "setsid sleep 600 & echo \\$! >>late; exit" TERM; echo $$ >>pids; sleep 600 & wait' &
            until [ "$(cat pids 2>/dev/null | wc -l)" -ge 5 ]; do sleep 0.02; done
            touch escaped
            """;

    private static EmbeddedNode node;
    private static Map<String, String> environment;

    private final List<Process> started = new ArrayList<>();

    @TempDir
    Path directory;

    @BeforeAll
    static void install(@TempDir Path home) throws Exception {
        Path quorum = home.resolve("quorum");
        Cli admin = new Cli(home).with("OMNIRELAY_CONTEXT", quorum.toString());
        admin.ok("quorum", "init", "--data", "" + quorum, "--host", "127.0.0.1", "--base-port", "" + TestPorts.base(1));
        node = new EmbeddedNode(quorum.resolve("node-1/server.yaml"));
        Await.until(node::isReady);
        // It is refused until the new quorum has raised its feature level.
        Await.until(() -> admin.run("mesh", "lock", "ready", "--wait=0", "true").exitCode() == 0);
        admin.ok("mesh", "config", "put", "app", "-f", "" + Files.writeString(home.resolve("app.yaml"), "a: 1\n"));
        admin.ok("mesh", "peers", "create", "old-1", "--role", "old", "--label", "age=old");

        Path launcher = Files.createDirectory(home.resolve("bin")).resolve("omnirelay");
        script(launcher, Files.readString(Path.of("..", "omnirelay")));
        writeClassPath(Files.createDirectory(home.resolve("lib")).resolve("class-path.jar"));
        environment = Map.of(
                "PATH", home.resolve("bin") + ":/usr/bin:/bin",
                "OMNIRELAY_JAVA_HOME", System.getProperty("java.home"),
                "OMNIRELAY_STATE_DIR", home.resolve("state").toString(),
                "OMNIRELAY_CONTEXT", quorum.toString());
    }

    private static void writeClassPath(Path jar) throws IOException {
        String urls = Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(entry -> Path.of(entry).toUri().toString())
                .collect(Collectors.joining(" "));
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH, urls);
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
    }

    @AfterAll
    static void stopNode() {
        node.close();
    }

    @BeforeEach
    void writeScripts() throws IOException {
        script(file("report"), REPORT);
        script(file("escape"), ESCAPE);
        Files.writeString(file("caller"), CALLER);
    }

    @AfterEach
    void killLeftovers() throws IOException {
        started.forEach(Process::destroyForcibly);
        for (String name : List.of("pids", "late", "daemon")) {
            running(name).forEach(ProcessHandle::destroyForcibly);
        }
    }

    /** $ARGUMENTS and $LINE are the reporting program as a list of words and as a line for the shell. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            $JAVA_OPTIONS "${ARGUMENTS[@]}" | $JAVA_OPTIONS omnirelay mesh lock same "${ARGUMENTS[@]}"
            $JAVA_OPTIONS "${ARGUMENTS[@]}" | $JAVA_OPTIONS omnirelay mesh run --role web --id same "${ARGUMENTS[@]}"
            /bin/sh -c "$LINE"              | omnirelay mesh run --role web --id check --check "command:$LINE" sleep 600
            /bin/sh -c "$LINE"              | omnirelay mesh config sync app --once --out app.yaml --exec="$LINE"
            /bin/sh -c "$LINE"              | omnirelay mesh peers drain -l age=old --yes --exec "$LINE"
            /bin/sh -c './report -v'        | omnirelay mesh config edit app
            """)
    void command_startsInTheSameStateAsWithoutUs(String direct, String wrapped) throws Exception {
        String expected = report(direct);

        assertThat(expected).contains("argument: -v", "self=\u00fc", "/dev/zero", "0027", " 700 ");
        assertThat(report(wrapped)).isEqualTo(expected);
    }

    private String report(String command) throws Exception {
        Files.deleteIfExists(file("seen"));
        Process process = start("""
                ARGUMENTS=(./report -v --help -- @caller '' 'a b' --json $'men\\xfc' $'men\\xfd' gr\u00fcn)
                JAVA_OPTIONS='JAVA_TOOL_OPTIONS=-XX:+UseG1GC JDK_JAVA_OPTIONS=--bogus'
                LINE=$'./report -v men\\xfc'
                . ./caller\s""" + command);
        Await.until(() -> Files.exists(file("seen")) || !process.isAlive());
        assertThat(file("seen")).as(output()).exists();
        return Files.readString(file("seen"), StandardCharsets.ISO_8859_1);
    }

    @Test
    void lock_forwardsSignals_andEndsOnlyAfterAllDescendants() throws Exception {
        // The caller's own job and its daemon become children of the JVM, but are no descendants of the command.
        Process lock = start("""
                sh -c 'echo $$ >>daemon; until [ -e escaped ]; do sleep 0.02; done
                    (setsid sh -c "echo \\$\\$ >>daemon; exec sleep 600" &); exec sleep 600' &
                exec env --default-signal omnirelay mesh lock all --ttl 6s sh -c '
                    for signal in QUIT HUP USR1 ALRM 37; do trap "echo $signal" $signal; done
                    trap "exit 7" TERM
                    ./escape
                    while :; do sleep 0.02; done'
                """);
        awaitEscape();
        Await.until(() -> pids("daemon").size() == 2);
        List<String> signals = List.of("QUIT", "HUP", "USR1", "ALRM", "37", "QUIT");
        for (int sent = 1; sent <= signals.size(); sent++) {
            List<String> expected = signals.subList(0, sent);
            start("kill -" + expected.getLast() + " " + lock.pid());
            Await.until(() -> output().lines().toList().equals(expected));
        }

        lock.destroy();

        // On a stalled machine, the short lease may be lost instead.
        assertThat(lock.waitFor()).isIn(7, 6);
        assertThat(running("pids")).isEmpty();
        assertThat(file("late")).isNotEmptyFile();
        assertThat(running("late")).isEmpty();
        assertThat(running("daemon")).hasSize(2);
    }

    @ParameterizedTest
    @Tag("nightly")
    @ValueSource(strings = {"lock interrupted", "run --role web --id interrupted"})
    void ctrlC_endsTheScriptThatRunsTheWrapper(String wrapper) throws Exception {
        String step = "omnirelay mesh " + wrapper + " sh -c 'touch ready; exec sleep 600'";
        Files.writeString(file("steps"), step + "\ntouch next\n");
        Process terminal = start("exec env --default-signal script -qec 'exec bash steps' /dev/null");
        Await.until(() -> Files.exists(file("ready")));

        type(terminal, "\u0003");

        assertThat(terminal.waitFor()).as(output()).isEqualTo(130);
        assertThat(file("next")).doesNotExist();
    }

    @Test
    @Tag("nightly")
    void lock_withTheProcOfAnotherNamespace_isRefused() throws Exception {
        String unshare = "exec unshare --map-root-user --pid --kill-child ";
        assumeTrue(start(unshare + "true").waitFor() == 0, "this system allows no namespaces");

        assertThat(start(unshare + "omnirelay mesh lock foreign touch ran").waitFor())
                .isEqualTo(2);
        assertThat(output()).contains("--mount-proc");
        assertThat(file("ran")).doesNotExist();
    }

    @Test
    void run_killsTheOrphansOfAChecksRun_andThoseOfTheServiceWhenItIsKilled() throws Exception {
        Process run = start("""
                exec omnirelay mesh run --role web --id killed --stop-timeout 1s --check-interval 100ms \\
                    --check 'command:test -e escaped && (setsid sleep 600 & echo $! >>daemon)' \\
                    sh -c './escape; exec sleep 600'
                """);
        awaitEscape();
        Await.until(() -> pids("daemon").size() >= 3);
        assertThat(running("daemon"))
                .extracting(ProcessHandle::pid)
                .doesNotContain(pids("daemon").getFirst());
        assertThat(running("pids")).hasSize(5);

        run.destroyForcibly();

        Await.until(() -> running("pids").isEmpty());
    }

    @Test
    @Tag("nightly")
    void hook_keepsItsDaemonIfItExits_andLosesItsDescendantsAtTheTimeLimit() throws Exception {
        Process sync = start("""
                exec omnirelay mesh config sync app --once --out app.yaml --exec-timeout 2s \\
                    --check '(setsid sleep 600 & echo $! >daemon)' --exec './escape; sleep 600'
                """);

        assertThat(sync.waitFor()).as(output()).isEqualTo(6);
        assertThat(pids("pids")).isNotEmpty();
        assertThat(running("pids")).isEmpty();
        assertThat(running("daemon")).hasSize(1);
    }

    @Test
    @Tag("nightly")
    void run_inATerminal_letsTheCommandReadIt_andUndoesCtrlZ() throws Exception {
        script(file("ask"), """
                #!/bin/sh
                read -r first </dev/tty
                touch asked
                read -r second
                echo "$first $second" >answers
                exit 5
                """);
        Process terminal = start("""
                exec env --default-signal script -qec \\
                    'omnirelay mesh run --role web --id tty ./ask; echo $? >>answers; head -n 1 >>answers' /dev/null
                """);
        type(terminal, "one\n");
        Await.until(() -> Files.exists(file("asked")));
        type(terminal, "\u001a");
        Await.until(() -> output().contains("^Z"));
        type(terminal, "two\nthree\n");

        assertThat(terminal.waitFor()).as(output()).isZero();
        assertThat(file("answers")).hasContent("one two\n5\nthree");
    }

    private static void type(Process terminal, String keys) throws IOException {
        terminal.getOutputStream().write(keys.getBytes(StandardCharsets.UTF_8));
        terminal.getOutputStream().flush();
    }

    private Process start(String script) throws IOException {
        Path file = Files.writeString(file("script-" + started.size()), script);
        ProcessBuilder builder = new ProcessBuilder("bash", file.toString())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(file("output").toFile()));
        builder.environment().clear();
        builder.environment().putAll(environment);
        started.add(builder.start());
        return started.getLast();
    }

    private void awaitEscape() {
        Await.until(() -> Files.exists(file("escaped")));
    }

    private List<Long> pids(String name) throws IOException {
        return Files.exists(file(name))
                ? Files.readAllLines(file(name)).stream().map(Long::valueOf).toList()
                : List.of();
    }

    /** A zombie has no command. */
    private List<ProcessHandle> running(String name) throws IOException {
        return pids(name).stream()
                .flatMap(pid -> ProcessHandle.of(pid).stream())
                .filter(process -> process.info().command().isPresent())
                .toList();
    }

    private String output() throws IOException {
        return Files.readString(file("output"), StandardCharsets.ISO_8859_1);
    }

    private Path file(String name) {
        return directory.resolve(name);
    }

    private static void script(Path file, String text) throws IOException {
        Files.setPosixFilePermissions(Files.writeString(file, text), PosixFilePermissions.fromString("rwx------"));
    }
}
