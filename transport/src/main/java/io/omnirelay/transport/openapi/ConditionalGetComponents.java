package io.omnirelay.transport.openapi;

import io.omnirelay.transport.internal.formats.Mapping;

/**
 * The OpenAPI components for conditional GETs (RFC 9110 §13.1.2): the {@code If-None-Match} header and the 304
 * response. They are defined here because no proto field corresponds to them.
 */
final class ConditionalGetComponents {
    static final String STATUS = "304";
    static final String RESPONSE = "NotModified";
    static final String PARAMETER = "IfNoneMatch";

    private ConditionalGetComponents() {}

    static Mapping parameter() {
        return Mapping.of("name", "if-none-match")
                .with("in", "header")
                .with(
                        "description",
                        "The ETags that the caller has cached, separated by commas. If one is current, the"
                                + " status is 304.")
                .with("schema", Mapping.of("type", "string"));
    }

    static Mapping parameterReference() {
        return Mapping.of("$ref", "#/components/parameters/" + PARAMETER);
    }

    static Mapping response() {
        return Mapping.of("description", "The caller's cached copy is current.");
    }

    static Mapping responseReference() {
        return Mapping.of("$ref", "#/components/responses/" + RESPONSE);
    }
}
