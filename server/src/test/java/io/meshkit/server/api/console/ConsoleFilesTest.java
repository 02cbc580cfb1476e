package io.meshkit.server.api.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnirelay.transport.NegotiatedTransport.Protocol;
import io.omnirelay.transport.Route;
import io.omnirelay.transport.Route.Response;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ConsoleFilesTest {
    private static final Path DIRECTORY = Path.of("src/main/resources/io/meshkit/server/api/console");
    private static final Pattern REFERENCE = Pattern.compile("(?:from|import\\(?|src=|href=)\\s*['\"]([^'\"#]+)['\"]");

    private static final Map<String, Route> ROUTES =
            ConsoleFiles.routes().stream().collect(Collectors.toMap(Route::path, route -> route));

    private static Response get(String path, Map<String, String> headers) throws Exception {
        return ROUTES.get(path)
                .handler()
                .handle(new Route.Request(
                        "GET", path, "", headers, Protocol.HTTP_2, new InetSocketAddress("127.0.0.1", 1), null));
    }

    @Test
    void everyFile_isServed() throws Exception {
        try (Stream<Path> files = Files.list(DIRECTORY)) {
            assertThat(files.map(file -> file.getFileName().toString()).filter(name -> !name.equals("index.html")))
                    .containsExactlyInAnyOrderElementsOf(ConsoleFiles.FILES);
        }
    }

    /** Below any path: a reference that begins with a slash, or names a host, would leave the proxy. */
    @Test
    void everyReference_isRelativeAndLeadsToAFile() throws Exception {
        TreeSet<String> missing = new TreeSet<>();
        for (String path : ROUTES.keySet()) {
            String text = new String(get(path, Map.of()).body(), StandardCharsets.UTF_8);
            // The libraries in lib import nothing, but their comments and messages look like references.
            if ((path.endsWith(".js") && !path.startsWith("/console/lib/")) || path.equals("/console")) {
                REFERENCE.matcher(text).results().map(found -> found.group(1)).forEach(reference -> {
                    String target = URI.create(path).resolve(reference).toString();
                    if (reference.startsWith("/") || !ROUTES.containsKey(target)) {
                        missing.add(path + " refers to " + reference);
                    }
                });
            }
        }
        assertThat(missing).isEmpty();
    }

    @Test
    void page_runsNothingButItsOwnScripts() throws Exception {
        Response page = get("/console", Map.of());

        assertThat(page.headers().get("content-security-policy"))
                .contains("default-src 'none'", "script-src 'self';", "frame-ancestors 'none'")
                .doesNotContain("unsafe", "http");
        assertThat(page.headers()).containsEntry("x-content-type-options", "nosniff");
    }

    @Test
    void knownFile_isNotSentAgain() throws Exception {
        String etag = get("/console/app.js", Map.of()).headers().get("etag");

        Response again = get("/console/app.js", Map.of("if-none-match", etag));

        assertThat(again.status()).isEqualTo(304);
        assertThat(again.body()).isEmpty();
    }
}
