package io.omnirelay.tools;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.process.ExternalPrograms.Outcome;
import io.meshkit.process.Omnirelay;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the distribution that was just built, with and without its test tools. */
@Tag("core")
@Timeout(120)
class ToolsIT {
    private static final Path DISTRIBUTION = Path.of("../../cli/target/dist").toAbsolutePath();

    @ParameterizedTest
    @ValueSource(strings = {"bench", "chaos"})
    void installedTool_printsItsOwnHelp(String tool) throws IOException {
        assertThat(Omnirelay.launcherIn(DISTRIBUTION).run(tool, "--help")).startsWith("Usage: omnirelay " + tool);
    }

    @Test
    void missingTool_namesThePackageToInstall(@TempDir Path home) throws IOException {
        Files.createSymbolicLink(home.resolve("lib"), DISTRIBUTION.resolve("lib"));
        Files.copy(
                DISTRIBUTION.resolve("bin/omnirelay"),
                Files.createDirectory(home.resolve("bin")).resolve("omnirelay"),
                StandardCopyOption.COPY_ATTRIBUTES);

        Outcome outcome = Omnirelay.launcherIn(home).tryRun("jepsen", "run");

        assertThat(outcome.exitCode()).isEqualTo(2);
        assertThat(outcome.output()).contains("omnirelay jepsen", "not installed", "meshkit-registry");
    }

    @Test
    void jarsOfTheTools_areApartFromThoseOfTheProduct() throws IOException {
        List<String> product = files("lib");
        List<String> tools = files("tools");

        assertThat(tools).doesNotContainAnyElementsOf(product);
        for (String prefix :
                List.of("meshkit-jepsen", "meshkit-bench", "meshkit-process", "jetcd", "vertx", "zookeeper", "jmh")) {
            assertThat(tools).as(prefix).anyMatch(name -> name.startsWith(prefix));
            assertThat(product).noneMatch(name -> name.startsWith(prefix));
        }
    }

    private static List<String> files(String directory) throws IOException {
        try (Stream<Path> files = Files.list(DISTRIBUTION.resolve(directory))) {
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }
}
