package io.meshkit.bench.run;

import io.meshkit.bench.run.quorum.BenchProgress;
import io.meshkit.bench.run.quorum.RunningQuorum;
import io.meshkit.bench.run.quorum.TargetNode;
import io.meshkit.bench.systems.Labeled;
import io.meshkit.client.Endpoint;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/**
 * Parses and validates the option values of a {@code bench} subcommand, and gives access to its output streams. An
 * invalid value causes a {@link ParameterException} that names the option.
 */
final class BenchOptionValues {
    private final CommandSpec spec;

    /**
     * Wraps the specification of the running command.
     *
     * @throws IllegalStateException if the spec is null, which means that picocli is not running the command
     */
    BenchOptionValues(@Nullable CommandSpec spec) {
        if (spec == null) {
            throw new IllegalStateException("not run by the command line");
        }
        this.spec = spec;
    }

    PrintWriter stdout() {
        return spec.commandLine().getOut();
    }

    /** Returns the command's name and arguments as they were typed. */
    String originalArguments() {
        return String.join(" ", originalArgumentList());
    }

    List<String> originalArgumentList() {
        return spec.commandLine().getParseResult().originalArgs();
    }

    boolean wasSpecified(String option) {
        return spec.commandLine().getParseResult().hasMatchedOption(option);
    }

    BenchProgress progress() {
        return new BenchProgress(spec.commandLine().getErr());
    }

    /** Parses an option's value with a parser that throws {@link IllegalArgumentException} if it is invalid. */
    <T> T parse(String option, String text, Function<String, T> parser) {
        try {
            return parser.apply(text);
        } catch (IllegalArgumentException e) {
            throw invalidOption(option, String.valueOf(e.getMessage()));
        }
    }

    <T> List<T> parseAll(String option, List<String> texts, Function<String, T> parser) {
        return texts.stream().map(text -> parse(option, text, parser)).toList();
    }

    /** Returns the constants with these labels. */
    <T extends Labeled> List<T> choices(String option, List<String> labels, T[] constants) {
        return parseAll(option, labels, label -> Labeled.parse(constants, label));
    }

    Duration duration(String option, String text) {
        return parse(option, text, BenchOptionValues::parseDuration);
    }

    /** Parses a duration such as {@code 500ms}, {@code 10s} or {@code 2m}. A bare number means seconds. */
    static Duration parseDuration(String text) {
        Matcher matcher = Pattern.compile("(\\d{1,9})(ms|s|m)?").matcher(text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException("'" + text + "' is not a duration such as 500ms, 10s or 2m");
        }
        long number = Long.parseLong(matcher.group(1));
        return switch (matcher.group(2)) {
            case "ms" -> Duration.ofMillis(number);
            case "m" -> Duration.ofMinutes(number);
            case null, default -> Duration.ofSeconds(number);
        };
    }

    /** Requires a value from 1 to {@code max}, inclusive. */
    void requireRange(String option, int value, int max) {
        requireRange(option, 1, value, max);
    }

    /** Requires a value from {@code min} to {@code max}, inclusive. */
    void requireRange(String option, int min, int value, int max) {
        if (value < min || value > max) {
            throw invalidOption(option, value + " is not between " + min + " and " + max);
        }
    }

    /** Requires strictly ascending values from 1 to {@code max}. */
    void requireAscending(String option, List<Integer> values, int max) {
        int previousValue = 0;
        for (int value : values) {
            requireRange(option, value, max);
            if (value <= previousValue) {
                throw invalidOption(
                        option, value + " comes after " + previousValue + ": each must be larger than the one before");
            }
            previousValue = value;
        }
    }

    /**
     * Returns the address and credentials of the node that {@code --node} names, by default the first node.
     *
     * @param quorum the running registry cluster, as described by its client configuration file
     */
    TargetNode resolveNode(RunningQuorum quorum, @Nullable String name) throws IOException {
        Path ca = quorum.context().ca();
        Path tokenFile = quorum.context().tokenFile();
        if (ca == null || tokenFile == null) {
            throw invalidOption("--context", quorum.file() + " must set both ca and tokenFile for this benchmark");
        }
        String caPem = Files.readString(ca);
        String token = Files.readString(tokenFile).strip();
        Endpoint endpoint = findEndpoint("--node", name, quorum.context().endpoints());
        return new TargetNode(endpoint, caPem, token, quorum.localNodes(List.of(endpoint.node())));
    }

    private Endpoint findEndpoint(String option, @Nullable String node, List<Endpoint> endpoints) {
        if (node == null) {
            return endpoints.getFirst();
        }
        return endpoints.stream()
                .filter(candidate -> candidate.node().equals(node))
                .findFirst()
                .orElseThrow(() -> invalidOption(
                        option,
                        "'" + node + "' is not one of "
                                + endpoints.stream().map(Endpoint::node).toList()));
    }

    ParameterException invalidOption(String option, String problem) {
        return usageError(option + ": " + problem);
    }

    ParameterException usageError(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
