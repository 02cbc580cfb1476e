package io.omnirelay.transport.openapi;

import io.meshkit.api.ErrorCode;
import io.omnirelay.transport.internal.formats.Mapping;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The OpenAPI schema and response for the REST API's errors, which are RFC 9457 problem documents with additional
 * members such as the registry's error code and a hint.
 */
final class ProblemComponents {
    static final String NAME = "Problem";

    private ProblemComponents() {}

    /** Returns the error response that every operation refers to. */
    static Mapping response() {
        String retryAfterDescription = "Whole seconds after which trying again can help; absent if it cannot.";
        Mapping retryAfter = Mapping.of("description", retryAfterDescription).with("schema", integer("int64"));
        Mapping reference = Mapping.of("$ref", "#/components/schemas/" + NAME);
        return Mapping.of("description", "The request was refused or failed.")
                .with("headers", Mapping.of("Retry-After", retryAfter))
                .with("content", Mapping.of("application/problem+json", Mapping.of("schema", reference)));
    }

    static Mapping schema() {
        Mapping type =
                string("The error code as a URI, such as /problems/no-leader.").with("format", "uri-reference");
        Mapping code = string("The code, with the HTTP status that carries it:\n\n" + formatCodeList())
                .with("enum", List.of(ErrorCode.values()));
        Mapping applied = string("Whether the mutation was applied. After `unknown`, retry with the same"
                        + " idempotency key, or read.")
                .with("enum", List.of("no", "unknown"));
        Mapping properties = Mapping.of("type", type)
                .with("title", string("The code in words."))
                .with("status", integer("int32").with("description", "The HTTP status."))
                .with("detail", string("What is wrong, with the offending value."))
                .with("code", code)
                .with("hint", string("What to do about it."))
                .with("applied", applied)
                .with("currentRevision", int64("The record's or the registry's revision, where it helps."))
                .with(
                        "lowWatermarkRevision",
                        int64("With `COMPACTED`: the oldest revision from which a watch can start."))
                .with("retryDelayMs", int64("When to try again, if that can help."))
                .with("leaderHint", string("The ID of the leader, if it is known and is another node."))
                .with("field", string("The field of the request at fault, in JSON notation."))
                .with("primary", primaryRegionSchema())
                .with("requestId", string("The idempotency key of the mutation."))
                .with("instance", string("The path of the request.").with("format", "uri-reference"));
        return Mapping.of("type", "object")
                .with("description", "An error (RFC 9457). Empty fields are omitted.")
                .with("required", List.of("type", "title", "status", "code", "applied"))
                .with("properties", properties);
    }

    /**
     * Returns the schema of the {@code primary} member. With several regions, only the primary accepts writes, and the
     * others use this member to redirect the client to it.
     */
    private static Mapping primaryRegionSchema() {
        Mapping node = Mapping.of("node", string("The node's ID within the region."))
                .with("host", string("The node's host name or address."))
                .with("httpsPort", integer("int32"))
                .with("grpcPort", integer("int32"));
        Mapping wholeRegistry =
                Mapping.of("type", "boolean").with("description", "All kinds and namespaces are replicated.");
        Mapping leaseIds = containerSchema("array", "items", integer("int64"))
                .with("description", "The IDs of the request's leases that the primary region holds.");
        Mapping primary = Mapping.of("region", string("The name of the primary region."))
                .with("epoch", int64("The region's epoch, which increases with each failover."))
                .with("nodes", containerSchema("array", "items", containerSchema("object", "properties", node)))
                .with("wholeRegistry", wholeRegistry)
                .with("leaseIds", leaseIds);
        return containerSchema("object", "properties", primary)
                .with("description", "With `PRECONDITION_FAILED`: the region that takes this write. Send it there.");
    }

    private static Mapping containerSchema(String type, String keyword, Mapping parts) {
        return Mapping.of("type", type).with(keyword, parts);
    }

    private static String formatCodeList() {
        return Arrays.stream(ErrorCode.values())
                .map(code -> "- `" + code.name() + "`: " + code.httpStatus())
                .collect(Collectors.joining("\n"));
    }

    private static Mapping string(String description) {
        return Mapping.of("type", "string").with("description", description);
    }

    private static Mapping integer(String format) {
        return Mapping.of("type", "integer").with("format", format);
    }

    private static Mapping int64(String description) {
        return integer("int64").with("description", description);
    }
}
