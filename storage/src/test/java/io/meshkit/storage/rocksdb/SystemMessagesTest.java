package io.meshkit.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a process in a German locale, without the launcher. */
class SystemMessagesTest {
    private static final Path C_LOCALE = Path.of("/usr/lib/locale/C.utf8");

    @Test
    void unreadableFile_isDamage_andChildProgramsKeepTheLocale(@TempDir Path locales) throws Exception {
        assumeTrue(Files.isDirectory(C_LOCALE), "needs glibc");
        // The name of a locale alone selects the language of the messages.
        Path link = Files.createSymbolicLink(locales.resolve("de_DE.UTF-8"), C_LOCALE);
        ProcessBuilder builder = new ProcessBuilder(
                        ProcessHandle.current().info().command().orElseThrow(),
                        "--enable-native-access=ALL-UNNAMED",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Scrub.class.getName())
                .redirectError(Redirect.INHERIT);
        builder.environment().put("LOCPATH", locales.toString());
        builder.environment().put("LC_ALL", "de_DE.UTF-8");
        builder.environment().put("LANGUAGE", "de");

        List<String> lines;
        try (Stream<String> output = builder.start().inputReader().lines()) {
            lines = output.toList();
        } finally {
            Files.delete(link);
        }

        assertThat(lines).hasSize(3);
        assumeFalse(lines.getFirst().contains("Input/output error"), "needs glibc's German messages");
        assertThat(lines.get(1)).contains("CorruptionException", "the disk cannot read it");
        assertThat(lines.get(2)).isEqualTo("de_DE.UTF-8");
    }

    static final class Scrub {
        private Scrub() {}

        public static void main(String[] arguments) throws IOException, InterruptedException {
            // Reading the start of this file always fails with EIO.
            TableFile file = new TableFile(Path.of("/proc/self/mem"), 0, OptionalInt.of(0));
            System.out.println(catchThrowable(() -> file.verify(bytes -> {})));
            Natives.load();
            System.out.println(catchThrowable(() -> file.verify(bytes -> {})));
            new ProcessBuilder("printenv", "LC_ALL").inheritIO().start().waitFor();
        }
    }
}
