package io.meshkit.raft.identity;

import io.meshkit.raft.StartupException;
import io.meshkit.storage.CorruptionException;
import io.meshkit.storage.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rebuilds the small files that describe a data directory, so that damage to them does not cost the member its log and
 * store. The directory {@code spare} has a copy of {@code identity} and {@code starts}, which cannot be derived from
 * anything else. The caller must hold the data directory's lock.
 */
final class AuxiliaryFiles {
    static final String SPARE_DIRECTORY = "spare";

    private static final Logger LOG = LoggerFactory.getLogger(AuxiliaryFiles.class);

    /** Reads one of the files from a directory, and throws {@link CorruptionException} if it is damaged. */
    private interface Parser {
        void parse(Path directory) throws StartupException, IOException;
    }

    private AuxiliaryFiles() {}

    /** Returns the directory for the copies, which it creates if necessary. */
    static Path spareDirectory(Path directory) throws IOException {
        Path spare = directory.resolve(SPARE_DIRECTORY);
        DurableFiles.createDirectory(spare);
        return spare;
    }

    /** Rebuilds what it can. A file that stays damaged is reported when it is read. */
    static void rebuild(Path directory) throws StartupException, IOException {
        restore(directory, Identity.FILE, Identity::read);
        restore(directory, StartsFile.HISTORY_FILE, StartsFile::readHistory);
        try {
            KnownIncarnations.read(directory);
        } catch (CorruptionException e) {
            Files.delete(e.file());
            LOG.warn(
                    "CORRUPTION: {}. It will be rebuilt from the other members' reports. Check this disk",
                    e.getMessage());
        }
    }

    private static void restore(Path directory, String name, Parser parser) throws StartupException, IOException {
        Path spare = directory.resolve(SPARE_DIRECTORY);
        if (!isIntact(directory, name, parser) && isIntact(spare, name, parser)) {
            DurableFiles.replace(directory.resolve(name), Files.readAllBytes(spare.resolve(name)));
            LOG.warn(
                    "CORRUPTION: {} was damaged or missing, and was rebuilt from its copy. Check this disk",
                    directory.resolve(name));
        }
    }

    private static boolean isIntact(Path directory, String name, Parser parser) throws StartupException, IOException {
        try {
            parser.parse(directory);
            return Files.exists(directory.resolve(name));
        } catch (CorruptionException e) {
            return false;
        }
    }
}
