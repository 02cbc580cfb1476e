package io.meshkit.server.console;

import io.omnirelay.transport.Route;
import io.omnirelay.transport.Route.Request;
import io.omnirelay.transport.Route.Response;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Serves the console's files, which need no credential. The page refers to everything relative to itself, so that a
 * proxy can serve it below any path.
 */
public final class ConsoleFiles {
    private static final String PAGE = "/console";
    private static final String LIT = "/META-INF/resources/webjars/lit-html/3.3.1/";

    /** No address but its own node, no inline script or style, and no text that becomes markup except by lit's templates. */
    private static final String POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self';"
            + " img-src 'self' data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
            + " require-trusted-types-for 'script'; trusted-types lit-html";

    /** All files of the directory but the page. */
    static final List<String> FILES = List.of(
            "access.js",
            "action.js",
            "answer.js",
            "api.js",
            "app.js",
            "approvals.js",
            "audit.js",
            "console.css",
            "format.js",
            "icon.svg",
            "live.js",
            "map.js",
            "mesh.js",
            "peer.js",
            "plans.js",
            "primary.js",
            "quorum.js",
            "replication.js",
            "rows.js",
            "shards.js",
            "shell.js",
            "signs.js",
            "stream.js",
            "transport.js");

    /** Those of lit-html that they import, and what these import. */
    private static final List<String> LIT_FILES =
            List.of("lit-html.js", "directive.js", "directive-helpers.js", "directives/repeat.js");

    private ConsoleFiles() {}

    /** Reads the files on demand: most nodes never show them. */
    public static List<Route> routes() {
        List<Route> routes = new ArrayList<>();
        routes.add(new Route(PAGE, file("index.html")));
        // Relative addresses would mean others there.
        routes.add(new Route(
                PAGE + "/", request -> new Response(308, "text/plain", new byte[0], Map.of("location", "../console"))));
        for (String name : LIT_FILES) {
            routes.add(new Route(PAGE + "/" + name, file(LIT + name)));
        }
        for (String name : FILES) {
            routes.add(new Route(PAGE + "/" + name, file(name)));
        }
        return routes;
    }

    private static Route.Handler file(String resource) {
        return new Route.Handler() {
            private @Nullable Response whole;

            @Override
            public synchronized Response handle(Request request) {
                Response known = whole;
                if (known == null) {
                    known = read(resource);
                    whole = known;
                }
                String etag = known.headers().get("etag");
                return etag != null
                                && request.headers()
                                        .getOrDefault("if-none-match", "")
                                        .contains(etag)
                        ? new Response(304, known.contentType(), new byte[0], known.headers())
                        : known;
            }
        };
    }

    private static Response read(String resource) {
        byte[] bytes;
        try (InputStream file = ConsoleFiles.class.getResourceAsStream(resource)) {
            if (file == null) {
                throw new IllegalStateException("the server's jar lacks " + resource);
            }
            bytes = file.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Map<String, String> headers = Map.of(
                // Asked for again each time, so that page and scripts are always of one version.
                "cache-control", "no-cache",
                "etag", "W/\"" + hash(bytes) + "\"",
                "content-security-policy", POLICY,
                "x-content-type-options", "nosniff",
                "referrer-policy", "no-referrer",
                "cross-origin-resource-policy", "same-origin");
        return new Response(200, type(resource), bytes, headers);
    }

    private static String hash(byte[] bytes) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes), 0, 12);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String type(String name) {
        return switch (name.substring(name.lastIndexOf('.') + 1)) {
            case "html" -> "text/html; charset=utf-8";
            case "css" -> "text/css; charset=utf-8";
            case "svg" -> "image/svg+xml";
            default -> "text/javascript; charset=utf-8";
        };
    }
}
