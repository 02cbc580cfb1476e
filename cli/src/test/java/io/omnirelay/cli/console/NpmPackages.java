package io.omnirelay.cli.console;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;

/** The packages of {@code src/test/npm/package.json}. */
final class NpmPackages {
    static final Path DIRECTORY = Path.of("target", "npm").toAbsolutePath();

    private NpmPackages() {}

    /** Returns the package's directory, or skips the test if it is not installed. */
    static Path assumeInstalled(String name) {
        Path installed = DIRECTORY.resolve("node_modules").resolve(name);
        assumeTrue(
                Files.isDirectory(installed), name + " is not installed (with Node.js 26: cli/src/test/npm/install)");
        return installed;
    }
}
