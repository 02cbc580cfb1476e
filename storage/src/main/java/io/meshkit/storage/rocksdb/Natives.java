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

/** Loads the native library and closes native objects. */
final class Natives {
    private static final Logger log = LoggerFactory.getLogger(Natives.class);

    /** A system property: where the library is unpacked instead of the temporary directory. */
    private static final String WORKDIR = "meshkit.rocksdb.native.workdir";

    private static boolean loaded;

    private Natives() {}

    /** Idempotent. */
    static synchronized void load() {
        String parent = System.getProperty(WORKDIR);
        if (parent != null && !loaded) {
            loadBelow(Path.of(parent));
        }
        RocksDB.loadLibrary();
        loaded = true;
    }

    /** In a directory that it is given, RocksDB uses a fixed file name, so each process needs its own. */
    private static void loadBelow(Path parent) {
        try {
            Path directory = Files.createTempDirectory(parent, "rocksdb");
            try {
                NativeLibraryLoader.getInstance().loadLibrary(directory.toString());
            } finally {
                DurableFiles.deleteTree(directory);
            }
        } catch (IOException e) {
            throw new StorageException("cannot unpack RocksDB's native library into " + parent, e);
        }
    }

    /** Closes the resource; a failure is only logged, because the others must be closed too. */
    static void close(AutoCloseable resource) {
        try {
            resource.close();
        } catch (Exception e) {
            log.warn("closing a {} failed", resource.getClass().getSimpleName(), e);
        }
    }
}
