package io.omnirelay.cli.common;

import io.omnirelay.internal.files.TemporaryFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/** Checks the directory for a new context before its credential is issued, because the secret is sent only once. */
public final class ContextDirectory {
    private ContextDirectory() {}

    /** Throws unless a file can be created in the directory, or in its nearest existing ancestor. Leaves no file. */
    public static void checkWritable(Path directory) throws IOException {
        Path absolute = directory.toAbsolutePath();
        Path parent = absolute.getParent();
        if (parent != null && !Files.exists(absolute, LinkOption.NOFOLLOW_LINKS)) {
            checkWritable(parent);
        } else {
            TemporaryFile.create(absolute, ".tmp-", "", TemporaryFile.Access.OWNER_ONLY)
                    .close();
        }
    }
}
