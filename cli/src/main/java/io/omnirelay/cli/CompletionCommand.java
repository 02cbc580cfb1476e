package io.omnirelay.cli;

import io.meshkit.api.RegistryException;
import io.omnirelay.cli.output.Streams;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code omnirelay completion}: prints the script with which bash, zsh or PowerShell calls {@link ShellCompletion}. */
@Command(
        name = "completion",
        description = "Prints a script that completes commands, options and the names of records in a shell.",
        footer = {
            "",
            "In bash 4 or newer: source <(omnirelay completion bash)",
            "In zsh: source <(omnirelay completion zsh)",
            "In PowerShell: omnirelay completion powershell | Out-String | Invoke-Expression",
            "",
            "Define aliases first. In bash, add a later alias or a function with:",
            "complete -F _complete_omnirelay NAME"
        })
final class CompletionCommand implements Callable<Integer> {
    private final Streams streams;

    @Parameters(paramLabel = "bash|zsh|powershell", description = "The shell.")
    String shell = "";

    CompletionCommand(Streams streams) {
        this.streams = streams;
    }

    @Override
    public Integer call() throws IOException {
        List<String> parts = switch (shell) {
            case "bash" -> List.of("common.sh", "bash.sh");
            case "zsh" -> List.of("common.sh", "zsh.zsh");
            case "powershell" -> List.of("powershell.ps1");
            default ->
                throw RegistryException.invalid(
                        "completion is not available for the shell '" + shell + "'",
                        "Specify bash, zsh or powershell.");
        };
        for (String part : parts) {
            try (InputStream script = CompletionCommand.class.getResourceAsStream("completion/" + part)) {
                Objects.requireNonNull(script, part).transferTo(streams.out());
            }
        }
        return 0;
    }
}
