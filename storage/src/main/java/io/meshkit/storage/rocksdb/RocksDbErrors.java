package io.meshkit.storage.rocksdb;

import io.meshkit.storage.CorruptionException;
import io.meshkit.storage.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Converts RocksDB exceptions into storage exceptions with messages that an operator can act on. Damaged, missing and
 * unreadable files become a {@link CorruptionException} that names the file. Some errors are recognized by
 * their text, which {@link SystemMessages} keeps in English.
 */
final class RocksDbErrors {
    private static final Pattern STORE_FILE = Pattern.compile("\\b(\\d{6,}\\.sst|(MANIFEST|OPTIONS)-\\d{6,})\\b");

    private RocksDbErrors() {}

    /**
     * Converts the exception.
     *
     * @param action a verb for the message, such as "open" in "cannot open /data"
     */
    static StorageException toStorageException(String action, Path directory, RocksDBException e) {
        String detail = String.valueOf(e.getMessage());
        Matcher fileNameMatcher = STORE_FILE.matcher(detail.replace(directory.toString(), ""));
        Path file = fileNameMatcher.find() ? directory.resolve(fileNameMatcher.group()) : directory;
        boolean isFileMissing = detail.contains("No such file") && Files.notExists(file);
        if (hasCode(e.getStatus(), Status.Code.Corruption)
                || isFileMissing
                || (detail.contains("pread") && isUnreadable(e))) {
            return new CorruptionException(file, "cannot " + action + " the store (" + detail + ")", e);
        }
        return new StorageException("cannot " + action + " " + directory + ": " + describe(e), e);
    }

    static StorageException toStorageException(String action, Path directory, IOException e) {
        return new StorageException(
                "cannot " + action + " " + directory + ": " + e + "; check its permissions and the disk", e);
    }

    private static String describe(RocksDBException e) {
        String detail = String.valueOf(e.getMessage());
        Status status = e.getStatus();
        if (isLocked(detail)) {
            return "it is already open in another process or in this one (" + detail
                    + "); stop that process, or use another directory";
        }
        if (status != null && status.getSubCode() == Status.SubCode.NoSpace) {
            return "the disk is full (" + detail + "); free some space";
        }
        return detail;
    }

    /** Returns true if the failure is an I/O error such as a bad sector causes. */
    static boolean isUnreadable(Exception e) {
        return String.valueOf(e.getMessage()).contains("Input/output error");
    }

    static boolean isIoError(RocksDBException e) {
        return hasCode(e.getStatus(), Status.Code.IOError);
    }

    private static boolean isLocked(String detail) {
        return detail.contains("lock hold by current process") || detail.contains("While lock file");
    }

    /** Returns true if this build of RocksDB lacks the requested compression. */
    static boolean isCompressionMissing(RocksDBException e) {
        return hasCode(e.getStatus(), Status.Code.InvalidArgument)
                && String.valueOf(e.getMessage()).contains("not linked");
    }

    private static boolean hasCode(@Nullable Status status, Status.Code code) {
        return status != null && status.getCode() == code;
    }
}
