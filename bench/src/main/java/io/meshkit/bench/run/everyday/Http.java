package io.meshkit.bench.run.everyday;

import com.google.gson.JsonElement;
import io.meshkit.bench.run.quorum.TargetNode;
import io.omnirelay.transport.internal.formats.JsonTrees;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** Sends and times HTTP requests to one server, on a connection that stays open. */
final class Http implements AutoCloseable {
    private static final int ROUNDS_MAX = 3;
    private static final double REPEAT_SECONDS_MAX = 4;

    private final HttpClient client;
    private final String origin;
    private final Map<String, String> headers = new LinkedHashMap<>();

    private Http(HttpClient.Builder builder, String origin) {
        this.client = builder.version(HttpClient.Version.HTTP_1_1).build();
        this.origin = origin;
    }

    static Http local(int port) {
        return new Http(HttpClient.newBuilder(), "http://127.0.0.1:" + port);
    }

    /** Connects to the node, so that the TLS handshake is not part of a measurement. */
    static Http to(TargetNode node) throws IOException, InterruptedException {
        Http http = new Http(
                HttpClient.newBuilder().sslContext(TargetNode.sslContextTrusting(node.caPem())),
                "https://" + node.endpoint().host() + ":" + node.endpoint().httpsPort());
        http.headers.put("Authorization", "Bearer " + node.token());
        try {
            http.send("GET", "/meshkit/access/whoami", "");
        } catch (IOException e) {
            http.close();
            throw e;
        }
        return http;
    }

    /** Returns the response's body, and throws an exception unless its status is 200. */
    String send(String method, String path, String json) throws IOException, InterruptedException {
        HttpResponse<String> response = client.send(request(method, path, json), BodyHandlers.ofString());
        if (response.statusCode() != 200) {
            throw new IOException("HTTP " + response.statusCode() + " for " + path + ": " + response.body());
        }
        return response.body();
    }

    /** Times a response whose body is discarded. */
    Result download(String path) throws IOException, InterruptedException {
        return Result.timed(() -> {
            int status = client.send(request("GET", path, ""), BodyHandlers.discarding())
                    .statusCode();
            if (status != 200) {
                throw new IOException("HTTP " + status + " for " + path);
            }
            return "";
        });
    }

    private HttpRequest request(String method, String path, String json) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(origin + path)).timeout(Deployment.STEP_TIMEOUT);
        headers.forEach(request::header);
        if (!json.isEmpty()) {
            request.header("Content-Type", "application/json").method(method, BodyPublishers.ofString(json));
        }
        return request.build();
    }

    /** Returns false if the request fails, as it does while a server is starting. */
    boolean answersWith(String path, String text) throws InterruptedException {
        try {
            return send("GET", path, "").contains(text);
        } catch (IOException e) {
            return false;
        }
    }

    /** Reads all pages of a list, and returns the best time of up to three rounds. */
    Result list(String path) throws IOException, InterruptedException {
        long firstStartNanos = System.nanoTime();
        double best = Double.MAX_VALUE;
        String note = "";
        int rounds = 0;
        for (; rounds < ROUNDS_MAX && Result.secondsSince(firstStartNanos) < REPEAT_SECONDS_MAX; rounds++) {
            long startNanos = System.nanoTime();
            note = readPages(path);
            best = Math.min(best, Result.secondsSince(startNanos));
        }
        return new Result(best, note + ", best of " + rounds);
    }

    private String readPages(String path) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        int rows = 0;
        String cursor = "";
        for (int pages = 1; Result.secondsSince(startNanos) < Deployment.STEP_TIMEOUT.toSeconds(); pages++) {
            JsonElement page = JsonTrees.parseLenient(send("GET", path + cursor, ""));
            Map<String, JsonElement> fields =
                    page.isJsonObject() ? page.getAsJsonObject().asMap() : Map.of("all", page);
            rows += fields.values().stream()
                    .filter(JsonElement::isJsonArray)
                    .mapToInt(list -> list.getAsJsonArray().size())
                    .sum();
            JsonElement next = fields.get("nextCursor");
            if (next == null || next.getAsString().isEmpty()) {
                return rows + " rows, " + pages + " pages";
            }
            cursor = (path.contains("?") ? "&" : "?") + "cursor="
                    + URLEncoder.encode(next.getAsString(), StandardCharsets.UTF_8);
        }
        throw new IOException("the pages of " + path + " did not end in time");
    }

    /** Reads a watch until its initial state is complete, and returns the number of characters. */
    long readInitialState(String path) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        HttpResponse<Stream<String>> response = client.send(request("GET", path, ""), BodyHandlers.ofLines());
        try (Stream<String> body = response.body()) {
            long characters = 0;
            String line = "";
            // A node sends something every ten seconds, so the time is checked even if no records arrive.
            for (Iterator<String> lines = body.iterator();
                    lines.hasNext() && Result.secondsSince(startNanos) < Deployment.STEP_TIMEOUT.toSeconds(); ) {
                String next = lines.next();
                if (next.startsWith("event:") && next.endsWith("synced")) {
                    return characters;
                }
                characters += next.length();
                line = next.isEmpty() ? line : next;
            }
            throw new IOException("HTTP " + response.statusCode() + " without a complete state for " + path + ": "
                    + line.substring(0, Math.min(line.length(), 300)));
        }
    }

    /** Sends the requests of a console page one after the other, with the console's headers. */
    Result loadPage(List<String> paths) throws IOException, InterruptedException {
        headers.put("x-omnirelay-downgrade", "browser");
        headers.put("x-meshkit-visible-only", "true");
        Map<String, Double> seconds = new LinkedHashMap<>();
        long characters = 0;
        for (String path : paths) {
            long startNanos = System.nanoTime();
            characters += path.startsWith("/meshkit/events")
                    ? readInitialState(path)
                    : send("GET", path, "").length();
            seconds.put(path, Result.secondsSince(startNanos));
        }
        Map.Entry<String, Double> slowest = Collections.max(seconds.entrySet(), Map.Entry.comparingByValue());
        return new Result(
                seconds.values().stream().mapToDouble(Double::doubleValue).sum(),
                String.format(
                        Locale.ROOT,
                        "%d KiB, slowest %.3f for %s",
                        characters / 1_024,
                        slowest.getValue(),
                        slowest.getKey().replaceFirst("\\?.*", "")));
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
