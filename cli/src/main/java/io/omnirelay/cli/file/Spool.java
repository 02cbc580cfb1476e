package io.omnirelay.cli.file;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.ExtensionRegistryLite;
import com.google.protobuf.Message;
import io.omnirelay.internal.files.TemporaryFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.LinkOption;
import java.nio.file.StandardOpenOption;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps any number of messages of one type, so that the input from which they were parsed is read only once. Beyond a
 * few megabytes they move to a temporary file that only its owner can read. The system removes that file even if the
 * process is killed, which matters because config documents contain passwords. Not thread-safe.
 */
final class Spool implements AutoCloseable {
    private static final int MEMORY_BYTES_MAX = 8 << 20;
    private static final int BUFFER_BYTES = 1 << 16;

    private final Message prototype;

    /** The messages that follow those in the file, each after its length. */
    private final ByteString.Output newest = ByteString.newOutput(BUFFER_BYTES);

    private @Nullable Overflow overflow;
    private long fileBytes;

    private record Overflow(TemporaryFile file, FileChannel reader) {}

    Spool(Message prototype) {
        this.prototype = prototype;
    }

    /** Adds a message, and returns its position for {@link #get}. */
    long add(Message message) {
        long position = fileBytes + newest.size();
        try {
            message.writeDelimitedTo(newest);
            if (newest.size() > MEMORY_BYTES_MAX) {
                newest.writeTo(overflow().file().output());
                fileBytes += newest.size();
                newest.reset();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return position;
    }

    private Overflow overflow() throws IOException {
        if (overflow == null) {
            TemporaryFile file = TemporaryFile.inSystemDirectory("omnirelay-", ".records");
            overflow = new Overflow(
                    file,
                    FileChannel.open(
                            file.path(),
                            StandardOpenOption.READ,
                            StandardOpenOption.DELETE_ON_CLOSE,
                            LinkOption.NOFOLLOW_LINKS));
        }
        return overflow;
    }

    Message get(long position) {
        try {
            return next(CodedInputStream.newInstance(new Bytes(position)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Passes the messages to the sink in the order of their addition. Returns false as soon as the sink does. */
    boolean forEach(Predicate<Message> sink) {
        CodedInputStream in = CodedInputStream.newInstance(new Bytes(0), BUFFER_BYTES);
        try {
            while (!in.isAtEnd()) {
                if (!sink.test(next(in))) {
                    return false;
                }
            }
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Message next(CodedInputStream in) throws IOException {
        // The parser of the input has already limited the depth and the size.
        in.setRecursionLimit(Integer.MAX_VALUE);
        in.resetSizeCounter();
        Message.Builder message = prototype.newBuilderForType();
        in.readMessage(message, ExtensionRegistryLite.getEmptyRegistry());
        return message.build();
    }

    /** The bytes from a position on. Each instance has its own position, so that readings may overlap. */
    private final class Bytes extends InputStream {
        private long position;

        Bytes(long position) {
            this.position = position;
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            int count;
            if (position < fileBytes) {
                count = overflow().reader().read(ByteBuffer.wrap(target, offset, length), position);
            } else {
                ByteString rest = newest.toByteString().substring((int) (position - fileBytes));
                count = rest.isEmpty() ? -1 : rest.newInput().read(target, offset, length);
            }
            position += Math.max(0, count);
            return count;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }
    }

    @Override
    public void close() {
        if (overflow == null) {
            return;
        }
        try (FileChannel reader = overflow.reader()) {
            var unused = overflow.file().keep();
        } catch (IOException e) {
            // The content is no longer needed, and the system removes the file when the process ends.
        }
    }
}
