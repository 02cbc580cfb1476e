package io.omnirelay.transport.openapi;

import com.google.protobuf.Descriptors.Descriptor;
import io.omnirelay.transport.internal.formats.Mapping;
import io.omnirelay.transport.json.WellKnown;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The OpenAPI schemas of protobuf's well-known types, which have a special representation in JSON: for example, a
 * {@code Timestamp} is an RFC 3339 string.
 */
final class WellKnownSchemas {
    private WellKnownSchemas() {}

    /** Returns the schema of a well-known type, or null for any other type. */
    static @Nullable Mapping of(Descriptor type) {
        return switch (WellKnown.of(type)) {
            case NONE -> null;
            case TIMESTAMP -> stringSchema("An RFC 3339 time in UTC.", "date-time", "2026-01-31T12:00:00Z");
            case DURATION ->
                stringSchema(
                        "Seconds with the suffix s. Requests can also use whole ms, m and h, such as 250ms.",
                        "",
                        "1.5s");
            case FIELD_MASK -> stringSchema("Fields in JSON notation, joined by commas.", "", "region,meta.labels");
            // Without additionalProperties and items, some generators produce types that allow no content.
            case STRUCT ->
                Mapping.of("type", "object").with("additionalProperties", true).with("description", "Any JSON object.");
            case LIST_VALUE ->
                Mapping.of("type", "array").with("items", new Mapping()).with("description", "Any JSON array.");
            case VALUE -> Mapping.of("description", "Any JSON value.");
            case ANY -> anySchema();
            // A wrapper is represented as the scalar that it wraps.
            case WRAPPER -> Schemas.scalar(type.findFieldByNumber(1));
        };
    }

    private static Mapping anySchema() {
        Mapping properties = Mapping.of("@type", Mapping.of("type", "string")).with("value", Schemas.base64());
        return Mapping.of("type", "object")
                .with("properties", properties)
                .with("description", "A message of any type: the URL of its type, and its encoded bytes.");
    }

    private static Mapping stringSchema(String description, String format, String example) {
        return Mapping.of("type", "string")
                .withUnlessEmpty("format", format)
                .with("description", description)
                .with("examples", List.of(example));
    }
}
