package io.meshkit.process;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/**
 * Builds the program that emulates {@link Conditions} in a temporary directory, which is deleted on close. It replaces
 * netem, which many kernels lack, and {@code LD_PRELOAD}, which does not reach programs written in Go.
 */
final class ConditionsHelper implements AutoCloseable {
    private static final String SCRIPT = "conditions.sh";
    private static final String SOURCE = "conditions.c";
    private static final String PROGRAM = "conditions";

    private final Path directory;
    private final Cleanup cleanup;

    ConditionsHelper() throws IOException {
        directory = Files.createTempDirectory("meshkit-conditions-");
        cleanup = new Cleanup("delete-conditions-helper", this::deleteFiles);
    }

    /** Compiles the program, and returns the arguments that precede a command to run it under the conditions. */
    List<String> build(Conditions conditions) throws IOException {
        String program = directory.resolve(PROGRAM).toString();
        ExternalPrograms.run("gcc", "-O2", "-o", program, extract(SOURCE));
        return List.of(
                "sh",
                extract(SCRIPT),
                program,
                conditions.affectsNetwork() ? Conditions.DEVICE : "",
                Long.toString(conditions.roundTrip().toNanos() / 2),
                Double.toString(conditions.lossPercent()),
                Double.toString(conditions.megabits()),
                Long.toString(conditions.sync().toNanos()));
    }

    private String extract(String name) throws IOException {
        Path file = directory.resolve(name);
        try (InputStream resource = Objects.requireNonNull(ConditionsHelper.class.getResourceAsStream(name), name)) {
            Files.copy(resource, file);
        }
        return file.toString();
    }

    private void deleteFiles() throws IOException {
        for (String name : List.of(SCRIPT, SOURCE, PROGRAM)) {
            Files.deleteIfExists(directory.resolve(name));
        }
        Files.deleteIfExists(directory);
    }

    @Override
    public void close() {
        cleanup.close();
    }
}
