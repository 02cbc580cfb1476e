package io.meshkit.raft.ratis;

import io.meshkit.raft.FatalHandler;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;
import org.jspecify.annotations.Nullable;

/**
 * Makes a changed term or vote durable before any member can rely on it.
 *
 * <p>Ratis writes {@code raft-meta} to a temporary file, syncs it and renames it, but does not sync the directory: a
 * power loss can undo the rename, and the member could vote twice in one term. Ratis finishes the rename before it
 * creates the reply that depends on it, so it is enough to sync the directory before any reply leaves the Raft port,
 * and before a candidate that counts its own vote leads.
 *
 * <p>Ratis offers no better place: it creates its storage itself, and casts its RPC object to its own class.
 *
 * <p>Thread-safe. See docs/adr/consistency.md.
 */
final class TermVoteGuard {
    /** Syncs a directory; replaced in tests. */
    @FunctionalInterface
    interface DirectorySync {
        void sync(Path directory) throws IOException;
    }

    private final DirectorySync directorySync;
    private final BiConsumer<Long, String> onDurable;
    private final FatalHandler fatalHandler;

    private volatile @Nullable RaftStorageMetadataFile file;
    private volatile @Nullable Path directory;
    private volatile @Nullable RaftStorageMetadata lastSyncedMetadata;

    /** @param onDurable receives each term and vote once it is durable; the vote may be empty */
    TermVoteGuard(DirectorySync directorySync, BiConsumer<Long, String> onDurable, FatalHandler fatalHandler) {
        this.onDurable = onDurable;
        this.directorySync = directorySync;
        this.fatalHandler = fatalHandler;
    }

    /** Sets the storage to guard. Before this call the process has not voted or acknowledged anything. */
    void attach(RaftStorage storage) {
        attach(
                storage.getMetadataFile(),
                storage.getStorageDir().getCurrentDir().toPath());
    }

    void attach(RaftStorageMetadataFile metadataFile, Path ratisDirectory) {
        directory = ratisDirectory;
        file = metadataFile;
    }

    /**
     * Returns when the newest term and vote are durable.
     *
     * @throws IOException if they cannot be made durable; the node is then being halted
     */
    void ensureDurable() throws IOException {
        RaftStorageMetadataFile metadataFile = file;
        Path ratisDirectory = directory;
        if (metadataFile == null || ratisDirectory == null) {
            return;
        }
        try {
            // Read the values before the sync. Ratis has already renamed the file that holds them, so the sync covers
            // it.
            RaftStorageMetadata latestMetadata = metadataFile.getMetadata();
            if (latestMetadata.equals(lastSyncedMetadata)) {
                return;
            }
            synchronized (this) {
                if (!latestMetadata.equals(lastSyncedMetadata)) {
                    directorySync.sync(ratisDirectory);
                    onDurable.accept(latestMetadata.getTerm(), Objects.toString(latestMetadata.getVotedFor(), ""));
                    lastSyncedMetadata = latestMetadata;
                }
            }
        } catch (IOException e) {
            fatalHandler.fatal("failed to sync the Raft term and vote to disk in " + ratisDirectory, e);
            throw e;
        }
    }

    /**
     * Syncs Ratis's directory. Files that Ratis has renamed must be durable before the log entries that they replace
     * are purged.
     */
    void syncDirectory() throws IOException {
        Path ratisDirectory = directory;
        if (ratisDirectory != null) {
            directorySync.sync(ratisDirectory);
        }
    }
}
