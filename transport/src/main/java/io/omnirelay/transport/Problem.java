package io.omnirelay.transport;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.util.Durations;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.ErrorDetail.Applied;
import io.meshkit.v1.NodeAddress;
import io.omnirelay.transport.internal.formats.JsonTrees;
import io.omnirelay.transport.internal.formats.JsonWriter;
import io.omnirelay.transport.internal.formats.Mapping;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The body of a REST error response: an {@link ErrorDetail} as an RFC 9457 problem document. The server writes it, and
 * clients parse it.
 *
 * @param status the HTTP status; that of the error code, unless HTTP has a more specific one (405, 406, 413, 415, 431,
 *     …)
 * @param instance the path of the request, or empty
 * @param requestId the idempotency key of the mutation, or empty
 */
public record Problem(int status, ErrorDetail detail, String instance, String requestId) {
    public static final String CONTENT_TYPE = "application/problem+json";

    /** Creates the problem for an error, with the HTTP status of its code. */
    public static Problem of(RegistryException error, String instance, String requestId) {
        return new Problem(error.code().httpStatus(), error.detail(), instance, requestId);
    }

    /** Creates the problem for a request that was rejected at the HTTP level, before it reached a service. */
    public static Problem of(int status, ErrorCode code, String message, String hint) {
        ErrorDetail detail = RegistryException.detail(code, message, hint)
                // No service was called, so nothing was applied, whatever the code usually implies.
                .setApplied(Applied.APPLIED_NO)
                .build();
        return new Problem(status, detail, "", "");
    }

    public ErrorCode code() {
        return ErrorCode.ofName(detail.getCode());
    }

    /** Returns the milliseconds until a retry can help, rounded up, or 0 if unknown. */
    public long retryDelayMs() {
        return detail.hasRetryDelay() ? (Durations.toNanos(detail.getRetryDelay()) + 999_999) / 1_000_000 : 0;
    }

    /**
     * Returns the value of the Retry-After header in seconds, rounded up, or 0 to omit the header. A retryable 429 or
     * 503 error that specifies no delay gets 1.
     */
    public long retryAfterSeconds() {
        if (detail.hasRetryDelay()) {
            return Math.max(1, (retryDelayMs() + 999) / 1000);
        }
        return code().retryable() && (status == 429 || status == 503) ? 1 : 0;
    }

    /** Returns the JSON text in UTF-8, omitting empty and zero members. */
    public byte[] toJson() {
        Mapping json = Mapping.of("type", code().problemType())
                .with("title", title())
                .with("status", status)
                .withUnlessEmpty("detail", detail.getMessage())
                .with("code", detail.getCode())
                .withUnlessEmpty("hint", detail.getHint())
                .with("applied", detail.getApplied() == Applied.APPLIED_NO ? "no" : "unknown")
                .with("currentRevision", nullIfZero(detail.getCurrentRevision()))
                .with("lowWatermarkRevision", nullIfZero(detail.getLowWatermarkRevision()))
                .with("retryDelayMs", nullIfZero(retryDelayMs()))
                .withUnlessEmpty("leaderHint", detail.getLeaderHint())
                .withUnlessEmpty("field", detail.getField())
                .with("primary", detail.hasPrimary() ? detail.getPrimary() : null)
                .withUnlessEmpty("requestId", requestId)
                .withUnlessEmpty("instance", instance);
        return JsonWriter.compact(json).getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Parses a problem document, ignoring unknown members that a newer server may send.
     *
     * @throws IOException if the body is not a JSON object
     */
    public static Problem parse(byte[] body) throws IOException {
        try {
            return of(JsonTrees.parse(new String(body, StandardCharsets.UTF_8)).getAsJsonObject());
        } catch (JsonParseException
                | IllegalStateException
                | IllegalArgumentException
                | UnsupportedOperationException e) {
            throw new IOException("the error response is not a valid JSON problem document: " + e.getMessage(), e);
        }
    }

    private static Problem of(JsonObject json) {
        ErrorDetail.Builder detail = ErrorDetail.newBuilder()
                .setMessage(text(json, "detail"))
                .setCode(text(json, "code"))
                .setHint(text(json, "hint"))
                .setCurrentRevision(number(json, "currentRevision"))
                .setLowWatermarkRevision(number(json, "lowWatermarkRevision"))
                .setLeaderHint(text(json, "leaderHint"))
                .setField(text(json, "field"));
        if (json.has("applied")) {
            detail.setApplied(text(json, "applied").equals("no") ? Applied.APPLIED_NO : Applied.APPLIED_UNKNOWN);
        }
        if (json.has("retryDelayMs")) {
            detail.setRetryDelay(RegistryException.millis(number(json, "retryDelayMs")));
        }
        if (json.has("primary")) {
            detail.setPrimary(parsePrimary(json.get("primary").getAsJsonObject()));
        }
        return new Problem(
                (int) number(json, "status"), detail.build(), text(json, "instance"), text(json, "requestId"));
    }

    /** Parses the location of the primary region, which a read-only region reports when it rejects a write. */
    private static ErrorDetail.Primary parsePrimary(JsonObject json) {
        ErrorDetail.Primary.Builder primary = ErrorDetail.Primary.newBuilder()
                .setRegion(text(json, "region"))
                .setEpoch(number(json, "epoch"))
                .setWholeRegistry(text(json, "wholeRegistry").equals("true"));
        for (JsonElement item : items(json, "nodes")) {
            JsonObject node = item.getAsJsonObject();
            primary.addNodes(NodeAddress.newBuilder()
                    .setNode(text(node, "node"))
                    .setHost(text(node, "host"))
                    .setHttpsPort((int) number(node, "httpsPort"))
                    .setGrpcPort((int) number(node, "grpcPort")));
        }
        items(json, "leaseIds").forEach(id -> primary.addLeaseIds(id.getAsLong()));
        return primary.build();
    }

    private String title() {
        String lowerCaseTitle = code().name().toLowerCase(Locale.ROOT).replace('_', ' ');
        return Character.toUpperCase(lowerCaseTitle.charAt(0)) + lowerCaseTitle.substring(1);
    }

    private static @Nullable Long nullIfZero(long value) {
        return value == 0 ? null : value;
    }

    private static String text(JsonObject json, String name) {
        return json.get(name) instanceof JsonPrimitive value ? value.getAsString() : "";
    }

    private static long number(JsonObject json, String name) {
        return json.has(name) ? json.get(name).getAsLong() : 0;
    }

    private static JsonArray items(JsonObject json, String name) {
        return json.get(name) instanceof JsonArray items ? items : new JsonArray();
    }
}
