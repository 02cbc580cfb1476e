package io.omnirelay.cli.output;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.omnirelay.internal.files.FileErrors;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** The errors of output files, output formats and confirmation prompts. */
final class OutputErrors {
    private OutputErrors() {}

    static RegistryException writeFailed(String name, IOException cause) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "cannot write " + name + ": " + FileErrors.reason(cause),
                "Check the path, its permissions and the free disk space. Any existing file is unchanged.",
                cause);
    }

    static RegistryException createFailed(Path file, IOException cause) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "cannot write " + file + ": " + FileErrors.reason(cause),
                "Check that its directory exists and is writable, or specify another file.",
                cause);
    }

    static RegistryException fileExists(Path file, IOException cause) {
        return RegistryException.of(ErrorCode.ALREADY_EXISTS, file + " already exists", "Specify a new file.", cause);
    }

    static RegistryException pathFailed(String path, RuntimeException cause) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "--output: the path " + path + " cannot be evaluated: " + cause.getMessage(),
                "The command itself has run. See its whole output with -o json.",
                cause);
    }

    static RegistryException templateTooExpensive() {
        return RegistryException.of(
                ErrorCode.LIMIT_EXCEEDED,
                "the JSONPath template selects too many values or produces too much output",
                "Nest fewer ranges, or use -o json with jq.");
    }

    static RegistryException unknownEnumValue(String text, String type, List<String> validNames) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "'" + text + "' is not a valid " + toWords(type),
                "Specify one of: " + String.join(", ", validNames) + ".");
    }

    static RegistryException confirmationNeedsTerminal(String verb, String name) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "the request to " + verb + " " + name + " was not confirmed",
                "There is no terminal to prompt on: confirm with --yes, or preview with --dry-run.");
    }

    static RegistryException notConfirmed(String verb, String name) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "the request to " + verb + " " + name + " was not confirmed",
                "Nothing was changed. To confirm, type " + name + " at the prompt, or add --yes.");
    }

    private static String toWords(String camelCaseName) {
        return camelCaseName.replaceAll("(?<=[a-z])(?=[A-Z])", " ").toLowerCase(Locale.ROOT);
    }

    static RegistryException otherKind(Path file, String description) {
        return RegistryException.of(
                ErrorCode.ALREADY_EXISTS,
                file + " was not replaced, because it is " + description,
                "Specify another file, or delete this one first.");
    }
}
