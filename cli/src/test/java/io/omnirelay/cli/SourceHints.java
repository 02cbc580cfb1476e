package io.omnirelay.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the places where the strings of a Java source file name an {@code omnirelay} command. */
final class SourceHints {
    /** Stands for a part of a text that is computed at run time. */
    static final String COMPUTED = "VALUE";

    /** The text up to the end of the clause or the quotation. */
    private static final Pattern COMMAND =
            Pattern.compile("(?<![\\w/.-])omnirelay ((?:(?![.,:;?](?: |$))[^`'()|\n])+)");

    /** What precedes a command that the reader should run, as opposed to one that is only mentioned. */
    private static final Pattern SUGGESTING =
            Pattern.compile("(?i)(^|\n|[:|] |\\b(run|running|use|with|see|repeat) ) *[`']?$");

    /** @param words those after {@code omnirelay}, which may be followed by the rest of the sentence */
    record Hint(List<String> words, boolean isSuggestion) {}

    private SourceHints() {}

    static List<Hint> in(String source) {
        List<Hint> hints = new ArrayList<>();
        for (String text : source.contains("omnirelay") ? texts(source) : List.<String>of()) {
            for (MatchResult command : COMMAND.matcher(text).results().toList()) {
                hints.add(new Hint(
                        // A constant that ends with a space is continued where it is used.
                        List.of((command.group(1)
                                        + (command.end() == text.length() && text.endsWith(" ") ? COMPUTED : ""))
                                .strip()
                                .split(" +")),
                        SUGGESTING.matcher(text.substring(0, command.start())).find()));
            }
        }
        return hints;
    }

    /** Returns the value of each concatenation that begins with a string literal. */
    private static List<String> texts(String source) {
        List<String> texts = new ArrayList<>();
        List<Integer> joinedLiterals = new ArrayList<>();
        for (MatchResult token : WordingTest.TOKEN.matcher(source).results().toList()) {
            if (!token.group().startsWith("\"") || joinedLiterals.contains(token.start())) {
                continue;
            }
            StringBuilder text = new StringBuilder();
            int position = token.start();
            do {
                int end = endOfOperand(source, position);
                String operand = source.substring(position, end).strip();
                int start = source.indexOf(operand, position);
                Matcher literal = WordingTest.TOKEN.matcher(source).region(start, end);
                if (operand.startsWith("\"") && literal.lookingAt()) {
                    joinedLiterals.add(start);
                    text.append(literal.group().replaceAll("^\"(\"\")?|\"(\"\")?$", ""));
                } else {
                    text.append(COMPUTED);
                }
                position = end + 1;
            } while (source.charAt(position - 1) == '+');
            texts.add(text.toString().replaceAll("\\\\n|%n", "\n").replaceAll("\\{}|%[sd]", COMPUTED));
        }
        return texts;
    }

    private static int endOfOperand(String source, int start) {
        Matcher token = WordingTest.TOKEN.matcher(source);
        int depth = 0;
        for (int index = start; ; index++) {
            char next = source.charAt(index);
            if ("\"'/".indexOf(next) >= 0
                    && token.region(index, source.length()).lookingAt()) {
                index = token.end() - 1;
            } else if (depth == 0 && "+,;:?)]}".indexOf(next) >= 0) {
                return index;
            } else {
                depth += "([{".indexOf(next) >= 0 ? 1 : ")]}".indexOf(next) >= 0 ? -1 : 0;
            }
        }
    }
}
