package io.meshkit.domain;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Set;
import java.util.stream.Collectors;

/** The texts in {@code stored-texts.txt}, which are replicated data and therefore must not be reworded. */
final class StoredTexts {
    /** In the form of the constants in a class file, where a control character marks each concatenated value. */
    static final Set<String> ALL = read();

    private StoredTexts() {}

    private static Set<String> read() {
        try (InputStream file = StoredTexts.class.getResourceAsStream("stored-texts.txt")) {
            return new String(file.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                    .map(line -> line.replace("{}", "\u0001"))
                    .collect(Collectors.toUnmodifiableSet());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
