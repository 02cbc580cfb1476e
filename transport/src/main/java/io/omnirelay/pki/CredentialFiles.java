package io.omnirelay.pki;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;

/**
 * Replaces a key and its certificate together, under names that stay: a reader, even after a crash in between,
 * finds two that belong together.
 *
 * <p>Each pair has a directory of its own, and both names are symbolic links through one more, which is replaced in one
 * step. A directory in which they are plain files is brought into that form first. The pair before the one in use is
 * kept, for readers that are between the two files. One writer at a time.
 */
public final class CredentialFiles {
    private final String current;
    private final String pair;
    private final Path directory;
    private final String keyName;
    private final String certificateName;

    public CredentialFiles(Path directory, String keyName, String certificateName) {
        this(directory, keyName, certificateName, "");
    }

    /** @param of tells this pair from others in the same directory; for example {@code client-} */
    public CredentialFiles(Path directory, String keyName, String certificateName, String of) {
        this.current = "." + of + "current";
        this.pair = "." + of + "certificate-";
        this.directory = directory;
        this.keyName = keyName;
        this.certificateName = certificateName;
    }

    /**
     * @param before of the pair that is there, for the name of its directory
     * @param after  of the new one; another
     */
    public void replace(String before, String after, String key, String certificate) throws IOException {
        if (!isLink(current) || !isLink(keyName) || !isLink(certificateName)) {
            write(before, read(keyName), read(certificateName));
            link(current, pair + before);
            // Each of the two steps leaves what is read as it is.
            link(keyName, current + "/" + keyName);
            link(certificateName, current + "/" + certificateName);
        }
        Path inUse = Files.readSymbolicLink(directory.resolve(current));
        write(after, key, certificate);
        link(current, pair + after);
        forgetAllBut(List.of(inUse.toString(), pair + after));
    }

    private String read(String name) throws IOException {
        return Files.readString(directory.resolve(name));
    }

    private void write(String serial, String key, String certificate) throws IOException {
        Path fresh = directory.resolve(pair + serial);
        SecretFiles.createDirectories(fresh);
        SecretFiles.write(fresh.resolve(keyName), key);
        SecretFiles.write(fresh.resolve(certificateName), certificate);
    }

    private boolean isLink(String name) {
        return Files.isSymbolicLink(directory.resolve(name));
    }

    /** In one step: the name is never missing. */
    private void link(String name, String target) throws IOException {
        Path temporary = directory.resolve(name.startsWith(".") ? name + ".new" : "." + name + ".new");
        Files.deleteIfExists(temporary);
        Files.createSymbolicLink(temporary, Path.of(target));
        Files.move(
                temporary,
                directory.resolve(name),
                StandardCopyOption.ATOMIC_MOVE,
                StandardCopyOption.REPLACE_EXISTING);
    }

    private void forgetAllBut(List<String> kept) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path entry : entries.toList()) {
                String name = entry.getFileName().toString();
                if (name.startsWith(pair) && !kept.contains(name)) {
                    delete(entry);
                }
            }
        }
    }

    private static void delete(Path old) throws IOException {
        try (Stream<Path> files = Files.list(old)) {
            files.forEach(file -> {
                try {
                    Files.delete(file);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        Files.delete(old);
    }
}
