package io.meshkit.server.quorum.internode;

import io.meshkit.internal.v1.CheckpointPart;
import io.meshkit.storage.DurableFiles;
import io.omnirelay.internal.secrets.Sha256;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.Iterator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Receives a checkpoint (a copy of another member's store files) for a member that is too far behind to catch up from
 * the Raft log. It writes the streamed parts to files, verifies each file's hash and the closing manifest (the number,
 * size and combined hash of all files), and syncs them to disk.
 *
 * <p>It aborts before the disk is full, because the member would otherwise halt for lack of space for its log. Not
 * thread-safe.
 */
final class CheckpointReceiver {
    private final Path directory;
    private final long freeBytesMin;
    private final MessageDigest manifestDigest = Sha256.newDigest();
    private @Nullable OpenFile currentFile;
    private int fileCount;
    private long sizeBytes;

    private static final class OpenFile {
        final String path;
        final FileChannel channel;
        final MessageDigest contentDigest = Sha256.newDigest();
        long missingBytes;

        OpenFile(String path, FileChannel channel, long sizeBytes) {
            this.path = path;
            this.channel = channel;
            this.missingBytes = sizeBytes;
        }
    }

    /**
     * @param directory an existing, empty directory
     * @param freeBytesMin the disk space that must stay free
     */
    CheckpointReceiver(Path directory, long freeBytesMin) {
        this.directory = directory;
        this.freeBytesMin = freeBytesMin;
    }

    /**
     * @throws IOException if the checkpoint is incomplete or damaged, or there is no room; the directory is empty then
     */
    void receive(Iterator<CheckpointPart> parts) throws IOException {
        try {
            receiveAll(parts);
        } catch (IOException | RuntimeException e) {
            try {
                DurableFiles.deleteTree(directory);
                Files.createDirectory(directory);
            } catch (IOException cleanupFailure) {
                e.addSuppressed(cleanupFailure);
            }
            throw e;
        }
    }

    private void receiveAll(Iterator<CheckpointPart> parts) throws IOException {
        boolean manifestReceived = false;
        try {
            while (parts.hasNext()) {
                CheckpointPart part = parts.next();
                check(!manifestReceived, "received unexpected data after the manifest");
                switch (part.getPartCase()) {
                    case BEGIN -> beginFile(part.getBegin());
                    case DATA -> writeData(part.getData().asReadOnlyByteBuffer());
                    case END -> finishFile(part.getEnd().getSha256().toByteArray());
                    case MANIFEST -> {
                        verifyManifest(part.getManifest());
                        manifestReceived = true;
                    }
                    case PART_NOT_SET ->
                        throw new IOException(
                                "checkpoint: received a kind of message that this version does not support");
                }
            }
        } finally {
            if (currentFile != null) {
                currentFile.channel.close();
            }
        }
        check(manifestReceived, "the stream ended before the manifest");
        DurableFiles.syncTree(directory);
    }

    private void beginFile(CheckpointPart.FileBegin begin) throws IOException {
        check(currentFile == null, "received a new file before the previous one was complete");
        Path path = directory.resolve(begin.getPath()).normalize();
        check(
                path.startsWith(directory) && !path.equals(directory),
                "received a path outside the checkpoint directory: " + begin.getPath());
        requireRoom(Math.max(begin.getSizeBytes(), begin.getRemainingBytes()));
        Files.createDirectories(Objects.requireNonNull(path.getParent()));
        FileChannel channel = FileChannel.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        currentFile = new OpenFile(begin.getPath(), channel, begin.getSizeBytes());
    }

    private void requireRoom(long bytes) throws IOException {
        long freeBytes = directory.toFile().getUsableSpace();
        check(
                freeBytes - bytes >= freeBytesMin,
                "not enough disk space: " + (freeBytes >> 20) + " MiB are free, " + Math.ceilDiv(bytes, 1 << 20)
                        + " MiB must still be received, and " + (freeBytesMin >> 20)
                        + " MiB must stay free (storage.free-bytes-min)");
    }

    private void writeData(ByteBuffer data) throws IOException {
        OpenFile file = requireOpenFile();
        file.contentDigest.update(data.duplicate());
        file.missingBytes -= data.remaining();
        sizeBytes += data.remaining();
        while (data.hasRemaining()) {
            file.channel.write(data);
        }
    }

    private void finishFile(byte[] sha256) throws IOException {
        OpenFile file = requireOpenFile();
        byte[] hash = file.contentDigest.digest();
        check(file.missingBytes == 0, file.path + " does not have the announced size");
        check(MessageDigest.isEqual(hash, sha256), file.path + " does not match its SHA-256");
        file.channel.force(true);
        file.channel.close();
        manifestDigest.update(file.path.getBytes(StandardCharsets.UTF_8));
        manifestDigest.update(hash);
        fileCount++;
        currentFile = null;
    }

    private void verifyManifest(CheckpointPart.Manifest expected) throws IOException {
        check(currentFile == null, "received the manifest before the last file was complete");
        boolean matchesManifest = expected.getFiles() == fileCount
                && expected.getSizeBytes() == sizeBytes
                && MessageDigest.isEqual(
                        manifestDigest.digest(), expected.getSha256().toByteArray());
        check(matchesManifest, "the files received do not match the manifest");
    }

    private OpenFile requireOpenFile() throws IOException {
        if (currentFile == null) {
            throw new IOException("checkpoint: received file data without a file header");
        }
        return currentFile;
    }

    private static void check(boolean condition, String problem) throws IOException {
        if (!condition) {
            throw new IOException("checkpoint: " + problem);
        }
    }
}
