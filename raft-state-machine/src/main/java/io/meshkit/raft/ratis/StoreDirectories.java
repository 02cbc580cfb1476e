package io.meshkit.raft.ratis;

import io.meshkit.raft.StartupException;
import io.meshkit.raft.StoreOpener;
import io.meshkit.storage.CorruptionException;
import io.meshkit.storage.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the directory of the live store, and replaces that store by a snapshot fetched from another member.
 *
 * <p>Each store has its own directory, which is never renamed while it is open. The file {@code LIVE} names the live
 * store and is replaced atomically, so that after a crash at any point it names a complete store:
 * <pre>
 * db/LIVE           g-0000000002
 * db/g-0000000002/  the live store
 * db/fetch/         a download in progress, useless after a restart
 * </pre>
 *
 * <p>Not thread-safe.
 */
final class StoreDirectories {
    private static final Logger LOG = LoggerFactory.getLogger(StoreDirectories.class);
    private static final String LIVE = "LIVE";
    private static final Pattern STORE_NAME = Pattern.compile("g-(\\d{10})");

    private final Path directory;

    StoreDirectories(Path directory) {
        this.directory = directory;
    }

    /**
     * Returns the live store's directory at startup, and deletes all other store directories.
     *
     * @throws StartupException if store directories exist but the live one is missing or unknown; nothing is deleted
     *     then
     */
    Path recover() throws StartupException, IOException {
        DurableFiles.createDirectory(directory);
        Path pointer = directory.resolve(LIVE);
        Optional<Path> onlyStore = onlyStore();
        if (onlyStore.isPresent()) {
            rebuildPointerIfDamaged(onlyStore.get());
        }
        boolean hasPointer = Files.exists(pointer);
        Path liveDirectory = hasPointer ? liveDirectory() : directory.resolve(directoryName(1));
        if (!(hasPointer && Files.isDirectory(liveDirectory)) && !stores().isEmpty()) {
            String missing = hasPointer
                    ? "the current one, " + liveDirectory.getFileName()
                    : "the file " + LIVE + ", which identifies the current one";
            throw StartupException.corrupted(pointer, directory + " contains store directories, but not " + missing);
        }
        if (!hasPointer) {
            DurableFiles.replace(pointer, directoryName(1));
        }
        for (Path entry : DurableFiles.list(directory)) {
            if (!entry.equals(liveDirectory) && !entry.equals(pointer)) {
                DurableFiles.deleteTree(entry);
            }
        }
        return liveDirectory;
    }

    private void rebuildPointerIfDamaged(Path store) throws IOException {
        try {
            requireLive();
        } catch (CorruptionException e) {
            DurableFiles.replace(directory.resolve(LIVE), store.getFileName().toString());
            LOG.warn("CORRUPTION: {}. The file was rebuilt. Check this disk", e.getMessage());
        }
    }

    /** Returns the store if there is exactly one. It is then the live one, even if {@code LIVE} is damaged. */
    Optional<Path> onlyStore() throws IOException {
        List<Path> stores = stores();
        return stores.size() == 1 ? Optional.of(stores.getFirst()) : Optional.empty();
    }

    private List<Path> stores() throws IOException {
        return DurableFiles.list(directory).stream()
                .filter(entry ->
                        STORE_NAME.matcher(entry.getFileName().toString()).matches())
                .toList();
    }

    /**
     * The directory that {@code LIVE} names.
     *
     * @throws CorruptionException if that file is missing or holds no such name
     */
    Path liveDirectory() throws IOException {
        Path pointer = directory.resolve(LIVE);
        if (Files.notExists(pointer)) {
            throw new CorruptionException(pointer, "the file is missing");
        }
        String name = Files.readString(pointer, StandardCharsets.ISO_8859_1).strip();
        if (!STORE_NAME.matcher(name).matches()) {
            throw new CorruptionException(pointer, "it does not contain the name of a store directory");
        }
        return directory.resolve(name);
    }

    /**
     * Returns the live store's directory, and checks that it exists. Thread-safe.
     *
     * @throws CorruptionException if it or the file {@code LIVE} is missing or damaged
     */
    Path requireLive() throws IOException {
        Path liveDirectory = liveDirectory();
        // Reads LIVE a second time, because installing a snapshot may have replaced the store since the first read.
        if (Files.notExists(liveDirectory) && liveDirectory.equals(liveDirectory())) {
            throw new CorruptionException(
                    directory.resolve(LIVE), "it refers to " + liveDirectory + ", which does not exist");
        }
        return liveDirectory;
    }

    /** Creates and returns an empty directory into which a snapshot can be downloaded. */
    Path createDownloadDirectory() throws IOException {
        Path downloadDirectory = directory.resolve(StoreOpener.FETCH_DIRECTORY);
        DurableFiles.deleteTree(downloadDirectory);
        DurableFiles.createDirectory(downloadDirectory);
        return downloadDirectory;
    }

    /** Makes the fetched store the live one, durably. The previous one is not deleted: it may be open. */
    Path makeLive(Path downloadDirectory) throws IOException {
        Matcher currentName = STORE_NAME.matcher(liveDirectory().getFileName().toString());
        if (!currentName.matches()) {
            throw new IOException("found no current store directory in " + directory);
        }
        Path newLiveDirectory = directory.resolve(directoryName(Long.parseLong(currentName.group(1)) + 1));
        DurableFiles.deleteTree(newLiveDirectory);
        DurableFiles.rename(downloadDirectory, newLiveDirectory);
        DurableFiles.replace(
                directory.resolve(LIVE), newLiveDirectory.getFileName().toString());
        return newLiveDirectory;
    }

    private static String directoryName(long generation) {
        return String.format(Locale.ROOT, "g-%010d", generation);
    }
}
