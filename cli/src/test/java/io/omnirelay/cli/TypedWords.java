package io.omnirelay.cli;

import java.util.ArrayList;
import java.util.List;

/** Splits a command line into words at blanks, as a shell does. It removes quotes, and evaluates nothing. */
final class TypedWords {
    private TypedWords() {}

    /**
     * Returns the words. The last one may lack its closing quote, and is empty if the line ends with a blank.
     *
     * @param escape the character that takes the special meaning from the next one
     */
    static List<String> split(String line, char escape) {
        List<String> words = new ArrayList<>();
        StringBuilder word = new StringBuilder();
        boolean isInWord = false;
        char quote = 0;
        for (int index = 0; index < line.length(); index++) {
            char next = line.charAt(index);
            if (quote == 0 && Character.isWhitespace(next)) {
                if (isInWord) {
                    words.add(word.toString());
                    word.setLength(0);
                }
                isInWord = false;
                continue;
            }
            if (next == escape && quote != '\'' && index + 1 < line.length()) {
                if (line.charAt(++index) == '\n') {
                    continue;
                }
                word.append(line.charAt(index));
            } else if (next == quote) {
                quote = 0;
            } else if (quote == 0 && (next == '\'' || next == '"')) {
                quote = next;
            } else {
                word.append(next);
            }
            isInWord = true;
        }
        words.add(word.toString());
        return words;
    }
}
