package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.testing.Samples;
import io.meshkit.testing.Slow;
import io.meshkit.v1.CanIResponse;
import io.omnirelay.cli.EveryCommand.Sample;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks how every command treats the common options, by observing the effect of an invalid value. */
@Order(1)
@Slow
class CommonOptionsTest {
    private static final Map<String, String> WRONG = new LinkedHashMap<>(Map.of(
            "--context", "/no/such/quorum",
            "--timeout", "never",
            "--consistency", "never",
            "--transport", "pigeon",
            "--node", "nobody",
            "--output", "poem"));

    @TempDir
    Path directory;

    private FakeRegistry registry;
    private Cli cli;

    @BeforeEach
    void start() throws Exception {
        registry = new FakeRegistry(directory);
        registry.on("CanI", q -> CanIResponse.newBuilder().setAllowed(true).build());
        cli = new Cli(directory).with("OMNIRELAY_CONTEXT", registry.context().toString());
    }

    @AfterEach
    void stop() throws Exception {
        registry.close();
    }

    /** Else a person reads of an option that does nothing, or a script does not learn that it did nothing. */
    @Test
    @Tag(Samples.TAG)
    void options_areUsed_orLeaveTheHelpAndSaySo() throws Exception {
        List<String> wrong = new ArrayList<>();
        for (Sample sample : Samples.of(EveryCommand.in(directory))) {
            if (sample.path().equals("completion")) {
                continue;
            }
            int before = registry.calls().size();
            Cli.Result usual = cli.run(sample.with());
            boolean calls = registry.calls().size() > before;
            String help = cli.run(sample.with("--help")).out();
            for (Map.Entry<String, String> option : WRONG.entrySet()) {
                String name = option.getKey();
                Cli.Result result = cli.run(sample.with(name, option.getValue()));
                boolean noted = result.err().contains("note: " + name + " has no effect");
                boolean shown = help.contains(name + "=");
                boolean refused = result.exitCode() == 2 && result.err().contains(option.getValue());
                if (shown == noted) {
                    wrong.add(
                            sample + " " + name + (shown ? " is in its help, and said to do nothing" : " is nowhere"));
                } else if (shown && calls && !refused) {
                    wrong.add(sample + " " + name + " does nothing, but is in its help");
                } else if (!shown && result.exitCode() != usual.exitCode()) {
                    wrong.add(sample + " " + name + " is not in its help, but does something: " + result.err());
                }
            }
            boolean traced = cli.run(sample.with("-v")).err().contains("node=node-1");
            if (calls && traced != help.contains("--verbose")) {
                wrong.add(sample + " --verbose " + (traced ? "is not in its help" : "does nothing"));
            }
        }
        assertThat(wrong).isEmpty();
    }

    /** A reason may begin with a dash: whatever follows the name of an option is its value. */
    @Test
    @Tag(Samples.TAG)
    void texts_mayLookLikeOptions() throws Exception {
        List<String> wrong = new ArrayList<>();
        for (Sample sample : Samples.of(EveryCommand.in(directory))) {
            for (var option : sample.spec().options()) {
                if (option.arity().max() == 0 || option.type() != String.class) {
                    continue;
                }
                for (String name : option.names()) {
                    for (String[] typed : List.of(
                            new String[] {name + "=-v"}, new String[] {name, "-v"}, new String[] {name, "--json"})) {
                        String value = typed[typed.length - 1].replaceFirst(".*=", "");
                        try {
                            sample.spec().root().commandLine().parseArgs(arguments(sample, typed));
                            if (!value.equals(option.getValue())) {
                                wrong.add(sample + " " + String.join(" ", typed) + " is " + option.getValue());
                            }
                        } catch (picocli.CommandLine.ParameterException e) {
                            wrong.add(sample + " " + String.join(" ", typed) + ": " + e.getMessage());
                        }
                    }
                }
            }
        }
        assertThat(wrong).isEmpty();
    }

    /** The usual ones without the option, which may be given once, and then what is typed. */
    private static String[] arguments(Sample sample, String... typed) {
        List<String> arguments = new ArrayList<>(sample.arguments());
        for (String name :
                sample.spec().findOption(typed[0].replaceFirst("=.*", "")).names()) {
            int at = arguments.indexOf(name);
            if (at >= 0) {
                arguments.subList(at, at + 2).clear();
            }
        }
        arguments.addAll(List.of(typed));
        return arguments.toArray(String[]::new);
    }
}
