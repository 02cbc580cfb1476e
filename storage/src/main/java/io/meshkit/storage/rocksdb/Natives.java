package io.meshkit.storage.rocksdb;

import io.meshkit.storage.DurableFiles;
import io.meshkit.storage.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Loads RocksDB's native library, and closes native objects without throwing. */
final class Natives {
    private static final Logger log = LoggerFactory.getLogger(Natives.class);

    /** The system property that names a directory for unpacking the library. */
    private static final String WORKDIR_PROPERTY = "meshkit.rocksdb.native.workdir";

    private static boolean loaded;

    private Natives() {}

    /** Loads the library, unless it is already loaded. */
    static synchronized void load() {
        if (!loaded) {
            SystemMessages.useEnglish();
        }
        String parent = System.getProperty(WORKDIR_PROPERTY);
        if (parent != null && !loaded) {
            unpackAndLoad(Path.of(parent));
        }
        RocksDB.loadLibrary();
        loaded = true;
    }

    /** Unpacks into a new subdirectory, because RocksDB uses a fixed file name that processes must not share. */
    private static void unpackAndLoad(Path parent) {
        try {
            Path directory = Files.createTempDirectory(parent, "rocksdb");
            try {
                NativeLibraryLoader.getInstance().loadLibrary(directory.toString());
            } finally {
                DurableFiles.deleteTree(directory);
            }
        } catch (IOException e) {
            throw new StorageException(
                    "cannot unpack RocksDB's native library into " + parent + ": " + e + ". Set the system property "
                            + WORKDIR_PROPERTY + " to a writable directory",
                    e);
        }
    }

    /** Closes the resource. A failure is only logged, so that the caller goes on to close its other resources. */
    static void close(AutoCloseable resource) {
        try {
            resource.close();
        } catch (Exception e) {
            log.warn(
                    "Failed to close RocksDB's {}; its native memory may leak until the process exits. No"
                            + " action is needed unless this repeats",
                    resource.getClass().getSimpleName(),
                    e);
        }
    }
}
