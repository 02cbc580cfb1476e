package io.omnirelay.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A running {@code omnirelay console}. */
record RunningConsole(Process process, String address) {
    /** @param context the directory of a client.yaml */
    static RunningConsole start(Path context) throws IOException, InterruptedException {
        Path command = Path.of(System.getProperty("omnirelay.home"), "bin", "omnirelay");
        Process process = new ProcessBuilder(
                        command.toString(), "console", "--no-browser", "--context", context.toString())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        String line = process.inputReader(StandardCharsets.UTF_8).readLine();
        assertThat(line).matches("http://127\\.0\\.0\\.1:\\d+/[\\w-]{32}/console");
        RunningConsole console = new RunningConsole(process, line.substring(0, line.lastIndexOf('/')));
        // On a busy machine the first handshake of a new JVM can take longer than the proxy waits.
        int tries = 10;
        while (tries > 0 && console.send("GET", "/readyz", "").statusCode() != 200) {
            tries--;
        }
        return console;
    }

    HttpResponse<String> send(String method, String path, String body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(address + path))
                .header("content-type", "application/json")
                .method(method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body))
                .build();
        return HttpClient.newHttpClient().send(request, BodyHandlers.ofString());
    }

    /** Has a record made, or fails. */
    void post(String path, String body) throws IOException, InterruptedException {
        requireOk(send("POST", path, body));
    }

    void put(String path, String body) throws IOException, InterruptedException {
        requireOk(send("PUT", path, body));
    }

    private static void requireOk(HttpResponse<String> response) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }

    /** Makes so many operations, in transactions. */
    void fill(int count, IntFunction<String> operation) throws IOException, InterruptedException {
        int batch = 250;
        for (int from = 0; from < count; from += batch) {
            post(
                    "/meshkit/transactions",
                    IntStream.range(from, Math.min(count, from + batch))
                            .mapToObj(operation)
                            .collect(Collectors.joining(",", "{\"operations\": [", "]}")));
        }
    }
}
