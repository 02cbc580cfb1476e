package io.omnirelay.cli.input;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.ConfigValues;
import io.meshkit.v1.ConfigFormat;
import io.meshkit.v1.ConfigText;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Describes YAML and JSON syntax errors in input files, by reusing the syntax checker for config documents. */
public final class SyntaxErrors {
    private static final Pattern POSITION_AND_CAUSE = Pattern.compile("(?s)(line \\d+, column \\d+: )(.*)");

    private SyntaxErrors() {}

    /** Returns the position and cause of the first error, or empty if the text is valid or too large to check. */
    public static Optional<String> describe(ConfigFormat format, String text) {
        try {
            ConfigValues.checkSyntax(
                    "",
                    ConfigText.newBuilder().setFormat(format).setContent(text).build());
            return Optional.empty();
        } catch (RegistryException e) {
            Matcher error = POSITION_AND_CAUSE.matcher(e.detail().getMessage());
            return e.code() == ErrorCode.INVALID_REQUEST && error.find()
                    ? Optional.of(error.group(1) + "malformed: " + error.group(2))
                    : Optional.empty();
        }
    }

    static RegistryException invalidFile(String file, String error) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST, file + ": " + error, "Nothing was sent. Correct the file.");
    }

    /** Rejects JSON with // comments, which the YAML parser would silently read as part of a key or value. */
    static void rejectJsonComments(String file, String text) {
        String error = describe(ConfigFormat.CONFIG_FORMAT_JSON, text).orElse("");
        // ConfigValues.checkSyntax uses these words when it finds such a comment.
        if (error.contains("comments with //")) {
            throw invalidFile(file, error);
        }
    }
}
