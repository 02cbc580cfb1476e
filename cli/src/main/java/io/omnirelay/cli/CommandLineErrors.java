package io.omnirelay.cli;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ErrorDetail;
import io.omnirelay.internal.files.FileErrors;
import java.io.IOException;
import picocli.CommandLine.ParameterException;

/** The errors of the command line itself, as opposed to those of a particular command. */
final class CommandLineErrors {
    private static final String DEBUG_HINT = "Set OMNIRELAY_DEBUG=1 to see the stack trace.";
    private static final String UNSET_HINT = "If it comes from a variable, check that the variable is set.";

    private CommandLineErrors() {}

    static ErrorDetail usage(ParameterException error, String suggestion) {
        String command = error.getCommandLine().getCommandSpec().qualifiedName();
        return RegistryException.detail(
                        ErrorCode.INVALID_REQUEST,
                        String.valueOf(error.getMessage()),
                        suggestion + "See " + command + " --help")
                .build();
    }

    static RegistryException emptyValue(String argument) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST, argument + " is empty", "Specify a value. " + UNSET_HINT);
    }

    static RegistryException incompleteSelector(String option, String selector) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                option + ": '" + selector + "' has an empty condition, or no value after !=",
                "Complete the selector. " + UNSET_HINT);
    }

    static RegistryException unsupportedShell(String shell) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "completion is not available for the shell '" + shell + "'",
                "Specify bash, zsh or powershell.");
    }

    static ErrorDetail toolNotInstalled(String tool) {
        return RegistryException.detail(
                        ErrorCode.INVALID_REQUEST,
                        "omnirelay " + tool + " is a test tool, and the test tools are not installed",
                        "Install the full meshkit-registry package, which includes them; see"
                                + " docs/operations/install.md.")
                .build();
    }

    static ErrorDetail outputLost(String reason) {
        return internal(
                "the output could not be written: " + reason,
                "The command took effect, but part of its output is lost. Check the file or the program that receives it.");
    }

    static ErrorDetail io(IOException error) {
        return internal(
                "I/O error: " + FileErrors.describe(error),
                "Check the path, its permissions and the free disk space. " + DEBUG_HINT);
    }

    static ErrorDetail unexpected(Exception error) {
        return internal("unexpected error: " + error, "This may be a bug in omnirelay. " + DEBUG_HINT);
    }

    private static ErrorDetail internal(String message, String hint) {
        return RegistryException.detail(ErrorCode.INTERNAL, message, hint)
                .setApplied(ErrorDetail.Applied.APPLIED_UNSPECIFIED)
                .build();
    }
}
