package io.omnirelay.cli.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnirelay.cli.Cli;
import java.nio.file.Path;
import java.util.List;

/** An empty quorum of one node of today's build. */
final class NewQuorum implements AutoCloseable {
    private final Path state;
    private final Cli cli;

    /** Does not start it yet, so that a quorum that starts only in part is closed too. */
    NewQuorum(Path state) {
        this.state = state;
        this.cli = new Cli(state);
    }

    void up(int basePort) {
        ok("quorum", "up", "--nodes", "1", "--base-port", Integer.toString(basePort), "--wait", "180");
    }

    Path directory() {
        return state.resolve("quorum");
    }

    /** Runs a command that must succeed, and returns its output. */
    String ok(String... args) {
        Cli.Result result = cli.run(args);
        assertThat(result.exitCode()).as("%s: %s", List.of(args), result.err()).isZero();
        return result.out();
    }

    @Override
    public void close() {
        cli.run("quorum", "down");
    }
}
