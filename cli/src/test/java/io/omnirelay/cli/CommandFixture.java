package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** For each test, a command line and a {@link DomainRegistry} at the newest feature level. */
public abstract class CommandFixture {
    @TempDir
    protected Path directory;

    protected DomainRegistry registry;
    protected Cli cli;

    @BeforeEach
    void start() throws Exception {
        registry = new DomainRegistry(directory);
        cli = registry.cli(directory);
    }

    @AfterEach
    void stop() throws Exception {
        registry.close();
    }

    protected String file(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text).toString();
    }

    protected Cli.Result config(String... args) {
        return cli.run(
                Stream.concat(Stream.of("mesh", "config"), Stream.of(args)).toArray(String[]::new));
    }

    /** Runs a {@code mesh config} command that must succeed, and returns its output. */
    protected String ok(String... args) {
        Cli.Result result = config(args);
        assertThat(result.exitCode()).as(result.err()).isZero();
        return result.out();
    }
}
