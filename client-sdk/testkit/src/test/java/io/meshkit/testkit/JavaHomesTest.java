package io.meshkit.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class JavaHomesTest {
    @TempDir
    Path directory;

    private Path home(String name, String release) throws IOException {
        Path home = Files.createDirectory(directory.resolve(name));
        Files.writeString(home.resolve("release"), release);
        return home;
    }

    @Test
    void version_isReadFromTheReleaseFile() throws Exception {
        assertThat(JavaHomes.version(home("a", "IMPLEMENTOR=\"x\"\nJAVA_VERSION=\"25.0.1\"\n")))
                .isEqualTo(25);
        assertThat(JavaHomes.version(home("b", "JAVA_VERSION=\"1.8.0_412\"\n"))).isEqualTo(1);
        assertThat(JavaHomes.version(home("c", "JAVA_VERSION=\"26-ea\"\n"))).isEqualTo(26);
        assertThat(JavaHomes.version(home("d", "nothing"))).isZero();
        assertThat(JavaHomes.version(directory.resolve("none"))).isZero();
    }

    @Test
    void newest_isOneThatIsNewEnough() throws Exception {
        Path old = home("17", "JAVA_VERSION=\"17.0.9\"\n");
        Path first = home("25", "JAVA_VERSION=\"25\"\n");
        Path second = home("27", "JAVA_VERSION=\"27.0.1\"\n");
        assertThat(JavaHomes.newest(List.of(old))).isNull();
        assertThat(JavaHomes.newest(List.of(old, second, first))).isEqualTo(second);
    }

    private Path javaIn(String name) throws IOException {
        return Files.createFile(
                Files.createDirectories(directory.resolve(name).resolve("bin")).resolve("java"));
    }

    @Test
    void onPath_findsHomesInOrder() throws Exception {
        String searchPath = String.join(
                File.pathSeparator,
                javaIn("25").getParent().toString(),
                directory.resolve("none").toString(),
                javaIn("17").getParent().toString());
        Path root = directory.toRealPath();
        assertThat(JavaHomes.onPath(searchPath)).containsExactly(root.resolve("25"), root.resolve("17"));
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Creating a symbolic link needs a privilege on Windows.")
    void onPath_followsLinks() throws Exception {
        Path links = Files.createDirectory(directory.resolve("links"));
        Files.createSymbolicLink(links.resolve("java"), javaIn("25"));
        assertThat(JavaHomes.onPath(links.toString()))
                .containsExactly(directory.toRealPath().resolve("25"));
    }

    @Test
    void toolchains_nameHomes() throws Exception {
        Path file = Files.writeString(directory.resolve("toolchains.xml"), """
                <toolchains><toolchain><type>jdk</type>
                  <configuration><jdkHome> /jdks/25 </jdkHome></configuration></toolchain>
                  <toolchain><configuration><jdkHome>/jdks/17</jdkHome></configuration></toolchain></toolchains>
                """);
        assertThat(JavaHomes.toolchains(file)).containsExactly(Path.of("/jdks/25"), Path.of("/jdks/17"));
        assertThat(JavaHomes.toolchains(directory.resolve("none"))).isEmpty();
    }
}
