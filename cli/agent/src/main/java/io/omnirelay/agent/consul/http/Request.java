package io.omnirelay.agent.consul.http;

import com.google.protobuf.ByteString;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * A request to the Consul API.
 *
 * @param target the path and the query as they were sent, with one character for each byte
 * @param path the decoded path
 * @param headers by their names in lower case
 * @param isConnected returns false once the client has closed its connection
 */
public record Request(
        String method,
        String target,
        String path,
        Map<String, List<String>> parameters,
        Map<String, String> headers,
        ByteString content,
        BooleanSupplier isConnected) {
    /** The limit of a body that the agent itself reads. */
    static final int BODY_BYTES_MAX = 64 << 10;

    /** Clients add these to any request. Like Consul, an endpoint ignores those that do not apply to it. */
    private static final Set<String> COMMON_PARAMETERS = Set.of(
            "token",
            "pretty",
            "dc",
            "ns",
            "partition",
            "index",
            "wait",
            "stale",
            "consistent",
            "leader",
            "cached",
            "max_stale",
            "Cache-Control",
            "near",
            "node-meta",
            "filter",
            "tag",
            "passing",
            "note",
            "relay-factor",
            "local-only",
            "connect",
            "global",
            "merge-central-config");

    /** These change the answer only if they have a value. */
    private static final Set<String> EMPTY_PARAMETERS = Set.of("peer", "sameness-group", "segment", "hash");

    public String body() {
        if (content.size() > BODY_BYTES_MAX) {
            throw ApiException.unsupported(413, "The body of a request can have at most 64 KiB.");
        }
        return content.toStringUtf8();
    }

    public boolean has(String parameter) {
        return parameters.containsKey(parameter);
    }

    /** Returns the parameter's first value, or an empty string. */
    public String value(String parameter) {
        return has(parameter) ? values(parameter).getFirst() : "";
    }

    public List<String> values(String parameter) {
        return parameters.getOrDefault(parameter, List.of());
    }

    /** Returns a boolean parameter, which is true if it is present without a value. */
    public boolean flag(String parameter) {
        return switch (value(parameter).toLowerCase(Locale.ROOT)) {
            case "" -> has(parameter);
            case "1", "t", "true" -> true;
            case "0", "f", "false" -> false;
            default -> throw ApiException.invalid("The parameter " + parameter + " must be true or false.");
        };
    }

    public String header(String lowerCaseName) {
        return headers.getOrDefault(lowerCaseName, "");
    }

    /** Refuses another method, and any other parameter, because ignoring one could change the answer. */
    void require(String allowedMethod, Collection<String> allowedParameters) {
        if (!method.equals(allowedMethod)) {
            throw new ApiException(405, "This endpoint needs the method " + allowedMethod + ".");
        }
        for (String name : parameters.keySet()) {
            boolean isEmpty = EMPTY_PARAMETERS.contains(name)
                    && String.join("", values(name)).isEmpty();
            if (!allowedParameters.contains(name) && !COMMON_PARAMETERS.contains(name) && !isEmpty) {
                throw ApiException.unsupported(
                        "The parameter " + name + " is not supported by this endpoint. Omit it.");
            }
        }
    }
}
