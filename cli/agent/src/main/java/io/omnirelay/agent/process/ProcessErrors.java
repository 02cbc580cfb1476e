package io.omnirelay.agent.process;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import java.io.IOException;
import java.util.List;

/** The errors for a command that cannot be started. */
final class ProcessErrors {
    private ProcessErrors() {}

    static RegistryException unsupportedSystem() {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "cannot run commands on " + System.getProperty("os.name"),
                "Use Linux or macOS.");
    }

    static RegistryException foreignProcMount() {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "cannot track the command's processes, because /proc does not belong to this PID namespace",
                "Mount /proc in the namespace, for example with unshare --mount-proc.");
    }

    static RegistryException programNotFound(String program) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "cannot run '" + program + "': there is no such executable file",
                "Specify a program on the PATH, or its path. For a shell command, use: -- sh -c 'COMMAND'");
    }

    static RegistryException argumentNotUtf8(IOException cause) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "an argument of the command is not UTF-8, and cannot be passed on unchanged on this system",
                "Put the command into a script, and run the script.",
                cause);
    }

    static RegistryException startFailed(List<String> command, IOException cause) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "cannot run '" + command.getFirst() + "': " + cause.getMessage(),
                "Check that the command runs from a shell. For a script, check the interpreter in its first line.",
                cause);
    }
}
