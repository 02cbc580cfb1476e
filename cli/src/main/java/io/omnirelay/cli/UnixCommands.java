package io.omnirelay.cli;

import io.omnirelay.cli.platform.Platform;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.ParseResult;

/**
 * Lists the commands and options that start or stop nodes, or run the user's commands. On Windows they are refused
 * before they change anything.
 */
final class UnixCommands {
    private static final Set<String> COMMANDS = Set.of(
            "omnirelay quorum up",
            "omnirelay quorum down",
            "omnirelay quorum restart",
            "omnirelay quorum upgrade",
            "omnirelay quorum recover",
            "omnirelay quorum train",
            "omnirelay mesh run",
            "omnirelay mesh lock",
            "omnirelay mesh config edit");

    /** The value of each of these options is a command for {@code sh}. */
    private static final List<String> OPTIONS = List.of("--exec", "--check");

    private UnixCommands() {}

    /** Refuses the command if it cannot run on this system. */
    static void check(ParseResult parseResult) {
        featureThatNeedsUnix(parseResult.asCommandLineList().getLast()).ifPresent(Platform::requireUnix);
    }

    /** Returns the name of the parsed command, or of its option, if that needs a Unix system. */
    private static Optional<String> featureThatNeedsUnix(CommandLine command) {
        ParseResult parsed = command.getParseResult();
        String name = command.getCommandSpec().qualifiedName();
        if (parsed.isUsageHelpRequested()) {
            return Optional.empty();
        }
        return COMMANDS.contains(name)
                ? Optional.of(name)
                : OPTIONS.stream().filter(parsed::hasMatchedOption).findFirst().map(option -> name + " " + option);
    }
}
