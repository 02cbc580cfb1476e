package io.omnirelay.cli.signin;

import com.google.gson.JsonElement;
import com.google.gson.JsonParseException;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.ClientContext;
import io.omnirelay.cli.http.NodeHttpClient;
import io.omnirelay.transport.internal.formats.JsonTrees;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Calls the routes below {@code /meshkit/sign-in}, without a credential. Each takes and returns named values. */
public final class SignInClient implements AutoCloseable {
    private static final String PATH = "/meshkit/sign-in";
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final int RESPONSE_BYTES_MAX = 1 << 20;

    private final NodeHttpClient nodes;

    public SignInClient(ClientContext context) {
        nodes = NodeHttpClient.create(
                new ClientContext("", "", context.endpoints(), context.ca(), null, null, null), null, CONNECT_TIMEOUT);
    }

    /** Returns the registry's clusterId and clusterName, and the issuer at which people sign in, if it has one. */
    public Map<String, String> describe() {
        return call("GET", PATH, Map.of());
    }

    public Map<String, String> take(String step, Map<String, String> parameters) {
        String form = parameters.entrySet().stream()
                .map(entry -> entry.getKey() + "=" + URLEncoder.encode(entry.getValue(), StandardCharsets.UTF_8))
                .collect(Collectors.joining("&"));
        return call("POST", PATH + "/" + step, Map.of("x-meshkit-sign-in", List.of(form)));
    }

    /** Has the provider revoke a refresh token. Returns false if it does not offer that. */
    public boolean revoke(String refreshToken) {
        return Boolean.parseBoolean(
                take("revoke", Map.of("refreshToken", refreshToken)).get("revoked"));
    }

    /** Returns a value that the response must have. */
    public static String require(Map<String, String> response, String name) {
        String value = response.get(name);
        if (value == null) {
            throw notSupported();
        }
        return value;
    }

    /** Returns the address that the person must open. The system would start a program for another kind of URL. */
    static String requireAddress(Map<String, String> response) {
        String url = require(response, "url");
        if (!url.matches("https?://[!-~]+")) {
            throw notSupported();
        }
        return url;
    }

    private Map<String, String> call(String method, String path, Map<String, List<String>> headers) {
        try {
            HttpResponse<InputStream> response = nodes.send(null, method, path, headers, new byte[0]);
            Map<String, String> values;
            try (InputStream body = response.body()) {
                values = parse(new String(body.readNBytes(RESPONSE_BYTES_MAX), StandardCharsets.UTF_8));
            }
            if (response.statusCode() == 200) {
                return values;
            }
            ErrorCode code = ErrorCode.ofName(require(values, "code"));
            throw code == ErrorCode.NOT_FOUND
                    ? notSupported()
                    : RegistryException.of(code, require(values, "detail"), values.getOrDefault("hint", ""));
        } catch (IOException e) {
            throw RegistryException.of(
                    ErrorCode.NO_QUORUM,
                    String.valueOf(e.getMessage()),
                    "Check that the registry is running, that the address has its HTTPS port, and that its CA is"
                            + " trusted. For a first sign-in, specify the CA with --ca FILE.",
                    e);
        }
    }

    private static Map<String, String> parse(String json) {
        Map<String, String> values = new TreeMap<>();
        try {
            for (Map.Entry<String, JsonElement> member :
                    JsonTrees.parse(json).getAsJsonObject().entrySet()) {
                if (member.getValue().isJsonPrimitive()) {
                    values.put(member.getKey(), member.getValue().getAsString());
                }
            }
        } catch (JsonParseException | IllegalStateException e) {
            throw notSupported();
        }
        return values;
    }

    private static RegistryException notSupported() {
        return RegistryException.precondition(
                "the server does not support signing in",
                "Check that the address has the HTTPS port of a registry, and that its nodes run version 0.7.0 or later.");
    }

    @Override
    public void close() {
        nodes.close();
    }
}
