package io.meshkit.storage;

import org.jspecify.annotations.Nullable;

/** Storage failed or contains invalid data. The node must not continue as if it had written. */
public sealed class StorageException extends RuntimeException permits CorruptionException {
    private static final long serialVersionUID = 1L;

    public StorageException(String message) {
        super(message);
    }

    public StorageException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
