package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.meshkit.testing.Samples;
import io.meshkit.testing.Slow;
import io.omnirelay.cli.SourceHints.Hint;
import io.omnirelay.cli.output.Streams;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Each command that a message of any module suggests exists, and has the arguments that it needs. */
@Slow
class HintsTest extends GrantedCredentials {
    /** Their strings are the names of commands, not messages. */
    private static final Set<String> WITHOUT_MESSAGES = Set.of("UnixCommands.java", "ManPages.java");

    private static final Pattern VALUE = Pattern.compile(".*[A-Z0-9/].*|-");

    private static final Pattern MISSING =
            Pattern.compile("INVALID_REQUEST: (\\S+ (\\S+ )?(is missing|needs|requires)|Missing)");

    private final CommandSpec program =
            Main.wholeCommandLine(Streams.ofProcess()).getCommandSpec();
    private final Map<List<String>, Optional<String>> dryRuns = new HashMap<>();

    @Test
    void everySuggestedCommand_isComplete() throws Exception {
        TreeSet<String> wrong = new TreeSet<>();
        for (Path source : WordingTest.mainSources()) {
            String file = source.getFileName().toString();
            if (file.endsWith(".java") && !WITHOUT_MESSAGES.contains(file)) {
                for (Hint hint : SourceHints.in(Files.readString(source))) {
                    problem(hint)
                            .ifPresent(why -> wrong.add(file + ": " + String.join(" ", hint.words()) + ": " + why));
                }
            }
        }

        assertThat(dryRuns).hasSizeGreaterThan(20);
        assertThat(wrong).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "fail(\"To end it, run: omnirelay mesh access\" + \" revoke \" + name);",
                "fail(\"Run omnirelay mesh peers cordon for each.\");",
                "fail(\"It was written by omnirelay mesh export --everything.\");",
                "fail(\"Use 'omnirelay mesh shards create \" + quote(a, b) + \"' first.\");",
                "fail(\"To fail over: omnirelay mesh clusters promote REGION\");"
            })
    void wrongHint_isFound(String source) {
        assertThat(SourceHints.in(source))
                .singleElement()
                .matches(hint -> problem(hint).isPresent());
    }

    /** Covers the hints that are computed for a mistyped command. */
    @Test
    @Tag(Samples.TAG)
    void everyCommand_typedWithoutItsFirstWord_getsCompleteSuggestions() throws Exception {
        for (EveryCommand.Sample sample : Samples.of(EveryCommand.in(Files.createDirectory(state.resolve("files"))))) {
            List<String> typed =
                    sample.arguments().subList(1, sample.arguments().size());
            if (!sample.path().contains(" ")
                    || sample.spec().usageMessage().hidden()
                    || typed.stream().anyMatch(program.subcommands()::containsKey)) {
                continue;
            }
            String error = admin.run(typed.toArray(String[]::new)).err();

            assertThat(error).contains("Did you mean omnirelay ");
            for (String command : error.replaceAll("(?s).*Did you mean omnirelay |\\? See .*", "")
                    .split(", or omnirelay ")) {
                String[] words = command.replaceAll("['\\[\\]]", "").split(" ");
                assertThatCode(() -> program.commandLine().parseArgs(words))
                        .as(error)
                        .doesNotThrowAnyException();
            }
        }
    }

    private Optional<String> problem(Hint hint) {
        return problemOfSyntax(hint).or(() -> hint.isSuggestion() ? problemOfDryRun(hint) : Optional.empty());
    }

    /** @param arguments those that belong to the command, without the rest of the sentence */
    private record Invocation(CommandSpec command, List<String> arguments, List<ArgSpec> missing) {
        /** Whether it only requests help, or has a computed end that may add any argument. */
        boolean isOpenEnded() {
            return arguments.stream()
                    .anyMatch(word -> word.equals("--help") || word.matches(".+" + SourceHints.COMPUTED));
        }
    }

    private Invocation read(Hint hint) {
        List<String> words = new ArrayList<>(hint.words());
        CommandSpec command = program;
        while (!words.isEmpty() && command.subcommands().containsKey(words.getFirst())) {
            command = command.subcommands().get(words.removeFirst()).getCommandSpec();
        }
        List<ArgSpec> missing = new ArrayList<>(command.args());
        missing.removeIf(argument -> !argument.required());
        List<ArgSpec> positions = new ArrayList<>(command.positionalParameters());
        int end = 0;
        while (end < words.size()) {
            String word = words.get(end);
            OptionSpec option = command.optionsMap().get(word);
            if (option != null) {
                missing.remove(option);
                end += option.arity().min();
            } else if (VALUE.matcher(word).matches()
                    || end + 1 == words.size()
                    || words.get(end + 1).startsWith("-")) {
                if (!positions.isEmpty() && !word.matches("-.+")) {
                    missing.remove(positions.removeFirst());
                }
            } else if (!word.startsWith("-")) {
                break;
            }
            end++;
        }
        return new Invocation(command, words.subList(0, Math.min(end, words.size())), missing);
    }

    private Optional<String> problemOfSyntax(Hint hint) {
        Invocation invocation = read(hint);
        CommandSpec command = invocation.command();
        boolean hasOwnParser = Program.ALL.stream()
                .anyMatch(other -> other.name().equals(hint.words().getFirst()));
        if (hasOwnParser || invocation.isOpenEnded() || (command == program && !hint.isSuggestion())) {
            return Optional.empty();
        }
        if (!command.subcommands().isEmpty() && !(command.userObject() instanceof Callable)) {
            return invocation.arguments().indexOf(SourceHints.COMPUTED) == 0
                    ? Optional.empty()
                    : Optional.of("no such command");
        }
        return invocation.arguments().stream()
                .filter(word -> word.matches("--?[a-z-]+")
                        && !word.equals("--")
                        && !command.optionsMap().containsKey(word))
                .findFirst()
                .map(word -> "unknown option " + word)
                .or(() -> invocation.missing().isEmpty() || !hint.isSuggestion()
                        ? Optional.empty()
                        : Optional.of("needs "
                                + invocation.missing().stream()
                                        .map(EmptyValues::name)
                                        .toList()));
    }

    /** Finds the arguments that only the command itself or the registry requires. */
    private Optional<String> problemOfDryRun(Hint hint) {
        Invocation invocation = read(hint);
        if (invocation.isOpenEnded()
                || !hint.words().getFirst().equals("mesh")
                || invocation.command().findOption("--dry-run") == null) {
            return Optional.empty();
        }
        List<String> words = Stream.of(
                        Stream.of(invocation.command().qualifiedName().split(" "))
                                .skip(1),
                        invocation.arguments().stream()
                                .filter(word -> !word.equals("--dry-run"))
                                .map(this::example),
                        Stream.of("--dry-run"))
                .flatMap(part -> part)
                .toList();
        return dryRuns.computeIfAbsent(
                words,
                _ -> admin.run(words.toArray(String[]::new))
                        .err()
                        .lines()
                        .filter(line -> MISSING.matcher(line).find())
                        .findFirst());
    }

    private String example(String word) {
        return switch (word) {
            case "DIR", "FILE" -> state.resolve("none").toString();
            case "KIND" -> "reader";
            default -> word.matches("[A-Z]+") ? "1" : word;
        };
    }
}
