package io.omnirelay.cli;

import io.meshkit.api.NameSuggester;
import io.omnirelay.cli.output.ShellWord;
import io.omnirelay.cli.output.Streams;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * Produces the "Did you mean" hint for an unknown command, by scoring every command against the words that the user
 * typed. The words may lack a group such as {@code mesh}, be in another order, be mistyped, or be those of kubectl,
 * Consul, etcdctl or systemctl.
 */
final class CommandGuess {
    private static final int SUGGESTIONS_MAX = 3;
    private static final int WORDS_MAX = 5;

    /** Maps each word of our commands to the words that other tools use for it. */
    private static final Map<String, List<String>> SYNONYMS = Map.ofEntries(
            Map.entry("list", List.of("ls", "ps")),
            Map.entry("get", List.of("show", "describe", "inspect", "info", "read", "cat", "view", "status")),
            Map.entry("show", List.of("get", "describe", "inspect")),
            Map.entry("status", List.of("health", "info", "state", "show", "leader")),
            Map.entry("put", List.of("set", "write", "update", "upsert")),
            Map.entry("create", List.of("add", "new", "register", "issue", "grant")),
            Map.entry("delete", List.of("rm", "del", "remove", "deregister", "revoke")),
            Map.entry("remove", List.of("delete", "rm", "del")),
            Map.entry("save", List.of("create", "take")),
            Map.entry("end", List.of("revoke", "delete", "rm", "remove")),
            Map.entry("resolve", List.of("lookup", "discover")),
            Map.entry("history", List.of("log", "logs", "versions")),
            Map.entry("rollback", List.of("undo", "revert")),
            Map.entry("up", List.of("start", "dev")),
            Map.entry("down", List.of("stop", "shutdown")),
            Map.entry("use", List.of("switch", "set")),
            Map.entry("config", List.of("kv", "configuration", "key", "rollout")),
            Map.entry("services", List.of("svc")),
            Map.entry("peers", List.of("instance", "node", "pod")),
            Map.entry("members", List.of("node", "server", "list-peers")),
            Map.entry("context", List.of("login")),
            Map.entry("leaders", List.of("lock", "election", "elect")),
            Map.entry("access", List.of("acl", "auth", "user")),
            Map.entry("backup", List.of("snapshot")),
            Map.entry("quorum", List.of("cluster", "raft", "operator", "endpoint")),
            Map.entry("events", List.of("watch")),
            Map.entry("logs", List.of("monitor")),
            Map.entry("transact", List.of("txn")),
            Map.entry("console", List.of("ui", "dashboard", "web")));

    /** Command group names that users tend to omit, or to put before a command that is not in that group. */
    private static final Set<String> GROUPS = Set.of("mesh", "quorum", "server", "catalog", "operator", "raft");

    // The cost of each kind of difference between the typed words and a command: a missing or extra group name, a
    // synonym, an omitted part of the command, and a typo.
    private static final int GROUP_COST = 1;
    private static final int SYNONYM_COST = 3;
    private static final int SKIPPED_COST = 5;
    private static final int MISTYPED_COST = 6;

    /**
     * A candidate command.
     *
     * @param matchedWords the number of typed words that it matches
     */
    private record Match(List<String> path, int matchedWords, int cost) {}

    private final List<List<String>> paths;

    /** @param paths the name sequences of all commands and groups, such as [mesh, peers, list], in help order */
    CommandGuess(List<List<String>> paths) {
        this.paths = paths;
    }

    /**
     * Returns a sentence that suggests the closest commands, or empty if none is close. A suggestion repeats the user's
     * other arguments if the command accepts them, and otherwise shows the command's usage.
     *
     * @param arguments the whole command line
     */
    Optional<String> hint(UnmatchedArgumentException e, List<String> arguments) {
        List<String> group =
                // The command group that picocli recognized before it failed, beginning with the program name.
                List.of(e.getCommandLine().getCommandSpec().qualifiedName().split(" ", -1));
        // Use all arguments from the first unmatched one onward, not only the unmatched ones: in "mesh get services",
        // picocli has matched "services".
        int firstUnmatchedIndex = Math.max(0, arguments.indexOf(e.getUnmatched().getFirst()));
        List<String> typedWords = Stream.concat(
                        group.stream().skip(1), arguments.stream().skip(firstUnmatchedIndex))
                .takeWhile(word -> !word.startsWith("-"))
                .limit(WORDS_MAX)
                .toList();
        List<Match> matches = paths.stream()
                .flatMap(path -> match(path, typedWords).stream())
                .sorted(Comparator.comparingInt((Match match) -> -match.matchedWords())
                        .thenComparingInt(Match::cost))
                .toList();
        if (matches.isEmpty()) {
            return Optional.empty();
        }
        // The best match covers the most typed words and, among those, has the lowest cost.
        Match best = matches.getFirst();
        List<String> remainingArguments = new ArrayList<>(arguments);
        typedWords.subList(0, best.matchedWords()).forEach(remainingArguments::remove);
        boolean hasRecordName = typedWords.size() > best.matchedWords();
        List<List<String>> bestPaths = matches.stream()
                .filter(match -> match.matchedWords() == best.matchedWords() && match.cost() == best.cost())
                .map(match -> preferList(match.path(), hasRecordName))
                .distinct()
                .toList();
        List<String> validCommands = bestPaths.stream()
                .map(path -> Stream.concat(path.stream(), remainingArguments.stream())
                        .toList())
                .filter(CommandGuess::accepts)
                .map(words -> words.stream().map(ShellWord::quote).collect(Collectors.joining(" ")))
                .toList();
        return Optional.of(
                (validCommands.isEmpty() ? bestPaths.stream().map(CommandGuess::usage) : validCommands.stream())
                        .limit(SUGGESTIONS_MAX)
                        .collect(Collectors.joining(", or omnirelay ", "Did you mean omnirelay ", "? ")));
    }

