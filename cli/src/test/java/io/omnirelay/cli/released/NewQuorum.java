package io.omnirelay.cli.released;

import io.omnirelay.cli.Cli;
import io.omnirelay.cli.TestPorts;
import java.nio.file.Path;

/** An empty quorum of one node of today's build. */
final class NewQuorum implements AutoCloseable {
    private final Path state;
    private final Cli cli;

    /** Does not start it yet, so that a quorum that starts only in part is closed too. */
    NewQuorum(Path state) {
        this.state = state;
        this.cli = new Cli(state);
    }

    void up() {
        ok("quorum", "up", "--nodes", "1", "--base-port", Integer.toString(TestPorts.base(1)), "--wait", "180");
    }

    Path directory() {
        return state.resolve("quorum");
    }

    /** Runs a command that must succeed, and returns its output. */
    String ok(String... args) {
        return cli.ok(args);
    }

    @Override
    public void close() {
        cli.run("quorum", "down");
    }
}
