package io.omnirelay.transport.internal;

import com.google.protobuf.MessageLite;
import io.grpc.Codec;
import io.grpc.Compressor;
import io.grpc.CompressorRegistry;
import io.grpc.Metadata;
import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/**
 * The compression of responses. Every gRPC client accepts gzip, but on a fast network it costs more time than it saves.
 * So a client asks for it with a header when it finds its network slow.
 */
public final class ResponseCompression {
    public static final String GZIP = "gzip";

    /** Uses the fastest level, at which records already shrink to a fraction. */
    public static final Compressor FAST_GZIP = new Compressor() {
        @Override
        public String getMessageEncoding() {
            return GZIP;
        }

        @Override
        public OutputStream compress(OutputStream out) throws IOException {
            return new FastGzipStream(out);
        }
    };

    public static final CompressorRegistry COMPRESSORS = CompressorRegistry.newEmptyInstance();

    private static final Metadata.Key<String> HEADER =
            Metadata.Key.of("x-omnirelay-compress", Metadata.ASCII_STRING_MARSHALLER);

    /** A smaller message fits into the first packets that a connection may send. */
    private static final int BYTES_MIN = 8 << 10;

    static {
        COMPRESSORS.register(Codec.Identity.NONE);
        COMPRESSORS.register(FAST_GZIP);
    }

    private ResponseCompression() {}

    public static void request(Metadata headers) {
        headers.put(HEADER, GZIP);
    }

    public static boolean isRequested(Metadata headers) {
        return GZIP.equals(headers.get(HEADER));
    }

    public static boolean isWorthwhile(Object message) {
        return message instanceof MessageLite proto && proto.getSerializedSize() >= BYTES_MIN;
    }

    private static final class FastGzipStream extends GZIPOutputStream {
        FastGzipStream(OutputStream out) throws IOException {
            super(out, BYTES_MIN);
            def.setLevel(Deflater.BEST_SPEED);
        }
    }
}
