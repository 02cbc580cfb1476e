package io.meshkit.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * The base of the {@code *FuzzTest} classes, and the entry point that {@code .ci/checks/fuzz} gives to Jazzer. Jazzer finds its two
 * methods by their names, so no module depends on it. A normal build only checks the seeds.
 */
public abstract class FuzzTargets {
    private static FuzzTarget fuzzed;

    protected abstract List<FuzzTarget> targets() throws Exception;

    /** A fuzzer that starts from rejected inputs may never get past the parser's first check. */
    @Test
    void seeds_areAccepted() throws Exception {
        for (FuzzTarget target : targets()) {
            assertThat(target.seeds()).as(target.name()).isNotEmpty();
            for (byte[] seed : target.seeds()) {
                assertThatCode(() -> target.parser().parse(seed))
                        .as(target.name())
                        .doesNotThrowAnyException();
            }
        }
    }

    /**
     * Writes the seeds of each target into a directory of its name, and prints its class and its name.
     *
     * @param args the parent of those directories, and the names of subclasses
     */
    public static void main(String[] args) throws Exception {
        for (String type : List.of(args).subList(1, args.length)) {
            for (FuzzTarget target : targetsOf(type)) {
                Path directory = Files.createDirectories(Path.of(args[0], target.name()));
                for (int i = 0; i < target.seeds().size(); i++) {
                    Files.write(directory.resolve("seed-" + i), target.seeds().get(i));
                }
                System.out.println("target " + type + " " + target.name());
            }
        }
    }

    /** @param args the name of a subclass, and the name of one of its targets */
    public static void fuzzerInitialize(String[] args) throws Exception {
        fuzzed = targetsOf(args[0]).stream()
                .filter(target -> target.name().equals(args[1]))
                .findFirst()
                .orElseThrow();
    }

    public static void fuzzerTestOneInput(byte[] input) throws Exception {
        fuzzed.run(input);
    }

    private static List<FuzzTarget> targetsOf(String type) throws Exception {
        return Class.forName(type)
                .asSubclass(FuzzTargets.class)
                .getConstructor()
                .newInstance()
                .targets();
    }
}
