package io.meshkit.server.api.console;

import io.omnirelay.internal.secrets.Sha256;
import io.omnirelay.transport.Route;
import io.omnirelay.transport.Route.Request;
import io.omnirelay.transport.Route.Response;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves the static files of the web console at {@code /console}, without authentication. The page uses only relative
 * URLs, so that a proxy can serve it under any path.
 */
public final class ConsoleFiles {
    private static final String PAGE = "/console";

    /**
     * The Content Security Policy: same-origin resources only, nothing inline, and markup only from lit's templates.
     */
    private static final String CONTENT_SECURITY_POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self';"
                    + " img-src 'self' data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
                    + " require-trusted-types-for 'script'; trusted-types lit-html";

    /** All of the console's own files except {@code index.html}. */
    static final List<String> FILES = List.of(
            "access.js",
            "action.js",
            "activities.js",
            "answer.js",
            "api.js",
            "app.js",
            "applied.js",
            "approvals.js",
            "attention.js",
            "audit.js",
            "catalog.js",
            "change.js",
            "cluster.js",
            "config.js",
            "console.css",
            "content.js",
            "diff.js",
            "document.js",
            "drafts.js",
            "editor.js",
            "format.js",
            "health.js",
            "http.js",
            "icon.svg",
            "live.js",
            "load.js",
            "logout.js",
            "map.js",
            "mesh.js",
            "more.js",
            "navigation.js",
            "norights.js",
            "overview.js",
            "parts.js",
            "peer.js",
            "plans.js",
            "primary.js",
            "quorum.js",
            "recent.js",
            "release.js",
            "replication.js",
            "requests.js",
            "rights.js",
            "rows.js",
            "search.js",
            "sentences.js",
            "services.js",
            "shards.js",
            "shell.js",
            "signin.js",
            "signs.js",
            "split.js",
            "stream.js",
            "submission.js",
            "transport.js",
            "versions.js",
            "workers.js");

    /** Maps the served name of each library file to its webjar and its path there. */
    private static final Map<String, String> LIBRARIES = Map.ofEntries(
            Map.entry("lit-html.js", "lit-html/lit-html.js"),
            Map.entry("directive.js", "lit-html/directive.js"),
            Map.entry("directive-helpers.js", "lit-html/directive-helpers.js"),
            Map.entry("directives/live.js", "lit-html/directives/live.js"),
            Map.entry("directives/repeat.js", "lit-html/directives/repeat.js"),
            Map.entry("lib/codemirror.js", "codemirror/lib/codemirror.js"),
            Map.entry("lib/codemirror.css", "codemirror/lib/codemirror.css"),
            Map.entry("lib/mode-javascript.js", "codemirror/mode/javascript/javascript.js"),
            Map.entry("lib/mode-properties.js", "codemirror/mode/properties/properties.js"),
            Map.entry("lib/mode-yaml.js", "codemirror/mode/yaml/yaml.js"),
            Map.entry("lib/diff.js", "diff/dist/diff.min.js"),
            Map.entry("lib/js-yaml.js", "js-yaml/dist/js-yaml.mjs"));

    private ConsoleFiles() {}

    /** Returns the routes. Each file is loaded on its first request, because most nodes never serve the console. */
    public static List<Route> routes() {
        List<Route> routes = new ArrayList<>();
        routes.add(new Route(PAGE, fileHandler(() -> "index.html")));
        // Redirect, because relative URLs would resolve differently after a trailing slash.
        routes.add(new Route(
                PAGE + "/", request -> new Response(308, "text/plain", new byte[0], Map.of("location", "../console"))));
        LIBRARIES.forEach(
                (name, source) -> routes.add(new Route(PAGE + "/" + name, fileHandler(() -> webjarPath(source)))));
        for (String name : FILES) {
            routes.add(new Route(PAGE + "/" + name, fileHandler(() -> name)));
        }
        return routes;
    }

    /** Returns a library file's resource path, which contains the webjar's version, read from its Maven metadata. */
    private static String webjarPath(String source) {
        String webjar = source.substring(0, source.indexOf('/'));
        Properties pom = new Properties();
        try {
            pom.load(new ByteArrayInputStream(
                    readResource("/META-INF/maven/org.webjars.npm/" + webjar + "/pom.properties")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return "/META-INF/resources/webjars/" + webjar + "/" + pom.getProperty("version")
                + source.substring(webjar.length());
    }

    private static Route.Handler fileHandler(Supplier<String> resource) {
        return new Route.Handler() {
            private @Nullable Response cachedResponse;

            @Override
            public synchronized Response handle(Request request) {
                Response response = cachedResponse;
                if (response == null) {
                    response = read(resource.get());
                    cachedResponse = response;
                }
                String etag = response.headers().get("etag");
                return etag != null
                                && request.headers()
                                        .getOrDefault("if-none-match", "")
                                        .contains(etag)
                        ? new Response(304, response.contentType(), new byte[0], response.headers())
                        : response;
            }
        };
    }

    private static byte[] readResource(String resource) {
        try (InputStream file = ConsoleFiles.class.getResourceAsStream(resource)) {
            if (file == null) {
                throw new IllegalStateException("the server's jar lacks " + resource);
            }
            return file.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Response read(String resource) {
        byte[] bytes = readResource(resource);
        Map<String, String> headers = Map.of(
                // Always revalidate, so that the page and its scripts are of the same version.
                "cache-control", "no-cache",
                "etag", "W/\"" + hash(bytes) + "\"",
                "content-security-policy", CONTENT_SECURITY_POLICY,
                "x-content-type-options", "nosniff",
                "referrer-policy", "no-referrer",
                "cross-origin-resource-policy", "same-origin");
        return new Response(200, contentType(resource), bytes, headers);
    }

    private static String hash(byte[] bytes) {
        return Sha256.hex(bytes).substring(0, 24);
    }

    private static String contentType(String name) {
        return switch (name.substring(name.lastIndexOf('.') + 1)) {
            case "html" -> "text/html; charset=utf-8";
            case "css" -> "text/css; charset=utf-8";
            case "svg" -> "image/svg+xml";
            default -> "text/javascript; charset=utf-8";
        };
    }
}
