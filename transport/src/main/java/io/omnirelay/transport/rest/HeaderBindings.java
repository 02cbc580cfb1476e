package io.omnirelay.transport.rest;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;
import io.meshkit.api.RegistryException;
import io.netty.handler.codec.http.HttpHeaders;
import io.omnirelay.transport.json.EnumNames;
import io.omnirelay.transport.transcoding.FieldPath;
import io.omnirelay.transport.transcoding.MappedFields;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Maps HTTP headers to and from the fields of one message type that have the {@code meshkit.v1.header} option. For
 * REST, it fills request fields from headers such as If-Match, and copies response fields to headers such as ETag.
 */
record HeaderBindings(List<HeaderField> fields) {
    /** A header, in lower case, and its field. */
    record HeaderField(String header, FieldPath path) {}

    static HeaderBindings of(Descriptor type) {
        return new HeaderBindings(MappedFields.ofHeaders(type).stream()
                .map(path -> new HeaderField(path.header().toLowerCase(Locale.ROOT), path))
                .toList());
    }

    /**
     * Sets the fields that are still unset from their headers. Last-Event-ID also replaces a value from the URL,
     * because an EventSource reconnects to its original URL and sends its newer position in that header.
     *
     * @throws RegistryException INVALID_REQUEST for an invalid value
     */
    void fill(Message.Builder request, HttpHeaders headers) {
        for (HeaderField binding : fields) {
            List<String> values = headers.getAll(binding.header());
            if (values.isEmpty()) {
                continue;
            }
            String value = String.join(", ", values).trim();
            boolean overrides = binding.header().equals(ServerSentEvent.LAST_EVENT_ID) && !value.isEmpty();
            if (overrides || !binding.path().isSet(request)) {
                try {
                    binding.path().set(request, decodeHeader(binding.header(), value));
                } catch (IllegalArgumentException e) {
                    throw RegistryException.invalidField(
                            binding.path().jsonName(), "header \"" + binding.header() + "\" " + e.getMessage(), "");
                }
            }
        }
    }

    /** Decodes a header. ETags lose the suffixes that the server added for the response's encoding and compression. */
    private static String decodeHeader(String header, String text) {
        return switch (header) {
            case "if-match" -> EntityTags.stripVariants(text);
            // If-None-Match uses weak comparison, which ignores the W/ prefix (RFC 9110 §13.1.2).
            case "if-none-match" -> EntityTags.stripVariants(text.startsWith("W/") ? text.substring(2) : text);
            default -> text(text);
        };
    }

    /** Decodes a header value as UTF-8 if it is valid, and otherwise leaves it as ISO 8859-1, as Netty read it. */
    static String text(String header) {
        if (header.chars().allMatch(c -> c < 0x80) || header.chars().anyMatch(c -> c > 0xFF)) {
            return header;
        }
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(header.getBytes(StandardCharsets.ISO_8859_1)))
                    .toString();
        } catch (CharacterCodingException e) {
            return header;
        }
    }

    /** Copies the response's mapped fields to headers. */
    void copy(Message response, HttpHeaders headers) {
        for (HeaderField binding : fields) {
            Message parentMessage = findParentMessage(response, binding.path());
            String value = parentMessage == null
                    ? null
                    : text(binding, parentMessage, binding.path().last());
            if (value != null) {
                headers.set(binding.header(), value);
            }
        }
    }

    /** Returns the nested message that contains the path's last field, or null if it is unset. */
    private static @Nullable Message findParentMessage(Message message, FieldPath path) {
        Message current = message;
        for (FieldDescriptor field : path.fields().subList(0, path.fields().size() - 1)) {
            if (!current.hasField(field)) {
                return null;
            }
            current = (Message) current.getField(field);
        }
        return current;
    }

    /** Formats a field for its header. Returns null for an empty string or default enum, but not for zero. */
    private static @Nullable String text(HeaderField binding, Message parentMessage, FieldDescriptor field) {
        Object value = parentMessage.getField(field);
        switch (field.getJavaType()) {
            case ENUM -> {
                EnumValueDescriptor constant = (EnumValueDescriptor) value;
                return constant.getNumber() == 0
                        ? null
                        : EnumNames.of(field.getEnumType()).label(constant.getNumber());
            }
            case MESSAGE -> {
                if (value instanceof Duration duration && parentMessage.hasField(field)) {
                    return Durations.toString(duration);
                }
                return value instanceof Timestamp time && parentMessage.hasField(field)
                        ? Timestamps.toString(time)
                        : null;
            }
            default -> {
                String text = replaceUnprintable(value.toString());
                if (text.isEmpty()) {
                    return null;
                }
                return binding.header().equals("etag") ? quoteEtag(text) : text;
            }
        }
    }

    /** Adds the quotes that an ETag requires, unless it has them. */
    static String quoteEtag(String etag) {
        return etag.startsWith("\"") || etag.startsWith("W/") ? etag : "\"" + etag + "\"";
    }

    /** Replaces all but printable ASCII, so that no value from a service can inject a header. */
    private static String replaceUnprintable(String text) {
        StringBuilder result = new StringBuilder(text.length());
        text.codePoints().forEach(c -> result.append(c >= 0x20 && c < 0x7F ? (char) c : '?'));
        return result.toString();
    }
}