    /** Returns true if the words parse as a complete command. Does not run it. */
    private static boolean accepts(List<String> words) {
        List<String> arguments = Arguments.normalized(words);
        try {
            CommandLine last = Main.commandLine(arguments, Streams.ofProcess())
                    .parseArgs(arguments.toArray(String[]::new))
                    .asCommandLineList()
                    .getLast();
            return last.getSubcommands().isEmpty() || last.isUsageHelpRequested();
        } catch (ParameterException e) {
            return false;
        }
    }

    /** Returns the command with its parameters and required options or, for a group, with {@code --help}. */
    private static String usage(List<String> path) {
        CommandSpec command = Main.commandLine(path, Streams.ofProcess()).getCommandSpec();
        for (String name : path) {
            command = Objects.requireNonNull(command.subcommands().get(name)).getCommandSpec();
        }
        List<String> words = new ArrayList<>(path);
        for (PositionalParamSpec parameter : command.positionalParameters()) {
            words.add(parameter.required() ? parameter.paramLabel() : "[" + parameter.paramLabel() + "]");
        }
        for (OptionSpec option : command.options()) {
            if (option.required()) {
                words.add(option.longestName() + " " + option.paramLabel());
            }
        }
        return String.join(" ", words) + (command.subcommands().isEmpty() ? "" : " --help");
    }

    /**
     * Returns the corresponding {@code list} command if one exists and the user named no record, so that {@code get
     * peers} suggests {@code mesh peers list}. Otherwise returns the path unchanged.
     */
    private List<String> preferList(List<String> path, boolean hasRecordName) {
        List<String> list = new ArrayList<>(path);
        list.remove("get");
        list.add("list");
        return !hasRecordName && paths.contains(list) ? list : path;
    }

    /**
     * Pairs as many leading words as possible with distinct parts of the path, and sums their cost. Returns empty if no
     * word matches the last part.
     */
    private static Optional<Match> match(List<String> path, List<String> words) {
        List<String> unmatchedParts = new ArrayList<>(path);
        int cost = 0;
        int matchedWords = 0;
        for (String word : words) {
            Optional<String> part = unmatchedParts.stream().min(Comparator.comparingInt(each -> cost(word, each)));
            if (part.isPresent() && cost(word, part.get()) <= MISTYPED_COST) {
                cost += cost(word, part.get());
                unmatchedParts.remove(part.get());
            } else if (GROUPS.contains(word) && GROUPS.containsAll(words.subList(0, matchedWords))) {
                cost += GROUP_COST;
            } else {
                break;
            }
            matchedWords++;
        }
        int skippedCost = unmatchedParts.stream()
                .mapToInt(part -> GROUPS.contains(part) ? GROUP_COST : SKIPPED_COST)
                .sum();
        return unmatchedParts.contains(path.getLast())
                ? Optional.empty()
                : Optional.of(new Match(path, matchedWords, cost + skippedCost));
    }

    /** Returns the cost of reading the typed word as the name, or {@code Integer.MAX_VALUE} if they are unrelated. */
    private static int cost(String typedWord, String name) {
        String word = typedWord.toLowerCase(Locale.ROOT);
        if (word.equals(name)) {
            return 0;
        }
        if (singular(word).equals(singular(name))) {
            return 1;
        }
        if (SYNONYMS.getOrDefault(name, List.of()).stream()
                .anyMatch(synonym -> singular(synonym).equals(singular(word)))) {
            return SYNONYM_COST;
        }
        // Only words of four or more letters count as typos, because a shorter word is within a few edits of too many
        // names.
        boolean isMistyped = word.length() > 3
                && word.charAt(0) == name.charAt(0)
                && NameSuggester.closest(word, List.of(name)).isPresent();
        return isMistyped ? MISTYPED_COST : Integer.MAX_VALUE;
    }

    private static String singular(String word) {
        return word.replaceFirst("ies$", "y").replaceFirst("(?<=..)s$", "");
    }
}
