package io.omnirelay.transport.rest;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Converts between a service's etag, which identifies a record's state, and HTTP's ETag (RFC 9110 §8.8.3).
 *
 * <p>A strong ETag must differ for each representation, so {@code -pb} is appended for protobuf and {@code -gzip} for a
 * compressed body; plain JSON uses the service's etag as it is. Weak ETags are not changed.
 */
final class EntityTags {
    private static final String PROTOBUF = "-pb";
    private static final String GZIP = "-gzip";
    private static final Pattern VARIANT_SUFFIX = Pattern.compile("(?:-pb)?(?:-gzip)?\"");

    private EntityTags() {}

    /** Returns the ETag for the representation that is being sent. */
    static String withVariantSuffix(String etag, boolean protobuf, boolean gzip) {
        return etag.startsWith("W/") || !etag.endsWith("\"")
                ? etag
                : etag.substring(0, etag.length() - 1) + (protobuf ? PROTOBUF : "") + (gzip ? GZIP : "") + "\"";
    }

    /** Strips the suffixes from the ETags of a precondition header, so that the service sees its own etags. */
    static String stripVariants(String tags) {
        return VARIANT_SUFFIX.matcher(tags).replaceAll("\"");
    }

    /**
     * Returns the ETag in If-None-Match that matches the response, or null. The comparison is weak (RFC 9110 §13.1.2),
     * and accepts both the compressed and the uncompressed variant of this media type.
     */
    static @Nullable String findMatch(HttpHeaders request, String etag, boolean protobuf) {
        List<String> responseTags =
                List.of(withVariantSuffix(etag, protobuf, false), withVariantSuffix(etag, protobuf, true));
        for (String header : request.getAll(HttpHeaderNames.IF_NONE_MATCH)) {
            for (String candidate : header.split(",")) {
                String tag = candidate.trim();
                if (tag.equals("*")) {
                    return responseTags.getFirst();
                }
                for (String responseTag : responseTags) {
                    if (stripWeakPrefix(tag).equals(stripWeakPrefix(responseTag))) {
                        return responseTag;
                    }
                }
            }
        }
        return null;
    }

    private static String stripWeakPrefix(String tag) {
        return tag.startsWith("W/") ? tag.substring(2) : tag;
    }
}
