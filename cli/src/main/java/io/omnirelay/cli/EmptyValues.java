package io.omnirelay.cli;

import io.meshkit.api.RegistryException;
import io.omnirelay.cli.mesh.RecordWrite;
import io.omnirelay.cli.mesh.kinds.FieldOption;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/**
 * Refuses empty values. An unset shell variable produces such a value, and the API reads an empty selector or limit as
 * "all". For commands that change something, only the exceptions are listed, so new commands and options are covered.
 */
final class EmptyValues {
    /** The last words of the commands that only read the registry. There, an empty filter means no filter. */
    private static final Set<String> READING = Set.of(("bootstrap can-i capacity certificate certificates completion"
                    + " count diff doctor downgrade-events events export get hash history list logs lost reloads report"
                    + " resolve show simulate stats status summary sync token tokens top validate verify version watch"
                    + " who whoami")
            .split(" "));

    /** The options that say who asks, or what is written. They are no filters, so reading commands check them too. */
    private static final Set<String> NEVER_EMPTY =
            Set.of("--context", "--data", "--principal", "--only", "--file", "--out");

    /** The arguments that may be empty in every command. COMMAND is a wrapped program with its own arguments. */
    private static final Set<String> ALWAYS_ALLOWED = Set.of(
            "--reason",
            "--ticket",
            "--description",
            "--request-id",
            "--approval",
            "--import-id",
            "--node-address",
            "COMMAND");

    /** These commands register only their own processes, so none of their own options selects records. */
    private static final Set<String> WITHOUT_TARGET = Set.of("mesh run", "mesh agent");

    /** Besides the clearable fields of the descriptors, the options whose empty value clears a field or leaves it at its default, and lifts no limit. */
    private static final Map<String, Set<String>> ALLOWED = Map.ofEntries(
            Map.entry("mesh shards assign", Set.of("--owner", "--leader")),
            // Released scripts pass an empty prefix for the root folder.
            Map.entry("mesh config import", Set.of("--prefix")),
            Map.entry("mesh leaders campaign", Set.of("--kind")),
            Map.entry("mesh access bindings create", Set.of("--id")),
            Map.entry("mesh access tokens create", Set.of("--batch")),
            Map.entry("mesh bootstrap issue-token", Set.of("--batch", "--cluster", "--environment")),
            Map.entry("mesh bootstrap join", Set.of("--spiffe-id")));

    /** Includes commas, because picocli splits {@code "$A,$B"} into no values at all if both are unset. */
    private static final Pattern EMPTY = Pattern.compile("[,\\p{javaWhitespace}]*");

    /** Matches {@code zone=a,} and {@code tier!=}, which select more than they would with the missing text. */
    private static final Pattern INCOMPLETE_SELECTOR = Pattern.compile("(^|,|!=)\\s*(,|$)");

    private static final String UNSET_HINT = "If it comes from a variable, check that the variable is set.";

    private EmptyValues() {}

    /** Returns false if the command only reads the registry. */
    static boolean changesSomething(CommandSpec command) {
        return !READING.contains(command.name());
    }

    /** @throws io.meshkit.api.RegistryException INVALID_REQUEST for the first value that must not be empty */
    static void check(ParseResult parseResult) {
        List<CommandLine> path = parseResult.asCommandLineList();
        CommandSpec command = path.getLast().getCommandSpec();
        if (path.getLast().isUsageHelpRequested()) {
            return;
        }
        for (CommandLine level : path) {
            for (ArgSpec argument : level.getParseResult().matchedArgs()) {
                if (argument.arity().max() > 0 && !mayBeEmpty(argument, command)) {
                    argument.originalStringValues().forEach(value -> check(argument, value));
                }
            }
        }
    }

    private static void check(ArgSpec argument, String value) {
        if (EMPTY.matcher(value).matches()) {
            throw RegistryException.invalid(name(argument) + " is empty", "Specify a value. " + UNSET_HINT);
        }
        if (argument.paramLabel().equals("SELECTOR")
                && INCOMPLETE_SELECTOR.matcher(value).find()) {
            throw RegistryException.invalid(
                    name(argument) + ": '" + value + "' has an empty condition, or no value after !=",
                    "Complete the selector. " + UNSET_HINT);
        }
    }

    private static boolean mayBeEmpty(ArgSpec argument, CommandSpec command) {
        if (!changesSomething(command)) {
            return !NEVER_EMPTY.contains(name(argument)) && !name(argument).equals("PRINCIPAL");
        }
        String path = command.qualifiedName()
                .substring(command.root().name().length())
                .strip();
        // A create that is derived from put has nothing to clear.
        boolean createsOnly = command.name().equals("create")
                && command.mixins().values().stream().anyMatch(mixin -> mixin.userObject() instanceof RecordWrite);
        boolean isCommon = argument instanceof OptionSpec option && CommonOptions.isCommon(option);
        return ALWAYS_ALLOWED.contains(name(argument))
                || ALLOWED.getOrDefault(path, Set.of()).contains(name(argument))
                || (FieldOption.isClearable(argument) && !createsOnly)
                || (WITHOUT_TARGET.contains(path) && !isCommon);
    }

    static String name(ArgSpec argument) {
        return argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
    }
}
