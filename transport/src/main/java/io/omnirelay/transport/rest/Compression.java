package io.omnirelay.transport.rest;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.omnirelay.transport.internal.ResponseCompression;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;

/**
 * Compresses a REST response with gzip if the client accepts it and the body is large enough.
 *
 * <p>Use it only for reads. A mutation's response can contain a new secret next to text that an attacker chooses, and
 * its compressed length could then reveal the secret (BREACH).
 */
final class Compression {
    /** A shorter body fits into one or two packets anyway. */
    static final int BYTES_MIN = 1_024;

    private Compression() {}

    /** Returns the body to send, and sets the Vary and Content-Encoding response headers to match. */
    static byte[] apply(HttpHeaders request, HttpHeaders response, byte[] body) {
        String vary = response.get(HttpHeaderNames.VARY);
        response.set(HttpHeaderNames.VARY, vary == null ? "accept-encoding" : vary + ", accept-encoding");
        if (body.length < BYTES_MIN || !acceptsGzip(request.getAll(HttpHeaderNames.ACCEPT_ENCODING))) {
            return body;
        }
        byte[] compressed = gzip(body);
        if (compressed.length >= body.length) {
            return body;
        }
        response.set(HttpHeaderNames.CONTENT_ENCODING, "gzip");
        return compressed;
    }

    /** Returns true if Accept-Encoding allows gzip and does not rank it below identity (RFC 9110 §12.5.3). */
    static boolean acceptsGzip(List<String> acceptEncoding) {
        double gzip = -1;
        double identityQuality = 0;
        double wildcardQuality = 0;
        for (String coding : String.join(",", acceptEncoding).split(",")) {
            String[] parts = coding.trim().toLowerCase(Locale.ROOT).split(";", -1);
            double quality = MediaTypes.parseQuality(parts);
            switch (parts[0].trim()) {
                case "gzip", "x-gzip" -> gzip = Math.max(gzip, quality);
                case "identity" -> identityQuality = quality;
                case "*" -> wildcardQuality = quality;
                default -> {}
            }
        }
        // A negative value means that the header does not name gzip, so the wildcard's quality applies.
        double gzipQuality = gzip < 0 ? wildcardQuality : gzip;
        return gzipQuality > 0 && gzipQuality >= identityQuality;
    }

    private static byte[] gzip(byte[] body) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(Math.max(512, body.length / 4));
        try (OutputStream gzip = ResponseCompression.FAST_GZIP.compress(out)) {
            gzip.write(body);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }
}
