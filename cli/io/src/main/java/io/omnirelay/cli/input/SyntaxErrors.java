package io.omnirelay.cli.input;

import io.omnirelay.transport.internal.formats.JsonTrees;
import io.omnirelay.transport.internal.formats.TextLimits;
import io.omnirelay.transport.internal.formats.YamlCheck;
import java.io.EOFException;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Describes YAML and JSON syntax errors in input files, by reusing the syntax checkers for config documents. */
public final class SyntaxErrors {
    /** Matches strings too, so that slashes inside them are skipped. */
    private static final Pattern STRING_OR_COMMENT =
            Pattern.compile("(?s)\"(?:[^\"\\\\]++|\\\\.)*+\"?|(?<comment>//|/\\*)");

    private SyntaxErrors() {}

    /** Returns the position and cause of the first error, or empty if the text is valid or too large to check. */
    public static Optional<String> describeJson(String text) {
        return firstError(JsonTrees::check, text);
    }

    /** As {@link #describeJson}, for YAML. */
    static Optional<String> describeYaml(String text) {
        return firstError(YamlCheck::check, text);
    }

    private static Optional<String> firstError(Consumer<String> checker, String text) {
        try {
            checker.accept(text.startsWith("\uFEFF") ? text.substring(1) : text);
            return Optional.empty();
        } catch (TextLimits.ExceededException e) {
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.ofNullable(e.getMessage());
        }
    }

    /** Rejects JSON with // comments, which the YAML parser would silently read as part of a key or value. */
    static void rejectJsonComments(String file, String text) {
        Optional<String> error = isJsonUpToComment(text) ? describeJson(text) : Optional.empty();
        if (error.isPresent()) {
            throw InputErrors.malformed(file, error.get());
        }
    }

    private static boolean isJsonUpToComment(String text) {
        Matcher token = STRING_OR_COMMENT.matcher(text);
        while (token.find()) {
            if (token.group("comment") != null) {
                return isJsonPrefix(text.substring(0, token.start()));
            }
        }
        return false;
    }

    private static boolean isJsonPrefix(String text) {
        try {
            JsonTrees.check(text);
            return true;
        } catch (IllegalArgumentException e) {
            return e.getCause() instanceof EOFException;
        }
    }
}
