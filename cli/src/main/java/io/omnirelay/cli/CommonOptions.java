package io.omnirelay.cli;

import io.omnirelay.cli.common.GlobalOptions;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.output.JsonPathOutput;
import io.omnirelay.cli.output.JsonPathTemplate;
import io.omnirelay.cli.output.Streams;
import java.lang.reflect.AnnotatedElement;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.ScopeType;

/**
 * Manages the options that all commands share, such as {@code --help} and {@code --output}: adds them to the picocli
 * tree, validates them, and prints a note if one has no effect on the command (see {@link IgnoredOptions}).
 */
final class CommonOptions {
    private static final String OUTPUT = "--output";
    private static final String SHORT_OUTPUT = "-o";
    private static final String NO_HEADERS = "--no-headers";
    private static final String CONSISTENCY = "--consistency";

    private CommonOptions() {}

    static boolean isCommon(OptionSpec option) {
        return option.inherited() || option.scopeType() == ScopeType.INHERIT || option.usageHelp();
    }

    /** Adds {@code -h} to the command and its subcommands, and {@code -o} as an alias where that name is free. */
    static void addTo(CommandLine command) {
        CommandSpec spec = command.getCommandSpec();
        spec.addOption(OptionSpec.builder("-h", "--help")
                .usageHelp(true)
                .description("Print this help.")
                .build());
        OptionSpec output = spec.findOption(OUTPUT);
        if (output != null && spec.findOption(SHORT_OUTPUT) == null) {
            spec.remove(output);
            // Re-add with local scope: subcommands already inherit --output, and may use -o for something else.
            spec.addOption(OptionSpec.builder(output)
                    .names(SHORT_OUTPUT, OUTPUT)
                    .scopeType(ScopeType.LOCAL)
                    .inherited(true)
                    .build());
        }
        if (spec.findOption("-f") == null
                && spec.positionalParameters().stream()
                        .anyMatch(each -> each.paramLabel().startsWith("FILE"))) {
            // The flag does nothing: the file that follows it is parsed as the positional parameter.
            spec.addOption(OptionSpec.builder("-f")
                    .description("May precede the file, as in kubectl.")
                    .build());
        }
        command.getSubcommands().values().stream().distinct().forEach(CommonOptions::addTo);
    }

    /** Applies the output options to the streams. Scans raw arguments, as commands get the streams before parsing. */
    static Streams adaptStreams(Streams streams, List<String> arguments) {
        Streams adaptedStreams = streams.withHeaders(!arguments.contains(NO_HEADERS));
        return arguments.stream().anyMatch(argument -> argument.contains("jsonpath="))
                ? adaptedStreams.withOut(new JsonPathOutput(streams.out()))
                : adaptedStreams;
    }

    /** Returns the long names of the common options that the command ignores. */
    static Set<String> unusedBy(CommandSpec spec) {
        // Subcommands also ignore the options that their group ignores.
        return Stream.concat(
                        Stream.iterate(spec, Objects::nonNull, CommandSpec::parent), spec.mixins().values().stream())
                .map(CommandSpec::userObject)
                .map(CommonOptions::ignoredOptions)
                .flatMap(List::stream)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static List<String> ignoredOptions(@Nullable Object userObject) {
        AnnotatedElement element = userObject instanceof AnnotatedElement method
                ? method
                : userObject == null ? null : userObject.getClass();
        IgnoredOptions annotation = element == null ? null : element.getAnnotation(IgnoredOptions.class);
        return annotation == null ? List.of() : withImpliedNoHeaders(List.of(annotation.value()));
    }

    /** Adds {@code --no-headers} if {@code --output} is ignored, because such a command prints no tables. */
    private static List<String> withImpliedNoHeaders(List<String> ignoredNames) {
        return ignoredNames.contains(OUTPUT)
                ? Stream.concat(ignoredNames.stream(), Stream.of(NO_HEADERS)).toList()
                : ignoredNames;
    }

    /** Rejects an invalid output format and notes ignored options. Called before the command runs. */
    static void check(ParseResult parseResult, Streams streams) {
        List<CommandLine> path = parseResult.asCommandLineList();
        CommandSpec command = path.get(path.size() - 1).getCommandSpec();
        Set<String> ignoredNames = unusedBy(command);
        path.stream()
                .flatMap(level -> level.getParseResult().matchedOptions().stream())
                .filter(CommonOptions::isCommon)
                .map(OptionSpec::longestName)
                .filter(ignoredNames::contains)
                .distinct()
                .forEach(option ->
                        streams.err().println("note: " + option + " has no effect on " + command.qualifiedName()));
        if (ignoredNames.contains(CONSISTENCY)) {
            // A command that reads before it writes must not act on a stale read.
            path.stream()
                    .map(level -> level.getParseResult().matchedOption(CONSISTENCY))
                    .filter(Objects::nonNull)
                    .forEach(option -> option.setValue(null));
        }
        if (!ignoredNames.contains(OUTPUT)) {
            path.stream()
                    .flatMap(level -> level.getCommandSpec().mixins().values().stream())
                    .map(CommandSpec::userObject)
                    .filter(GlobalOptions.class::isInstance)
                    .forEach(options -> checkFormat((GlobalOptions) options, streams));
        }
    }

    /** Validates the output format up front, so that no change is made whose result cannot then be printed. */
    private static void checkFormat(GlobalOptions options, Streams streams) {
        options.format();
        JsonPathTemplate template = options.template();
        if (template != null && streams.out() instanceof JsonPathOutput out) {
            out.setTemplate(template);
        }
    }
}
