package io.omnirelay.cli.nativeimage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The launcher script chooses between the native binary and the JVM. Here both are scripts that print their names. */
@EnabledOnOs(OS.LINUX)
class NativeLauncherTest {
    private Path home;

    @BeforeEach
    void install(@TempDir Path directory) throws IOException {
        home = directory.resolve("my registry");
        write("bin/omnirelay", Files.readString(Path.of("../omnirelay")));
        write("lib/meshkit-api.jar", "1");
        write("lib/omnirelay-cli.jar", "1");
        write("lib/meshkit-server.jar", "1");
        write("lib/netty-1.jar", "1");
        write("runtime/bin/java", "#!/bin/sh\necho jvm\n");
        write("native/omnirelay", "#!/bin/sh\necho native\n");
        shell("src/main/dist/native-made-of \"$DIST\" >\"$DIST/native/made-of\"");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--version",
                "mesh peers get agent",
                "mesh __complete",
                "mesh import mesh.yaml --dry-run",
                "--context run mesh -o json peers list",
                "mesh peers list -owide",
                "quorum status",
                "doctor",
                "mesh -vo json lock a true",
                "mesh agent",
                "mesh config sync a --exec=true",
                "mesh peers list -vw"
            })
    void command_runsNatively(String arguments) throws IOException {
        assertThat(shell("omnirelay " + arguments)).isEqualTo("native");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "omnirelay server run",
                "omnirelay quorum train",
                "omnirelay bench run",
                "omnirelay jepsen run",
                "JAVA_TOOL_OPTIONS=-Xmx1g omnirelay mesh agent",
                "omnirelay version <&-",
                "ulimit -v 8000000; omnirelay version",
                "OMNIRELAY_NATIVE=off omnirelay version",
                "OMNIRELAY_JAVA_OPTS=-Xmx1g omnirelay version"
            })
    void otherCommand_runsOnTheJvm(String command) throws IOException {
        assertThat(shell(command)).isEqualTo("jvm");
    }

    /** Health checks trust these CAs, and so do the programs that a command starts. */
    @Test
    void binary_getsTheCallersCertificateFile() throws IOException {
        write("native/omnirelay", "#!/bin/sh\necho \"${SSL_CERT_FILE-unset}\"\n");

        assertThat(shell("SSL_CERT_FILE=/company.pem omnirelay mesh agent")).isEqualTo("/company.pem");
        assertThat(shell("unset SSL_CERT_FILE; omnirelay mesh agent")).isEqualTo("unset");
    }

    @ParameterizedTest
    @ValueSource(strings = {"lib/omnirelay-cli.jar", "lib/netty-2.jar"})
    void binaryOfOtherJars_isNotUsed(String jar) throws IOException {
        write(jar, "2");

        assertThat(shell("omnirelay version")).isEqualTo("jvm");
    }

    @ParameterizedTest
    @ValueSource(strings = {"s/ld-linux/no-linux/", "s/libc.so/none.so/", "s/GLIBC_2/GLIBC_9/g", "d"})
    void binaryThatCannotStart_isSilentlyIgnored(String damage) throws IOException {
        shell("sed " + damage + " /bin/true >\"$DIST/native/omnirelay\"");

        assertThat(shell("omnirelay version")).isEqualTo("jvm");
    }

    @ParameterizedTest
    @ValueSource(strings = {"LANG=C", "LANG=xx_XX.UTF-8", "LANG=C.UTF-8 LC_TIME=xx_XX.UTF-8"})
    void jvm_getsUtf8LikeTheBinary(String locale) throws IOException {
        write("runtime/bin/java", "#!/bin/sh\nlocale charmap\n");

        assertThat(shell(locale + " OMNIRELAY_NATIVE=off omnirelay version")).isEqualTo("UTF-8");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "OMNIRELAY_NATIVE=all omnirelay server run",
                "JAVA_TOOL_OPTIONS=-Xmx1g omnirelay mesh run -- java",
                "rm -r \"$DIST/lib\" \"$DIST/runtime\"; omnirelay server run"
            })
    void nodeThatIsAskedFor_andWrapperOfAJavaProgram_runNatively(String command) throws IOException {
        assertThat(shell(command)).isEqualTo("native");
    }

    @Test
    void nativeNodes_withoutAUsableBinary_areRefused() throws IOException {
        write("lib/omnirelay-cli.jar", "2");

        assertThat(shell("OMNIRELAY_NATIVE=all omnirelay server run; echo $?"))
                .contains("needs a native binary")
                .endsWith("11");
    }

    @Test
    void argumentsThatTheBinaryWouldTake_areEscaped() throws IOException {
        write("native/omnirelay", "#!/bin/sh\nprintf '[%s]' \"$@\"\n");

        assertThat(shell("omnirelay mesh run -- java -Xmx1g '-Da=b c' '\\d' ''"))
                .endsWith("[mesh][run][--][java][\\-Xmx1g][\\-Da=b c][\\\\d][]");
    }

    @Test
    void copiedDistribution_stillUsesItsBinary() throws IOException {
        assertThat(shell("cp -R \"$DIST\" \"$DIST.copy\" && \"$DIST.copy/bin/omnirelay\" version"))
                .isEqualTo("native");
    }

    private String shell(String command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder("/bin/sh", "-c", command).redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().put("DIST", home.toString());
        builder.environment().put("PATH", home + "/bin:/usr/bin:/bin");
        return new String(builder.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    }

    private void write(String name, String text) throws IOException {
        Path file = home.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }
}
