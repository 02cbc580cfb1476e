package io.omnirelay.cli.snapshot;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.omnirelay.internal.files.FileErrors;
import java.io.IOException;

/** The errors of reading backups and of selecting the revision to restore. */
public final class BackupErrors {
    private BackupErrors() {}

    static RegistryException unreadable(String name, IOException cause) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "cannot read " + name + ": " + FileErrors.reason(cause),
                "Check the backup's path and permissions.",
                cause);
    }
}
