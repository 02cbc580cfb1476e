package io.meshkit.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * A parser to fuzz.
 *
 * @param name   unique among all modules
 * @param errors the exceptions with which the parser is documented to reject an input
 * @param seeds  valid inputs, from which the fuzzer derives others
 */
public record FuzzTarget(String name, Parser<byte[]> parser, List<Class<?>> errors, List<byte[]> seeds) {

    /** Reads one input. */
    public interface Parser<T> {
        void parse(T input) throws Exception;
    }

    public static FuzzTarget ofBytes(String name, Parser<byte[]> parser) {
        return new FuzzTarget(name, parser, List.of(), List.of());
    }

    public static FuzzTarget ofText(String name, Parser<String> parser) {
        return ofBytes(name, bytes -> parser.parse(new String(bytes, UTF_8)));
    }

    public static FuzzTarget ofFile(String name, Parser<Path> parser) {
        return ofBytes(name, bytes -> {
            Path file = Files.createTempFile(name, null);
            try {
                parser.parse(Files.write(file, bytes));
            } finally {
                Files.delete(file);
            }
        });
    }

    public FuzzTarget rejectsWith(Class<?>... documented) {
        return new FuzzTarget(name, parser, List.of(documented), seeds);
    }

    public FuzzTarget seeds(byte[]... inputs) {
        return new FuzzTarget(name, parser, errors, List.of(inputs));
    }

    public FuzzTarget seeds(String... inputs) {
        return seeds(Stream.of(inputs).map(text -> text.getBytes(UTF_8)).toArray(byte[][]::new));
    }

    /** Parses the input, and passes on every exception that is not a documented one. */
    void run(byte[] input) throws Exception {
        try {
            parser.parse(input);
        } catch (Exception e) {
            if (errors.stream().noneMatch(error -> error.isInstance(e))) {
                throw e;
            }
        }
    }
}
