package io.omnirelay.cli;

import io.omnirelay.cli.output.Streams;
import java.util.concurrent.Callable;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code omnirelay completion}: prints a completion script for bash, zsh or PowerShell. */
@Command(
        name = "completion",
        description = "Prints a completion script for a shell.",
        footer = {
            "",
            "In bash 4 or newer: source <(omnirelay completion bash)",
            "In zsh: source <(omnirelay completion zsh)",
            "In PowerShell: omnirelay completion powershell | Out-String | Invoke-Expression"
        })
final class CompletionCommand implements Callable<Integer> {
    private final Streams streams;

    @Parameters(paramLabel = "bash|zsh|powershell", description = "The shell.")
    String shell = "";

    CompletionCommand(Streams streams) {
        this.streams = streams;
    }

    @Override
    public Integer call() {
        CommandLine tree = Main.wholeCommandLine(streams);
        String script = AutoComplete.bash("omnirelay", tree);
        switch (shell) {
            case "bash" -> streams.out().print(script);
            // In zsh the script calls bashcompinit, which needs compinit first.
            case "zsh" -> streams.out().print("autoload -U +X compinit && compinit\n" + script);
            case "powershell" -> streams.out().print(PowerShellCompletion.script(tree));
            default -> throw CommandLineErrors.unsupportedShell(shell);
        }
        return 0;
    }
}
