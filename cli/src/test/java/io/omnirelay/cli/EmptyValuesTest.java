package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.api.RegistryException;
import io.meshkit.domain.Commands;
import io.meshkit.testing.Slow;
import io.omnirelay.cli.EveryCommand.Sample;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/** An unset variable never widens what a command changes. */
@Slow
class EmptyValuesTest extends CommandFixture {
    /** Before you add a line to the golden file, check that the empty value selects no more records and lifts no limit. */
    @Test
    void everyArgument_ofAChangingCommand_refusesEmptyValues_unlessListed() throws Exception {
        Map<String, TreeSet<String>> accepting = new TreeMap<>();
        for (Sample sample : EveryCommand.in(directory)) {
            if (!EmptyValues.changesSomething(sample.spec())) {
                continue;
            }
            for (ArgSpec argument : sample.spec().args()) {
                if (argument.arity().max() > 0
                        && List.of("", " \t", ",").stream().anyMatch(value -> accepts(sample, argument, value))) {
                    accepting
                            .computeIfAbsent(EmptyValues.name(argument), _ -> new TreeSet<>())
                            .add(sample.path());
                }
            }
        }
        // These never select anything.
        accepting.keySet().removeAll(List.of("--reason", "--ticket", "--description", "--request-id", "--approval"));

        Goldens.check(
                "empty-values.txt",
                accepting.entrySet().stream()
                        .map(entry -> entry.getKey() + ": " + String.join(", ", entry.getValue()) + "\n")
                        .collect(Collectors.joining()));
    }

    /** Only parses the command, because one that accepted the value would run with it. */
    private static boolean accepts(Sample sample, ArgSpec argument, String value) {
        try {
            EmptyValues.check(sample.spec()
                    .root()
                    .commandLine()
                    .parseArgs(with(sample, argument, value).toArray(String[]::new)));
            return true;
        } catch (RegistryException e) {
            assertThat(e).hasMessageContaining(EmptyValues.name(argument) + " is empty");
            return false;
        } catch (ParameterException e) {
            assertThat(e.getMessage())
                    .as("%s %s", sample, argument)
                    .containsPattern("Invalid value|should be in KEY=VALUE");
            return false;
        }
    }

    /** Returns the command with its required arguments, and with this value for one argument. */
    private static List<String> with(Sample sample, ArgSpec changed, String value) {
        List<String> words = new ArrayList<>(Arrays.asList(sample.path().split(" ")));
        for (OptionSpec option : sample.spec().options()) {
            if (option.required() || option.equals(changed)) {
                words.addAll(List.of(option.longestName(), option.equals(changed) ? value : "1"));
            }
        }
        sample.spec().positionalParameters().forEach(each -> words.add(each.equals(changed) ? value : valueOf(each)));
        return words;
    }

    private static String valueOf(ArgSpec parameter) {
        return parameter.type().isEnum()
                ? parameter.type().getEnumConstants()[0].toString()
                : parameter.typeInfo().isMap() ? "1=1" : "1";
    }

    @Test
    void everyCommand_thatIsExemptAsReading_sendsNoMutation() throws Exception {
        try (FakeRegistry fake = new FakeRegistry(directory)) {
            Cli reader =
                    new Cli(directory).with("OMNIRELAY_CONTEXT", fake.context().toString());
            EveryCommand.in(directory).stream()
                    .filter(sample -> !EmptyValues.changesSomething(sample.spec()))
                    .forEach(sample -> reader.run(sample.with()));

            assertThat(fake.calls())
                    .isNotEmpty()
                    .noneMatch(call -> Commands.isMutation(call.request().getDescriptorForType()));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            mesh peers drain --yes -l                                      | ''        | --selector is empty
            mesh peers drain --yes -l                                      | 'zone=a,' | has an empty condition
            mesh peers drain --yes -l                                      | tier!=    | no value after !=
            mesh shards rebalance cancel --yes                             | ''        | PLAN is empty
            mesh access bindings create --principal p --role r --namespace | ,         | --namespace is empty
            mesh peers cordon a --context                                  | ''        | --context is empty
            """)
    void emptyValue_isRefusedBeforeAnyCall(String command, String value, String message) {
        List<String> words = new ArrayList<>(Arrays.asList(command.split(" ")));
        words.add(value);

        Cli.Result result = cli.run(words.toArray(String[]::new));

        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).contains(message);
        assertThat(registry.server().calls()).isEmpty();
    }

    @Test
    void emptyValue_thatWidensNoChange_isAccepted() {
        cli.ok("mesh", "peers", "create", "a", "--zone", "", "--label", "k=", "--reason", "");

        assertThat(cli.ok("mesh", "peers", "list", "-l", "", "-o", "name")).isEqualTo("a\n");
        assertThat(cli.ok("mesh", "peers", "drain", "-l", "k=", "--dry-run")).contains("would drain a");
    }
}
