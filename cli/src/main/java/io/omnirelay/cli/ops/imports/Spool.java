package io.omnirelay.cli.ops.imports;
import com.google.protobuf.Parser;
import java.nio.file.StandardOpenOption;
import java.nio.channels.FileChannel;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import java.util.Objects;
import java.nio.file.Files;
import java.io.IOException;
import io.meshkit.api.RegistryException;
import com.google.protobuf.Message;
import org.jspecify.annotations.Nullable;

/** Keeps messages for later: the first ones in memory, and the others in a private temporary file. Not thread-safe. */
final class Spool implements AutoCloseable {
    private static final int IN_MEMORY_BYTES_MAX = 4 << 20;

    private @Nullable FileChannel file;
    private long inMemoryBytes;
    private long fileBytes;

    Supplier<Message> keep(Message message) {
        int size = message.getSerializedSize();
        if (inMemoryBytes + size <= IN_MEMORY_BYTES_MAX) {
            inMemoryBytes += size;
            return () -> message;
        }
        try {
            if (file == null) {
                file = FileChannel.open(
                        Files.createTempFile("omnirelay-plan", null),
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.DELETE_ON_CLOSE);
            }
            long position = fileBytes;
            for (ByteBuffer bytes = ByteBuffer.wrap(message.toByteArray()); bytes.hasRemaining(); ) {
                fileBytes += file.write(bytes, fileBytes);
            }
            Parser<? extends Message> parser = message.getParserForType();
            return () -> read(parser, position, size);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private Message read(Parser<? extends Message> parser, long position, int size) {
        try {
            ByteBuffer bytes = ByteBuffer.allocate(size);
            while (bytes.hasRemaining() && Objects.requireNonNull(file).read(bytes, position + bytes.position()) >= 0) {}
            return parser.parseFrom(bytes.array());
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private static RegistryException failure(IOException cause) {
        return RegistryException.precondition(
                "cannot use a temporary file: " + cause.getMessage(), "Make room in " + System.getProperty("java.io.tmpdir") + ".");
    }

    @Override
    public void close() {
        try {
            if (file != null) {
                file.close();
            }
        } catch (IOException e) {
            throw failure(e);
        }
    }
}
