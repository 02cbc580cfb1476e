package io.omnirelay.transport.json;

import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonFactory;

/**
 * Converts protobuf messages to and from JSON. The format is proto3 JSON with three changes that make it easier for
 * people to read:
 * <ol>
 *   <li>64-bit integers are JSON numbers, not strings. All those in the API (revisions, versions, positions) stay below
 *       2^53, so no reader loses digits. Strings are accepted too.
 *   <li>Enum values have short names: {@code SHARD_STATUS_ACTIVE} is printed as {@code active}. The short name, the
 *       full name and the number are all accepted.
 *   <li>{@code google.protobuf.Any} is {@code {"@type": …, "value": base64}}, so no type registry is needed.
 * </ol>
 *
 * <p>By default, fields without presence are printed even when empty, so that a response always has the same members.
 * Fields with presence (messages, {@code optional}, {@code oneof}) are printed when set. The output is deterministic:
 * fields are ordered by number and map keys are sorted. An out-of-range timestamp or duration is printed as the nearest
 * valid one.
 *
 * <p>Parsing is strict. Unknown or duplicate fields, two fields of one oneof, trailing text, invalid UTF-8, unpaired
 * surrogates and more than {@value #DEPTH_MAX} levels are rejected with the line, column and path. Thread-safe.
 */
public final class ProtoJson {
    /** The maximum nesting depth of a document. */
    public static final int DEPTH_MAX = 64;

    private static final int NUMBER_CHARS_MAX = 128;

    static final JsonFactory FACTORY = JsonFactory.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            // Otherwise the factory keeps thousands of the member names that clients have sent, of any length.
            .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(DEPTH_MAX)
                    .maxNumberLength(NUMBER_CHARS_MAX)
                    .build())
            .build();

    private ProtoJson() {}

    /** Whether to print fields that have no presence and hold their default value. */
    public enum Defaults {
        /** Prints them, so that responses always have the same members. */
        PRINT,
        /** Omits them. */
        OMIT
    }

    /** Returns the message as UTF-8 JSON, including fields with default values. */
    public static byte[] print(MessageOrBuilder message) {
        return utf8(message, Defaults.PRINT).toByteArray();
    }

    public static String printToString(MessageOrBuilder message, Defaults defaults) {
        return utf8(message, defaults).toString(StandardCharsets.UTF_8);
    }

    private static ByteArrayOutputStream utf8(MessageOrBuilder message, Defaults defaults) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(512);
        try (JsonGenerator json = FACTORY.createGenerator(ObjectWriteContext.empty(), out)) {
            print(message, defaults, json);
        }
        return out;
    }

    /** Writes the message as one value of a larger document. */
    public static void print(MessageOrBuilder message, Defaults defaults, JsonGenerator json) {
        new JsonPrinter(json, defaults == Defaults.PRINT).writeMessage(message);
    }

    /**
     * Merges a JSON document into a builder.
     *
     * @throws io.meshkit.api.RegistryException INVALID_REQUEST, naming line, column and field
     */
    public static void parse(byte[] json, Message.Builder builder) {
        new JsonReader(json).readDocument(builder);
    }

    /**
     * Parses a JSON merge patch (RFC 7396), in which null removes, an object merges, and anything else replaces.
     * Returns the field paths that the patch mentions; one that is unset in the builder is to be removed.
     */
    public static NamedFields parseMergePatch(byte[] json, Message.Builder builder) {
        return new JsonReader(json).readMergePatch(builder);
    }
}
