package io.omnirelay.transport.rest;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/**
 * Gzips an answer whose caller asks for it, where that is worth it.
 *
 * <p>For answers of reads only: one of a mutation can hold a new secret, whose length would reveal it beside text that
 * an attacker chooses.
 */
final class Compression {
    /** What is shorter fits into a packet or two anyway. */
    static final int BYTES_MIN = 1_024;

    private Compression() {}

    /** The body as it is sent, and the headers that say so. */
    static byte[] apply(HttpHeaders request, HttpHeaders answer, byte[] body) {
        String vary = answer.get(HttpHeaderNames.VARY);
        answer.set(HttpHeaderNames.VARY, vary == null ? "accept-encoding" : vary + ", accept-encoding");
        if (body.length < BYTES_MIN || !isWanted(request.getAll(HttpHeaderNames.ACCEPT_ENCODING))) {
            return body;
        }
        byte[] small = gzip(body);
        if (small.length >= body.length) {
            return body;
        }
        answer.set(HttpHeaderNames.CONTENT_ENCODING, "gzip");
        return small;
    }

    /** By the qualities of RFC 9110 §12.5.3: gzip is acceptable, and not liked less than the plain text. */
    static boolean isWanted(List<String> acceptEncoding) {
        double gzip = -1;
        double identity = 0;
        double others = 0;
        for (String coding : String.join(",", acceptEncoding).split(",")) {
            String[] parts = coding.trim().toLowerCase(Locale.ROOT).split(";", -1);
            double quality = MediaTypes.weight(parts);
            switch (parts[0].trim()) {
                case "gzip", "x-gzip" -> gzip = Math.max(gzip, quality);
                case "identity" -> identity = quality;
                case "*" -> others = quality;
                default -> {}
            }
        }
        double result = gzip < 0 ? others : gzip;
        return result > 0 && result >= identity;
    }

    private static byte[] gzip(byte[] body) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(Math.max(512, body.length / 4));
        try (GZIPOutputStream gzip = new Fast(out)) {
            gzip.write(body);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }

    /** JSON shrinks to a tenth at the lowest level already. */
    private static final class Fast extends GZIPOutputStream {
        Fast(ByteArrayOutputStream out) throws IOException {
            super(out);
            def.setLevel(Deflater.BEST_SPEED);
        }
    }
}
