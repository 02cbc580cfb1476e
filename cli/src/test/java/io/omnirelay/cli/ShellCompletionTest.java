package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.testing.Slow;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Completion without a registry. {@link RecordNamesTest} covers the names of records. */
@Slow
class ShellCompletionTest {
    @TempDir
    static Path home;

    @BeforeAll
    static void createFiles() throws Exception {
        for (String file : List.of("price list.yaml", "team/client.yaml", "team.yaml", "bin/omnirelay")) {
            Files.createDirectories(home.resolve(file).getParent());
            Files.createFile(home.resolve(file));
        }
        Files.createDirectories(home.resolve("my state/contexts"));
        Files.writeString(home.resolve("my state/contexts/prod"), "client.yaml");
        Files.writeString(home.resolve("completion.bash"), new Cli(home).ok("completion", "bash"));
        Path program = Files.writeString(home.resolve("bin/omnirelay"), """
                #!/bin/sh
                exec "$JDK/bin/java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC io.omnirelay.cli.Main "$@"
                """);
        assertThat(program.toFile().setExecutable(true)).isTrue();
    }

    /** Each row has the arguments up to the cursor, and the lines of the answer. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            quo                                   | none rum
            jep                                   | none sen
            --cont                                | none ext
            --ver                                 | none bose sion
            --context p                           | files rod
            --context=p                           | files rod
            --context config mesh pee             | none rs
            mesh --context config peers cor       | none don
            mesh nothing pee                      | none
            mesh __                               | none
            mesh diff --only shards --pru         | none ne
            mesh diff --only=quo                  | none tas
            mesh diff --only shards,quo           | none tas
            mesh diff --only shards,sha           | none
            mesh peers list -o j                  | none son sonpath=
            mesh peers list --consistency at      | none -least:
            mesh peers list --transport http      | none 2 3
            mesh peers list --state cor           | none doned
            mesh peers list --limit x --ro        | none le
            mesh clusters update a --ready=f      | none alse
            mesh peers cordon a --reason x        | none
            mesh export -o x                      | files
            mesh import x                         | files
            mesh lock a --time                    | none out
            mesh lock a x                         | files
            mesh lock a -- make --time            | files
            quorum up --data x                    | directories
            server ru                             | none n
            server run --config x                 | files
            completion z                          | none sh
            """)
    void program_answersFromTheCommandModel(String arguments, String expected) {
        String request = ("omnirelay " + arguments + ShellCompletion.CURSOR + " ").replace(' ', '\0');
        Cli cli = new Cli(home.resolve("my state")).reading(request.getBytes(StandardCharsets.UTF_8));

        assertThat(cli.run("mesh", "__complete")).isEqualTo(new Cli.Result(0, expected.replace(' ', '\n') + "\n", ""));
    }

    /** Each row has what is typed before TAB, and what TAB adds. */
    @EnabledOnOs(OS.LINUX)
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            omnirelay mesh diff -f pri                          | `ce\\ list.yaml `
            ./bin/omnirelay mesh export --file='price l         | `ist.yaml' `
            ~/bin/omnirelay mesh diff --only=shards,quo         | `tas `
            A=b $HOME/bin/omnirelay quorum up --data te         | am/
            o --context "pr                                     | `od" `
            o peers list -o jsonp                               | ath=
            wrapper mesh peers cor                              | `don `
            omnirelay mesh peers cordon a --reason pri          | ``
            omnirelay mesh export > pri                         | `ce\\ list.yaml `
            omnirelay mesh diff -f "$(touch evaluated)" --pru   | `ne `
            """)
    void bash_completesTheLine(String typed, String added) throws Exception {
        // Ctrl-T prints the line instead of running it.
        Path keys = Files.writeString(home.resolve("keys"), """
                alias o='OMNIRELAY_STATE_DIR=~/my\\ state omnirelay mesh'
                source completion.bash
                wrapper() { omnirelay --context prod "$@"; }
                complete -F _complete_omnirelay wrapper
                bind -x '"\\C-t": echo "$READLINE_LINE"; READLINE_LINE='
                """ + typed + "\t\u0014exit\n");
        // In a session of its own, bash cannot take over the terminal of the build.
        ProcessBuilder bash = new ProcessBuilder("setsid", "-w", "bash", "--norc", "-i")
                .directory(home.toFile())
                .redirectInput(keys.toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        bash.environment().clear();
        bash.environment()
                .putAll(Map.of(
                        "HOME",
                        home.toString(),
                        "PATH",
                        home.resolve("bin") + ":" + System.getenv("PATH"),
                        "JDK",
                        System.getProperty("java.home"),
                        "CLASSPATH",
                        System.getProperty("java.class.path"),
                        "INPUTRC",
                        "/dev/null",
                        "TERM",
                        "dumb"));

        assertThat(bash.start().getInputStream()).hasContent(typed + added);
        assertThat(home.resolve("evaluated")).doesNotExist();
    }
}
