package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

class CommandTreeTest {
    @Command(name = "root")
    static class Root {}

    @Command(name = "get", aliases = "show")
    static class WithAlias {
        @Option(names = "--count")
        int count;
    }

    /** An alias must load the options too, although other commands are added with their names only. */
    @ParameterizedTest
    @ValueSource(strings = {"get", "show"})
    void addBelow_anyNameOfACommand_addsItInFull(String typed) {
        String[] arguments = {typed, "--count", "7"};
        CommandLine root = new CommandLine(new Root());
        CommandTree.forArguments(
                        CommandLine.defaultFactory(), Map.of(Root.class, List.of(WithAlias.class)), List.of(arguments))
                .addBelow(root, Root.class);

        WithAlias run =
                (WithAlias) root.parseArgs(arguments).subcommand().commandSpec().userObject();
        assertThat(run.count).isEqualTo(7);
    }
}
