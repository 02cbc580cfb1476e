package io.omnirelay.agent.consul.http;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import io.omnirelay.transport.internal.formats.JsonWriter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.StringJoiner;
import java.util.stream.Stream;

/** A response of the Consul API. */
public record ConsulResponse(int status, Map<String, String> headers, ByteString content) {
    public static final ConsulResponse OK = text(200, "");

    /** Each check repeats the tags of its instance, so an answer can be far larger than the cache, and the heap. */
    private static final int JSON_CHARS_MAX = 16 << 20;

    public static ConsulResponse text(int status, String body) {
        return new ConsulResponse(
                status, Map.of("Content-Type", "text/plain; charset=utf-8"), ByteString.copyFromUtf8(body));
    }

    public static ConsulResponse json(Request request, JsonElement body) {
        return join(request, "", Stream.of(write(request, body)), "");
    }

    /** Writes one element at a time, so that an array that is too large is refused before it fills the heap. */
    public static ConsulResponse array(Request request, Stream<? extends JsonElement> elements) {
        return join(request, "[", elements.map(element -> write(request, element)), "]");
    }

    /** Like {@link #array}, for the members of an object. */
    public static ConsulResponse object(Request request, JsonObject body) {
        Stream<String> members = body.entrySet().stream()
                .map(member -> JsonWriter.compact(member.getKey()) + ":" + write(request, member.getValue()));
        return join(request, "{", members, "}");
    }

    private static String write(Request request, JsonElement json) {
        return request.has("pretty") ? JsonWriter.indented(json) : JsonWriter.compact(json);
    }

    private static ConsulResponse join(Request request, String prefix, Stream<String> parts, String suffix) {
        StringJoiner text = new StringJoiner(",", prefix, request.has("pretty") ? suffix + "\n" : suffix);
        parts.forEachOrdered(part -> {
            if (text.add(part).length() > JSON_CHARS_MAX) {
                throw new ApiException(
                        500, "The response would exceed 16 MiB. Narrow the query, or register fewer tags.");
            }
        });
        return new ConsulResponse(
                200, Map.of("Content-Type", "application/json"), ByteString.copyFromUtf8(text.toString()));
    }

    public ConsulResponse with(String header, Object value) {
        Map<String, String> all = new LinkedHashMap<>(headers);
        all.put(header, value.toString());
        return new ConsulResponse(status, all, content);
    }

    public ConsulResponse withStatus(int otherStatus) {
        return new ConsulResponse(otherStatus, headers, content);
    }

    public String body() {
        return content.toStringUtf8();
    }
}
