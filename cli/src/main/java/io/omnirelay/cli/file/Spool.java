package io.omnirelay.cli.file;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.omnirelay.internal.files.TemporaryFile;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.LinkOption;
import java.nio.file.StandardOpenOption;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps any number of messages for later. Beyond some megabytes they go to a temporary file that only its owner can read.
 * The system removes that file even if the process is killed, which matters because config documents contain passwords.
 * Messages are added by one thread, and may be read by any.
 */
public final class Spool implements AutoCloseable {
    private static final int MEMORY_BYTES_MAX = 24 << 20;

    private @Nullable Overflow overflow;
    private long memoryBytes;
    private long fileBytes;

    private record Overflow(TemporaryFile file, FileChannel reader) {}

    /** Returns what reads the message again, until the spool is closed. */
    public Supplier<Message> keep(Message message) {
        Parser<? extends Message> parser = message.getParserForType();
        byte[] bytes = message.toByteArray();
        int size = bytes.length;
        if (memoryBytes + size <= MEMORY_BYTES_MAX) {
            memoryBytes += size;
            return () -> parse(parser, bytes);
        }
        try {
            Overflow target = overflow();
            target.file().output().write(bytes);
            long position = fileBytes;
            fileBytes += size;
            return () -> parse(parser, read(target.reader(), position, size));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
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

    private static byte[] read(FileChannel file, long position, int size) {
        ByteBuffer bytes = ByteBuffer.allocate(size);
        try {
            while (bytes.hasRemaining()) {
                if (file.read(bytes, position + bytes.position()) < 0) {
                    throw new EOFException("a temporary file was truncated");
                }
            }
            return bytes.array();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Message parse(Parser<? extends Message> parser, byte[] bytes) {
        CodedInputStream in = CodedInputStream.newInstance(bytes);
        // The parser of the input has already limited the depth.
        in.setRecursionLimit(Integer.MAX_VALUE);
        try {
            return parser.parseFrom(in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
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
