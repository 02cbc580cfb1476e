package io.omnirelay.cli.output;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FailureRecordingStreamTest {
    private static final Path C_LOCALE = Path.of("/usr/lib/locale/C.utf8");

    @ParameterizedTest
    @ValueSource(strings = {"en_US.UTF-8", "de_DE.UTF-8", "ja_JP.UTF-8"})
    void closedPipe_isNoLoss_butAFullDiskIs(String locale, @TempDir Path locales) throws IOException {
        assumeTrue(Files.isDirectory(C_LOCALE), "needs glibc");
        // The name of a locale alone selects the language of the messages.
        Path link = Files.createSymbolicLink(locales.resolve(locale), C_LOCALE);
        ProcessBuilder builder = new ProcessBuilder(
                ProcessHandle.current().info().command().orElseThrow(),
                "-cp",
                System.getProperty("java.class.path"),
                EndlessWriter.class.getName());
        builder.environment().put("LOCPATH", locales.toString());
        builder.environment().put("LC_ALL", locale);

        Process process = builder.start();
        process.getInputStream().close();

        try (Stream<String> lines = process.errorReader().lines()) {
            assertThat(lines).endsWith("lost: false", "lost: true");
        } finally {
            Files.delete(link);
        }
    }

    static final class EndlessWriter {
        private EndlessWriter() {}

        public static void main(String[] arguments) throws IOException {
            for (var target : List.of(new FileOutputStream(FileDescriptor.out), new FileOutputStream("/dev/full"))) {
                FailureRecordingStream stream = new FailureRecordingStream(target);
                PrintStream out = new PrintStream(stream);
                while (!out.checkError()) {
                    out.println("line");
                }
                System.err.println("lost: " + (stream.lossReason() != null));
            }
        }
    }
}
