package io.meshkit.spring;

import io.meshkit.v1.ConfigDocument;
import io.omnirelay.internal.files.TemporaryFile;
import io.omnirelay.internal.files.TemporaryFile.Access;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A disk cache of the config documents imported with {@code spring.config.import}, which lets the application start
 * while the registry is unreachable. It stores each document's last good version, or the fact that it did not exist, in
 * a file that only its owner can read.
 */
final class ConfigCache {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigCache.class);

    private final Path directory;

    ConfigCache(Path directory) {
        this.directory = directory;
    }

    /** Returns the cached document, or empty if there is no readable copy. */
    Optional<ConfigDocument> read(String name) {
        try (var in = Files.newInputStream(file(name))) {
            // The length prefix makes parsing fail for a truncated file.
            return Optional.ofNullable(ConfigDocument.parseDelimitedFrom(in))
                    .filter(document -> document.getName().equals(name));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Replaces the copy atomically. A failure is only logged, because the running application does not need the copy. */
    void write(ImportedDocument imported) {
        if (!imported.isFromRegistry()) {
            return;
        }
        ConfigDocument document = imported.document();
        try {
            Files.createDirectories(directory);
            Path file = file(document.getName());
            try (TemporaryFile temporaryFile = TemporaryFile.createNextTo(file, Access.OWNER_ONLY)) {
                document.writeDelimitedTo(temporaryFile.output());
                temporaryFile.moveTo(file);
            }
        } catch (IOException e) {
            LOG.warn(
                    "Failed to save config document {} in meshkit.config.cache-directory {}: {}. A start during"
                            + " a registry outage may fail or use older values. Check that the directory is"
                            + " writable and has free space.",
                    document.getName(),
                    directory,
                    e.toString());
        }
    }

    private Path file(String name) {
        return directory.resolve(name + ".binpb");
    }
}
