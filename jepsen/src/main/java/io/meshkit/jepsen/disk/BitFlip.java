package io.meshkit.jepsen.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;

/**
 * Simulates disk corruption in a fault test by flipping one random bit in a random file. An instance remembers the
 * damage, so that the test can check later whether the node has replaced the file.
 */
public final class BitFlip {
    /** This many bytes, ending at the flipped bit, distinguish the damaged file from a new one of the same name. */
    private static final int CONTEXT_BYTES = 64;

    private final Path file;
    private final long contextOffset;
    private final byte[] damagedBytes;
    private final String position;

    private BitFlip(Path file, long contextOffset, byte[] damagedBytes, String position) {
        this.file = file;
        this.contextOffset = contextOffset;
        this.damagedBytes = damagedBytes;
        this.position = position;
    }

    /**
     * Flips a bit in one of the non-empty files below the directory.
     *
     * @param eligible selects the candidate files by their relative path
     * @throws IOException if there is no such file, or the bit did not change
     */
    public static BitFlip flip(Path directory, Predicate<Path> eligible, Random random) throws IOException {
        List<Path> files = FileTrees.nonEmptyFiles(directory).stream()
                .filter(file -> eligible.test(directory.relativize(file)))
                .toList();
        if (files.isEmpty()) {
            throw new IOException("no file with content in " + directory);
        }
        Path file = files.get(random.nextInt(files.size()));
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            long offset = random.nextLong(channel.size());
            int bit = random.nextInt(Byte.SIZE);
            long contextOffset = Math.max(0, offset + 1 - CONTEXT_BYTES);
            byte[] bytes = read(channel, contextOffset, (int) (offset + 1 - contextOffset));
            bytes[bytes.length - 1] ^= (byte) (1 << bit);
            channel.write(ByteBuffer.wrap(bytes, bytes.length - 1, 1), offset);
            channel.force(true);
            if (!Arrays.equals(read(channel, contextOffset, bytes.length), bytes)) {
                throw new IOException("failed to flip a bit in " + file);
            }
            return new BitFlip(
                    file, contextOffset, bytes, directory.relativize(file) + " byte " + offset + " bit " + bit);
        }
    }

    /** Describes the file, byte and bit. */
    public String position() {
        return position;
    }

    /** Returns true if the damaged file still exists unrepaired. */
    public boolean isStillDamaged() throws IOException {
        try (FileChannel channel = FileChannel.open(file)) {
            return Arrays.equals(read(channel, contextOffset, damagedBytes.length), damagedBytes);
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    private static byte[] read(FileChannel file, long contextOffset, int length) throws IOException {
        return Channels.newInputStream(file.position(contextOffset)).readNBytes(length);
    }
}
