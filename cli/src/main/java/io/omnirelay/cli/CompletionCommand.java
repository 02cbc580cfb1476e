package io.omnirelay.cli;

import io.meshkit.api.RegistryException;
import io.omnirelay.cli.output.Streams;
import java.util.concurrent.Callable;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code omnirelay completion}: prints a completion script for bash, zsh or PowerShell. */
@Command(
        name = "completion",
        description = "Prints a script that completes commands, options and the names of records in a shell.",
        footer = {
            "",
            "In bash 4 or newer: source <(omnirelay completion bash)",
            "In zsh: source <(omnirelay completion zsh)",
            "In PowerShell: omnirelay completion powershell | Out-String | Invoke-Expression"
        })
final class CompletionCommand implements Callable<Integer> {
    /** Extends picocli's script, which completes commands and options, with the names from {@link NameCompletion}. */
    private static final String NAMES_SCRIPT = """

            # Completes the names of records where no command or option fits. The names are read as text, and not expanded.
            function _complete_omnirelay_with_names() {
              local name
              COMPREPLY=()
              _complete_omnirelay "$@"
              if [[ ${#COMPREPLY[@]} -eq 0 && ${COMP_WORDS[COMP_CWORD]} != -* ]]; then
                while IFS= read -r name; do
                  COMPREPLY+=("$name")
                done < <("${COMP_WORDS[0]}" mesh __complete <<<"${COMP_LINE:0:$COMP_POINT}" 2>/dev/null)
              fi
              return 0
            }
            complete -F _complete_omnirelay_with_names -o default omnirelay omnirelay.sh omnirelay.bash
            """;

    private final Streams streams;

    @Parameters(paramLabel = "bash|zsh|powershell", description = "The shell.")
    String shell = "";

    CompletionCommand(Streams streams) {
        this.streams = streams;
    }

    @Override
    public Integer call() {
        CommandLine tree = Main.wholeCommandLine(streams);
        String script = AutoComplete.bash("omnirelay", tree) + NAMES_SCRIPT;
        switch (shell) {
            case "bash" -> streams.out().print(script);
            // In zsh the script calls bashcompinit, which needs compinit first.
            case "zsh" -> streams.out().print("autoload -U +X compinit && compinit\n" + script);
            case "powershell" -> streams.out().print(PowerShellCompletion.script(tree));
            default ->
                throw RegistryException.invalid(
                        "completion is not available for the shell '" + shell + "'",
                        "Specify bash, zsh or powershell.");
        }
        return 0;
    }
}
