package io.omnirelay.transport.rest;

import io.grpc.Metadata;
import io.meshkit.api.RegistryException;
import io.netty.handler.codec.http.HttpHeaders;
import io.omnirelay.transport.grpc.wire.GrpcHeaders;
import io.omnirelay.transport.grpc.wire.GrpcTimeout;
import io.omnirelay.transport.grpc.wire.MetadataText;
import io.omnirelay.transport.internal.BinaryHeaders;
import io.omnirelay.transport.json.WellKnownReader;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Converts between the HTTP headers of a REST call and the gRPC metadata that services see, and parses the timeout that
 * the client requests.
 */
final class CallHeaders {
    static final String TIMEOUT = "x-meshkit-timeout";
    static final String GRPC_TIMEOUT = GrpcHeaders.TIMEOUT;

    /** Headers that describe the connection or the body and are not call metadata. */
    private static final Set<String> NOT_METADATA = Set.of(
            "connection",
            "keep-alive",
            "proxy-connection",
            "transfer-encoding",
            "te",
            "upgrade",
            "expect",
            "content-length",
            "content-type",
            "content-encoding",
            "date",
            "server");

    private CallHeaders() {}

    /** Converts the request headers to metadata, skipping those that gRPC does not allow. */
    static Metadata toMetadata(HttpHeaders headers) {
        Metadata metadata = new Metadata();
        for (Map.Entry<String, String> header : headers) {
            String name = header.getKey().toLowerCase(Locale.ROOT);
            if (!isMetadataHeader(name)
                    || name.startsWith("x-http2-")
                    || name.startsWith("x-http3-")
                    || name.startsWith("grpc-")) {
                continue;
            }
            if (name.endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
                BinaryHeaders.add(metadata, name, header.getValue());
            } else if (MetadataText.isPrintable(header.getValue())) {
                metadata.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), header.getValue());
            }
        }
        return metadata;
    }

    /** Adds a service's response metadata as headers, unless they are reserved or already set. */
    static void copyToHeaders(@Nullable Metadata metadata, HttpHeaders responseHeaders) {
        if (metadata == null) {
            return;
        }
        for (String name : metadata.keys()) {
            if (name.endsWith(Metadata.BINARY_HEADER_SUFFIX) || name.startsWith("grpc-") || !isMetadataHeader(name)) {
                continue;
            }
            String value = metadata.get(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER));
            if (value != null && MetadataText.isPrintable(value) && !responseHeaders.contains(name)) {
                responseHeaders.set(name, value);
            }
        }
    }

    /**
     * Returns the timeout from {@value #TIMEOUT} ({@code 5s}, {@code 250ms}) or {@value #GRPC_TIMEOUT} ({@code 5S}), or
     * null if there is none.
     *
     * @throws io.meshkit.api.RegistryException INVALID_REQUEST if it is malformed
     */
    static @Nullable Duration parseTimeout(HttpHeaders headers) {
        String timeoutHeader = headers.get(TIMEOUT);
        if (timeoutHeader != null) {
            Duration timeout = parseDuration(timeoutHeader.trim());
            if (timeout == null || timeout.isNegative() || timeout.isZero()) {
                throw RegistryException.invalidField(
                        TIMEOUT, "header \"" + TIMEOUT + "\" must be a duration above 0, such as 5s or 250ms", "");
            }
            return timeout;
        }
        String grpcTimeoutHeader = headers.get(GRPC_TIMEOUT);
        if (grpcTimeoutHeader == null) {
            return null;
        }
        try {
            return Duration.ofNanos(GrpcTimeout.parse(grpcTimeoutHeader));
        } catch (IllegalArgumentException e) {
            throw RegistryException.invalidField(
                    GRPC_TIMEOUT,
                    "header \"" + GRPC_TIMEOUT + "\" must be a number with a gRPC time unit, such as 5S or 250m",
                    "");
        }
    }

    private static boolean isMetadataHeader(String name) {
        return MetadataText.isName(name) && !NOT_METADATA.contains(name);
    }

    private static @Nullable Duration parseDuration(String text) {
        try {
            com.google.protobuf.Duration parsed = WellKnownReader.duration(text);
            return Duration.ofSeconds(parsed.getSeconds(), parsed.getNanos());
        } catch (IllegalArgumentException e) {
            return null;
        }
    }
}
