package io.meshkit.server.runtime.config;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Declares the {@code tracing.*} settings for exporting OpenTelemetry spans, and validates their values. */
public final class TracingSettings {

    static final Section ALL = new Section();

    public static final Setting<String> ENDPOINT = ALL.text("tracing.endpoint", "")
            .means("Where spans are sent, by OTLP over HTTP: `http://localhost:4318`. Without a path, `/v1/traces` is"
                    + " added. Empty: no tracing.");
    public static final Setting<Long> SAMPLED_PER_MILLION = ALL.number(
                    "tracing.sampled-per-million", "calls", 0, 0, 1_000_000)
            .means("How many of a million calls without a `traceparent` are traced. A call with one follows its"
                    + " caller's sampling decision.")
            .zeroMeans("only callers begin traces");

    private TracingSettings() {}

    /**
     * Returns the tracing configuration, or null if tracing is off or the endpoint is invalid, which adds a problem.
     */
    static ServerConfig.@Nullable Traces read(ResolvedSettings values, List<String> problems) {
        String text = values.get(ENDPOINT);
        if (text.isEmpty()) {
            return null;
        }
        URI endpoint = parseEndpoint(text);
        if (endpoint == null) {
            // Do not quote the value, which may contain a password.
            problems.add("tracing.endpoint: must be an http or https address without a user name or password, such as"
                    + " http://localhost:4318");
            return null;
        }
        return new ServerConfig.Traces(endpoint, values.get(SAMPLED_PER_MILLION));
    }

    private static @Nullable URI parseEndpoint(String text) {
        try {
            URI uri = new URI(text);
            boolean isHttp = "http".equals(uri.getScheme()) || "https".equals(uri.getScheme());
            if (!isHttp || uri.getHost() == null || uri.getUserInfo() != null || uri.getPort() > 65_535) {
                return null;
            }
            return uri.getPath().length() > 1 ? uri : uri.resolve("/v1/traces");
        } catch (URISyntaxException e) {
            return null;
        }
    }
}
