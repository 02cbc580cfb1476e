package io.omnirelay.cli;

import io.meshkit.v1.ErrorDetail;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Rewrites a server's error so that it names the command-line option instead of the request field. There is no mapping
 * table: the option that has the most words in common with the field is chosen, for example {@code --owner} for
 * {@code shard.ownerNodeId}.
 */
final class OptionNames {
    /** Maps a word in an option name to its synonym in the API. */
    private static final Map<String, String> SYNONYMS = Map.of(
            "sort",
            "order",
            "host",
            "address",
            "ending",
            "expire",
            "endpoint",
            "transport",
            "san",
            "alt",
            "ttl",
            "period",
            "rpc",
            "verb");

    /** Words that an option name may have although the field lacks them. */
    private static final List<String> IGNORED_WORDS = List.of("call", "sim", "require", "expected", "for");

    /** An option word of at least this length also matches any field word that starts with it. */
    private static final int PREFIX_LENGTH_MIN = 5;

    private OptionNames() {}

    /** Returns the error with the option in place of the field, or unchanged if no option matches. */
    static ErrorDetail replaceFieldWithOption(ErrorDetail detail, CommandSpec command) {
        String field = detail.getField();
        Optional<String> option = find(field, command);
        // If the field overrides a check, the fault is not in that option, and the hint names it.
        if (option.isEmpty()
                || detail.getHint().contains("add " + option.get() + ",")
                || detail.getHint().endsWith("add " + option.get() + ".")) {
            return detail;
        }
        String message = detail.getMessage();
        // A field such as "id" or "name" can also occur inside other words, or later as an ordinary word.
        Pattern wholeField = Pattern.compile("(?<![\\w-])" + Pattern.quote(field) + "(?!\\w)");
        Matcher mention = wholeField.matcher(message);
        String rewritten = mention.find()
                ? mention.replaceFirst(Matcher.quoteReplacement(option.get()))
                : option.get() + ": " + message;
        return detail.toBuilder().setMessage(rewritten).build();
    }

    /**
     * Returns the option that best matches the field, trying its parent fields if none does.
     *
     * @param field a path in JSON notation, for example {@code peer.endpoints[0].address}
     */
    static Optional<String> find(String field, CommandSpec command) {
        List<String> path =
                new ArrayList<>(List.of(field.replaceAll("\\[[^]]*]", "").split("\\.")));
        path.removeIf(String::isEmpty);
        while (!path.isEmpty()) {
            Optional<String> found = find(path, command);
            if (found.isPresent()) {
                return found;
            }
            path.remove(path.size() - 1);
        }
        return Optional.empty();
    }

    private static Optional<String> find(List<String> path, CommandSpec command) {
        List<String> words = path.stream().flatMap(part -> words(part).stream()).toList();
        int lastSegmentStart = words.size() - words(path.get(path.size() - 1)).size();
        Match best = new Match("", 0, 0);
        for (var option : command.options()) {
            if (!CommonOptions.isCommon(option)) {
                best = best.betterOf(
                        match(option.longestName(), option.longestName().substring(2), words, lastSegmentStart));
            }
        }
        for (var argument : command.positionalParameters()) {
            if (argument.paramLabel().matches("[A-Z-]+")) {
                best = best.betterOf(match(argument.paramLabel(), argument.paramLabel(), words, lastSegmentStart));
            }
        }
        return best.words == 0 ? Optional.empty() : Optional.of(best.name);
    }

    /**
     * How well an option name matches a field. More words win, then the lower rank, and then the shorter name.
     *
     * @param words the number of words in common
     * @param rank the index of the first common word in the field, or -1 if the option matches the field's last word
     */
    private record Match(String name, int words, int rank) {
        Match betterOf(Match other) {
            boolean isCloser = other.rank == rank ? other.name.length() < name.length() : other.rank < rank;
            boolean better = other.words > words || other.words == words && other.words > 0 && isCloser;
            return better ? other : this;
        }
    }

    /**
     * Matches the words of an option against those of a field. All but {@link #IGNORED_WORDS} must occur in the field
     * in order, and at least one in the field path's last segment. Otherwise the match has 0 words.
     *
     * @param name the option's name as displayed
     * @param text the same name without leading dashes
     */
    private static Match match(String name, String text, List<String> field, int lastSegmentStart) {
        int searchStart = 0;
        int firstMatchIndex = -1;
        int words = 0;
        for (String word : text.toLowerCase(Locale.ROOT).split("-")) {
            int index = searchStart;
            while (index < field.size() && !wordsMatch(word, field.get(index))) {
                index++;
            }
            if (index == field.size()) {
                if (IGNORED_WORDS.contains(word)) {
                    continue;
                }
                return new Match(name, 0, 0);
            }
            firstMatchIndex = firstMatchIndex < 0 ? index : firstMatchIndex;
            searchStart = index + 1;
            words++;
        }
        if (searchStart <= lastSegmentStart) {
            return new Match(name, 0, 0);
        }
        // The last word is the main noun ("selector" in labelSelector), unless it is "id", as in clusterId.
        boolean matchesLastWord =
                searchStart == field.size() && !field.get(searchStart - 1).equals("id");
        return new Match(name, words, matchesLastWord ? -1 : firstMatchIndex);
    }

    private static boolean wordsMatch(String option, String field) {
        String optionWord = singular(option);
        String fieldWord = singular(field);
        return optionWord.equals(fieldWord)
                || fieldWord.equals(SYNONYMS.get(optionWord))
                || optionWord.length() >= PREFIX_LENGTH_MIN && fieldWord.startsWith(optionWord);
    }

    private static String singular(String word) {
        return word.endsWith("ies") ? word.substring(0, word.length() - 3) + "y" : word.replaceFirst("(?<=[^s])s$", "");
    }

    /** Splits a field name into words: {@code ownerNodeId} becomes owner, node, id. */
    private static List<String> words(String name) {
        return Arrays.stream(name.split("(?=[A-Z])|_"))
                .map(word -> word.toLowerCase(Locale.ROOT))
                .toList();
    }
}
