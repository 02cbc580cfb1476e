package io.omnirelay.transport.rest;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Entity tags, by RFC 9110 §8.8.3. A strong one names bytes: it differs by media type and content coding, and what a
 * service calls its state is the tag of the plain JSON. A weak one names the state, however it is written.
 */
final class EntityTags {
    private static final String PROTOBUF = "-pb";
    private static final String GZIP = "-gzip";
    private static final Pattern VARIANT = Pattern.compile("(?:-pb)?(?:-gzip)?\"");

    private EntityTags() {}

    /** The tag of a state in the form in which it is sent. */
    static String variant(String etag, boolean protobuf, boolean gzip) {
        return etag.startsWith("W/") || !etag.endsWith("\"")
                ? etag
                : etag.substring(0, etag.length() - 1) + (protobuf ? PROTOBUF : "") + (gzip ? GZIP : "") + "\"";
    }

    /** Tags of any variant as those of the state, for what changes it: there is one state. */
    static String ofState(String tags) {
        return VARIANT.matcher(tags).replaceAll("\"");
    }

    /**
     * The tag that the caller has already, of an answer in this media type; null if it has none. Compared weakly, by
     * If-None-Match, RFC 9110 §13.1.2. Either coding will do: a client that has one needs no other.
     */
    static @Nullable String known(HttpHeaders request, String etag, boolean protobuf) {
        List<String> ours = List.of(variant(etag, protobuf, false), variant(etag, protobuf, true));
        for (String header : request.getAll(HttpHeaderNames.IF_NONE_MATCH)) {
            for (String candidate : header.split(",")) {
                String tag = candidate.trim();
                if (tag.equals("*")) {
                    return ours.get(0);
                }
                for (String one : ours) {
                    if (opaque(tag).equals(opaque(one))) {
                        return one;
                    }
                }
            }
        }
        return null;
    }

    private static String opaque(String tag) {
        return tag.startsWith("W/") ? tag.substring(2) : tag;
    }
}
