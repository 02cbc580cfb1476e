package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.api.RegistryException;
import io.meshkit.jepsen.cluster.Distribution;
import io.omnirelay.cli.installation.AotCache;
import io.omnirelay.cli.installation.Installation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProgramTest {
    private final Program jepsen = Program.ALL.stream()
            .filter(program -> program.name().equals("jepsen"))
            .findFirst()
            .orElseThrow();

    @TempDir
    Path directory;

    @Test
    void command_namesTheCacheOfNodes_whileItFitsAndIsWanted() throws IOException {
        write("lib/meshkit-server.jar", "one");
        write("lib/omnirelay-cli.jar", "one");
        write("runtime/lib/modules", "");
        Installation installation =
                new Installation(write("runtime/bin/java", "").toString(), "", Optional.of(home()));
        AotCache cache = installation.aotCache(Installation.SERVER).orElseThrow();
        write("aot/server.aot", "");
        write("aot/server.aot.made-of", cache.sources().fingerprint().orElseThrow());
        String none = Distribution.cacheProperty(List.of());

        assertThat(jepsen.command(installation, List.of(), Map.of()))
                .contains("-Domnirelay.home=" + home(), Distribution.cacheProperty(cache.flags(Map.of())))
                .doesNotContain(none);
        assertThat(jepsen.command(installation, List.of(), Map.of(AotCache.VARIABLE, "off")))
                .contains(none);
        write("lib/meshkit-server.jar", "another");
        assertThat(jepsen.command(installation, List.of(), Map.of())).contains(none);
    }

    @Test
    void command_withoutTheServersJar_namesThePackageToInstall() throws IOException {
        Program server = Program.ALL.getFirst();
        Installation installation = new Installation("java", "", Optional.of(home()));
        write("lib/omnirelay-cli-1.0.jar", "");

        assertThatThrownBy(() -> server.command(installation, List.of("run"), Map.of()))
                .isInstanceOfSatisfying(
                        RegistryException.class,
                        e -> assertThat(e.detail().getHint()).contains("Install the package meshkit-registry"));
        write("lib/meshkit-server-1.0.jar", "");
        assertThat(server.command(installation, List.of("run"), Map.of())).endsWith(Installation.SERVER);
    }

    private Path home() {
        return directory.resolve("my registry");
    }

    private Path write(String name, String text) throws IOException {
        Path file = home().resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text);
    }
}
