package io.omnirelay.transport.grpc.wire;

import io.grpc.Compressor;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.Status;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a gRPC message for the wire: a five-byte prefix with the compression flag and the length, followed by the
 * optionally compressed bytes.
 */
public final class MessageWriter {
    private static final int PREFIX_BYTES = 5;

    private MessageWriter() {}

    /**
     * Returns the message with its prefix.
     *
     * @param message a marshaller's stream, which this method closes
     * @param compressor null for none
     * @throws io.grpc.StatusRuntimeException if the message cannot be read
     */
    public static byte[] frame(InputStream message, @Nullable Compressor compressor) {
        try (message) {
            Frame out = new Frame(message instanceof KnownLength ? message.available() : 256);
            if (compressor == null) {
                drain(message, out);
            } else {
                try (OutputStream compressed = compressor.compress(out)) {
                    drain(message, compressed);
                }
            }
            return out.finish(compressor != null);
        } catch (IOException | RuntimeException e) {
            throw Status.INTERNAL
                    .withDescription("failed to encode the gRPC message")
                    .withCause(e)
                    .asRuntimeException();
        }
    }

    private static void drain(InputStream message, OutputStream target) throws IOException {
        if (message instanceof Drainable drainable) {
            drainable.drainTo(target);
        } else {
            message.transferTo(target);
        }
    }

    /** A buffer sized for the prefix and the expected length. If that was exact, the result needs no copy. */
    private static final class Frame extends ByteArrayOutputStream {
        Frame(int expectedBytes) {
            super(PREFIX_BYTES + expectedBytes);
            count = PREFIX_BYTES;
        }

        byte[] finish(boolean compressed) {
            byte[] frame = count == buf.length ? buf : toByteArray();
            int length = count - PREFIX_BYTES;
            frame[0] = (byte) (compressed ? 1 : 0);
            frame[1] = (byte) (length >>> 24);
            frame[2] = (byte) (length >>> 16);
            frame[3] = (byte) (length >>> 8);
            frame[4] = (byte) length;
            return frame;
        }
    }
}
