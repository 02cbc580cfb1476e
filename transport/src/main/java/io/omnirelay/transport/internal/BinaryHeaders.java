package io.omnirelay.transport.internal;

import com.google.common.base.CharMatcher;
import com.google.common.io.BaseEncoding;
import io.grpc.Metadata;
import java.io.InputStream;
import java.io.StringReader;

/**
 * Adds binary ({@code -bin}) headers to gRPC metadata. Headers arrive before the caller is authenticated, so a value is
 * decoded only if a service reads it. The decoder is the one that grpc-java uses, because that of the JDK may have
 * {@link Base64Defect a defect}, and the transport also runs in applications whose JVM flags we do not set.
 */
public final class BinaryHeaders {
    /** Metadata keeps a value that was added with this marshaller as it is, until its bytes are requested. */
    private static final Metadata.BinaryStreamMarshaller<String> FROM_BASE64 = new Metadata.BinaryStreamMarshaller<>() {
        @Override
        public InputStream toStream(String base64) {
            return BaseEncoding.base64().decodingStream(new StringReader(base64));
        }

        @Override
        public String parseStream(InputStream stream) {
            throw new IllegalStateException("this metadata marshaller can only write values");
        }
    };

    /** Padding is optional in gRPC. The check of a value accepts any amount of it, but the decoding stream does not. */
    private static final CharMatcher PADDING = CharMatcher.is('=');

    private BinaryHeaders() {}

    /** Adds the values of a header, which may be joined by commas. Values that are not valid Base64 are ignored. */
    public static void add(Metadata metadata, String name, String header) {
        Metadata.Key<String> key = Metadata.Key.of(name, FROM_BASE64);
        for (String part : header.split(",", -1)) {
            String value = PADDING.trimTrailingFrom(part.strip());
            if (BaseEncoding.base64().canDecode(value)) {
                metadata.put(key, value);
            }
        }
    }
}
