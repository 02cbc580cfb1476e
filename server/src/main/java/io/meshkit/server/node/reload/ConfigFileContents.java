package io.meshkit.server.node.reload;

import io.meshkit.server.runtime.config.ConfigSources;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Reads the raw contents of the server's configuration files, so that {@link Reloader} can detect changes. */
final class ConfigFileContents {
    private ConfigFileContents() {}

    /** Returns each file's text by path. For an unreadable file, the error takes the place of the text. */
    static Map<String, String> readAll(ConfigSources sources) {
        Map<String, String> contents = new TreeMap<>();
        Stream.concat(Stream.ofNullable(sources.file()), Stream.ofNullable(sources.environmentFile()))
                .forEach(file -> contents.put(file.toString(), read(file)));
        return contents;
    }

    private static String read(Path file) {
        try {
            // This charset accepts any bytes. Invalid UTF-8 is rejected when the file is loaded.
            return new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return String.valueOf(e);
        }
    }
}
