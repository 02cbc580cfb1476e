package io.omnirelay.cli.quorum.files;

import io.meshkit.api.RegistryException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.StandardOpenOption;

/**
 * A file lock on a local quorum's directory, which keeps two commands from starting or restarting its nodes at once.
 */
public final class QuorumLock implements AutoCloseable {
    private final FileChannel channel;

    private QuorumLock(FileChannel channel) {
        this.channel = channel;
    }

    /**
     * Acquires the lock without waiting.
     *
     * @throws RegistryException PRECONDITION_FAILED if another command holds it
     */
    public static QuorumLock acquire(Layout layout) throws IOException {
        FileChannel channel = FileChannel.open(layout.lock(), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock lock = channel.tryLock();
        if (lock == null) {
            channel.close();
            throw RegistryException.precondition(
                    "another command is starting or restarting nodes in " + layout.directory(),
                    "Wait for it to finish.");
        }
        return new QuorumLock(channel);
    }

    /** Releases the lock by closing its channel. */
    @Override
    public void close() throws IOException {
        channel.close();
    }
}
