package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnirelay.cli.output.Streams;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.ParseResult;

/** The examples in the help work as they are written. */
class ExamplesTest extends GrantedCredentials {
    /** The beginnings of the examples that are only parsed, each with the reason. */
    private static final Map<String, String> ONLY_PARSED = Map.of(
            "quorum up", "It starts processes.",
            "quorum down", "It stops processes, and the node of this test has none.",
            "quorum logs", "The node of this test writes no log file.",
            "doctor", "Its exit code depends on the machine.",
            "login", "It needs a provider and a browser.",
            "console", "It opens a browser or a fixed port, and runs until Ctrl-C.",
            "mesh config sync shop --exec", "It calls systemd, and runs until Ctrl-C.",
            "mesh config copy", "It needs the revision that a diff has shown, and a second registry.",
            "mesh config restore", "It needs a backup that has the document, and these examples come before the first.",
            "mesh backup restore backups/ --time", "It needs a backup that is two hours old.");

    private static final Pattern PATH = Pattern.compile("\\./.*|[\\w-]+(\\.(yml|yaml|backup)|/)");

    private final CommandLine program = Main.wholeCommandLine(Streams.ofProcess());

    /** Returns the command lines, with their continuations joined. */
    private static List<String> commandLines(List<String> lines) {
        return String.join("\n", lines)
                .replaceAll("\\\\\n +", "")
                .lines()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.substring("omnirelay ".length()))
                .toList();
    }

    private ParseResult parse(List<String> words) {
        return program.parseArgs(Arguments.normalized(words).toArray(String[]::new))
                .asCommandLineList()
                .getLast()
                .getParseResult();
    }

    @Test
    void fiftyCommands_haveTwoOrThreeExamples_thatParse_andAppearInTheirHelp() {
        assertThat(Examples.ALL).hasSizeGreaterThanOrEqualTo(50).allSatisfy((path, lines) -> {
            assertThat(commandLines(lines))
                    .hasSizeBetween(2, 3)
                    .hasSameSizeAs(
                            lines.stream().filter(line -> line.startsWith("# ")).toList())
                    .allSatisfy(line -> assertThat(parse(TypedWords.split(line, '\\'))
                                    .commandSpec()
                                    .qualifiedName())
                            .isEqualTo("omnirelay " + path));
            assertThat(lines).allMatch(line -> line.length() <= 98, "fits the width of the help");
            assertThat(admin.ok((path + " --help").split(" "))).containsSubsequence(lines);
        });
    }

    @Test
    void examples_succeed_inTheOrderInWhichTheyAreWritten() throws IOException {
        prepare();
        List<String> all = Examples.ALL.values().stream()
                .flatMap(lines -> commandLines(lines).stream())
                .toList();
        List<String> failures = new ArrayList<>();
        for (String line : all) {
            if (ONLY_PARSED.keySet().stream().noneMatch(line::startsWith)) {
                Cli.Result result = run(line);
                boolean foundDifferences = result.exitCode() == 1
                        && line.contains(" diff ")
                        && !result.out().isEmpty();
                if (result.exitCode() != 0 && !foundDifferences) {
                    failures.add(line + ": " + result.err());
                }
            }
        }

        assertThat(failures).isEmpty();
        assertThat(ONLY_PARSED.keySet()).allMatch(start -> all.stream().anyMatch(line -> line.startsWith(start)));
    }

    /** Creates the files and records that the examples take for granted. */
    private void prepare() throws IOException {
        Files.writeString(state.resolve("application.yml"), "server:\n  port: 8080\n");
        Files.writeString(state.resolve("application-new.yml"), "server:\n  port: 8081\n");
        for (String name : List.of("server", "report.sh")) {
            Path script = Files.writeString(state.resolve(name), "#!/bin/sh\n");
            Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
        }
        grant("prod-access", "--as reader");
        grant("new-access", "--as reader");
        admin.ok("mesh", "peers", "create", "db-1");
        admin.ok("mesh", "peers", "create", "db-2");
        admin.ok("mesh", "leaders", "campaign", "scheduler", "--candidate", "db-1", "--ttl", "1h");
    }

    private Cli.Result run(String line) {
        List<String> words = TypedWords.split(line, '\\').stream()
                .map(word -> PATH.matcher(word).matches() ? state + "/" + word : word)
                .toList();
        String[] arguments = words.toArray(String[]::new);
        ParseResult parsed = parse(words);
        Cli cli = as("quorum").with("EDITOR", "true");
        if (line.startsWith("mesh events")) {
            // It would print nothing until the next change.
            return cli.run((line + " --until-synced").split(" "));
        }
        if (parsed.commandSpec().name().equals("watch")) {
            return cli.runInto(new ClosedPipe(), arguments);
        }
        if (List.of("delete", "purge").contains(parsed.commandSpec().name()) && !parsed.hasMatchedOption("--yes")) {
            cli.typing(parsed.matchedPositionals().stream()
                    .map(argument -> argument.originalStringValues().getFirst())
                    .collect(Collectors.joining("/", "", "\n")));
        }
        return cli.run(arguments);
    }

    /** Ends a watch at its first output, as a pipe into {@code head} does. */
    static final class ClosedPipe extends OutputStream {
        @Override
        public void write(int value) throws IOException {
            throw new IOException("Broken pipe");
        }
    }
}
