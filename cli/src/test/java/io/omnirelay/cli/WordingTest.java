package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Keeps wording that readers have found unclear out of the messages, help texts and descriptions of all modules. */
class WordingTest {
    private static final Path ROOT = Path.of("..");

    /** These texts are part of the replicated state, so they cannot be reworded. */
    static final Path STORED_TEXTS =
            ROOT.resolve("raft-state-machine/domain/src/test/resources/io/meshkit/domain/stored-texts.txt");

    private record Rule(Pattern unclear, String alternatives) {
        Rule(String unclear, String alternatives) {
            this(Pattern.compile(unclear, Pattern.CASE_INSENSITIVE), alternatives);
        }
    }

    private static final List<Rule> RULES = List.of(
            new Rule("\\b(make|makes|made)\\b(?! sure|-renewable)", "create, apply"),
            new Rule("\\bask(s|ed|ing)?\\b", "request, retry on"),
            new Rule("[≥≤–…]", "at least, at most, to"),
            new Rule("\\b(leads|not lead|who lead)\\b", "is the leader"),
            new Rule("(^|[.;:,] |\\bor )name (a|an|the|it|one|with|each|another|at|only)\\b", "specify"),
            new Rule("\\b(leave|leaves|left) (\\S+ ){0,3}out\\b", "omit"),
            new Rule("\\b(is named|are named|names no)\\b", "appears, is missing"),
            new Rule("\\b(nobody|somebody|anybody|everybody)\\b", "no node, another user"),
            new Rule("\\balready([.,;:)]|$)", "already exists"));

    /** Also matches comments and characters, because a quotation mark in them does not begin a string. */
    static final Pattern TOKEN =
            Pattern.compile("(?s)/\\*.*?\\*/|//[^\\n]*|'\\\\?.'|\"\"\".*?\"\"\"|\"(?:[^\"\\\\\\n]++|\\\\.)*+\"");

    @Test
    void strings_avoidUnclearWording() throws IOException {
        List<String> stored = Files.readAllLines(STORED_TEXTS).stream()
                .flatMap(text -> Stream.of(text.split("\\{}", -1)))
                .toList();
        List<Path> sources = mainSources();
        List<String> findings = new ArrayList<>();
        for (Path source : sources) {
            phrases(Files.readString(source))
                    .filter(phrase -> !stored.contains(phrase))
                    .flatMap(WordingTest::findings)
                    .forEach(finding -> findings.add(source.getFileName() + ": " + finding));
        }

        assertThat(sources).anyMatch(source -> source.endsWith("RegistryStateMachine.java"));
        assertThat(findings).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "fail(\"authenticate as somebody\"); // \"ask the leader\"",
                "fail('\"', \"leave it\"\n + \" out\");",
                "fail(\"\"\"\n The peer \"a\" exists already.\"\"\");"
            })
    void unclearWording_isFound(String source) {
        assertThat(phrases(source).flatMap(WordingTest::findings)).hasSize(1);
    }

    private static Stream<String> findings(String phrase) {
        return RULES.stream()
                .filter(rule -> rule.unclear().matcher(phrase).find())
                .map(rule -> "\"%s\" (prefer: %s)".formatted(phrase, rule.alternatives()));
    }

    /** Returns the string literals that contain a space, after joining those that are concatenated. */
    private static Stream<String> phrases(String source) {
        return TOKEN.matcher(source.replaceAll("\"\\s*\\+\\s*\"", ""))
                .results()
                .map(MatchResult::group)
                .filter(token -> token.startsWith("\"") && token.contains(" "))
                .map(token -> token.replaceAll("^\"+|\"+$", ""));
    }

    static List<Path> mainSources() throws IOException {
        List<Path> folders = Pattern.compile("<module>(.+)</module>")
                .matcher(Files.readString(ROOT.resolve("pom.xml")))
                .results()
                .map(module -> ROOT.resolve(module.group(1)).resolve("src/main/java"))
                .filter(Files::isDirectory)
                .toList();
        List<Path> sources = new ArrayList<>();
        for (Path folder : folders) {
            try (Stream<Path> files = Files.walk(folder)) {
                files.filter(Files::isRegularFile).forEach(sources::add);
            }
        }
        return sources;
    }
}
