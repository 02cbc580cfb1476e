package io.omnirelay.transport.rest;

import io.omnirelay.transport.NegotiatedTransport.Encoding;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Content negotiation for the REST API: determines the encoding of a request body from Content-Type, and that of the
 * response from Accept. JSON and protobuf are supported.
 */
final class MediaTypes {
    static final String JSON = "application/json";
    static final String MERGE_PATCH = "application/merge-patch+json";
    static final String PROTOBUF = "application/x-protobuf";
    static final String EVENT_STREAM = "text/event-stream";
    static final String OCTET_STREAM = "application/octet-stream";

    private MediaTypes() {}

    /** Returns the body's encoding (JSON if there is no Content-Type), or null if it is unsupported. */
    static @Nullable Encoding requestEncoding(@Nullable String contentType) {
        if (contentType == null || contentType.isBlank()) {
            return Encoding.JSON;
        }
        String[] parts = contentType.toLowerCase(Locale.ROOT).split(";", -1);
        for (int i = 1; i < parts.length; i++) {
            String parameter = parts[i].replace("\"", "").trim();
            if (parameter.startsWith("charset=") && !parameter.equals("charset=utf-8")) {
                return null;
            }
        }
        return switch (parts[0].trim()) {
            case JSON, MERGE_PATCH -> Encoding.JSON;
            case PROTOBUF, "application/protobuf", "application/vnd.google.protobuf" -> Encoding.PROTOBUF;
            default -> null;
        };
    }

    /** Returns the encoding that the client prefers (JSON by default), or null if it accepts neither. */
    static @Nullable Encoding responseEncoding(List<String> accept) {
        if (accept.isEmpty()) {
            return Encoding.JSON;
        }
        double json = quality(accept, JSON);
        double protobuf = Math.max(quality(accept, PROTOBUF), quality(accept, "application/protobuf"));
        if (json <= 0 && protobuf <= 0) {
            return null;
        }
        return protobuf > json ? Encoding.PROTOBUF : Encoding.JSON;
    }

    /** Returns true if the client accepts the media type. */
    static boolean accepts(List<String> accept, String type) {
        return accept.isEmpty() || quality(accept, type) > 0;
    }

    /** Returns the quality ({@code q}) of the most specific Accept range that covers the type, or 0 if none does. */
    private static double quality(List<String> accept, String type) {
        String wildcardType = type.substring(0, type.indexOf('/') + 1) + "*";
        int bestSpecificity = -1;
        double result = 0;
        for (String range : String.join(",", accept).split(",")) {
            String[] parts = range.trim().toLowerCase(Locale.ROOT).split(";", -1);
            String name = parts[0].trim();
            int specificity = name.equals(type) ? 2 : name.equals(wildcardType) ? 1 : name.equals("*/*") ? 0 : -1;
            if (specificity > bestSpecificity) {
                bestSpecificity = specificity;
                result = parseQuality(parts);
            }
        }
        return result;
    }

    /** Returns the {@code q} parameter among the parts of a header element, or 1 if there is none. */
    static double parseQuality(String[] parts) {
        for (int i = 1; i < parts.length; i++) {
            String parameter = parts[i].trim();
            if (parameter.startsWith("q=")) {
                try {
                    return Double.parseDouble(parameter.substring(2));
                } catch (NumberFormatException e) {
                    return 0;
                }
            }
        }
        return 1;
    }
}
