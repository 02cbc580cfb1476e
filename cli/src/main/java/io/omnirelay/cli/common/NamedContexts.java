package io.omnirelay.cli.common;

import io.omnirelay.cli.output.Streams;
import io.omnirelay.pki.SecretFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Stores the CLI's named contexts, which users create with {@code omnirelay context create}. As in kubectl, a context
 * selects endpoints and credentials; here it is a client.yaml file. For each context, the directory has a file with the
 * context's name that contains the path of its client.yaml.
 */
public record NamedContexts(Path directory) {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,127}");

    /** Returns the store in the user's CLI state directory, which the environment variables determine. */
    public static NamedContexts of(Streams streams) {
        return new NamedContexts(StateDirectory.of(streams.environment()).path().resolve("contexts"));
    }

    public static boolean isValidName(String text) {
        return NAME.matcher(text).matches();
    }

    /** Returns the path of the named context's client.yaml, which may have been deleted. */
    public Optional<Path> find(String name) {
        try {
            return isValidName(name) && Files.isRegularFile(directory.resolve(name))
                    ? Optional.of(
                            Path.of(Files.readString(directory.resolve(name)).strip()))
                    : Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public SortedMap<String, Path> all() {
        SortedMap<String, Path> all = new TreeMap<>();
        String[] names = directory.toFile().list();
        for (String name : names == null ? new String[0] : names) {
            find(name).ifPresent(file -> all.put(name, file));
        }
        return all;
    }

    /** Returns the alphabetically first name that refers to the file, if any. */
    public Optional<String> nameOf(Path clientYaml) {
        return all().entrySet().stream()
                .filter(context -> context.getValue().equals(clientYaml))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    public void put(String name, Path clientYaml) throws IOException {
        SecretFiles.createDirectories(directory);
        SecretFiles.write(directory.resolve(name), clientYaml + "\n");
    }

    public void remove(String name) throws IOException {
        Files.delete(directory.resolve(name));
    }
}
