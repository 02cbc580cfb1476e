package io.omnirelay.cli.report;

import io.omnirelay.cli.output.Json;
import io.omnirelay.internal.https.OutgoingHttps;
import io.omnirelay.transport.internal.formats.JsonWriter;
import io.omnirelay.transport.internal.formats.Mapping;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

/**
 * Sends a notification of the probe agent or of a chaos run as an HTTP POST of JSON with {@code text}, which chat
 * services show, and {@code details}. Log messages name only the URL's host, because its path is often a secret.
 */
record Webhook(String url) implements Receiver {
    Webhook {
        try {
            var unused = HttpRequest.newBuilder(URI.create(url));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("webhooks: an entry is not an http or https URL");
        }
    }

    @Override
    public void send(Notice notice) throws IOException, InterruptedException {
        String body =
                JsonWriter.singleLine(Mapping.of("text", notice.subject() + "\n" + String.join("\n", notice.lines()))
                        .with("details", JsonWriter.raw(Json.singleLine(notice.details()))));
        HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                .version(HttpClient.Version.HTTP_1_1)
                .timeout(TIMEOUT)
                .header("content-type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        HttpClient client = OutgoingHttps.newClient(null).build();
        try {
            // Take the body as a stream and never read it, so that an endless body cannot block.
            int status = client.send(request, HttpResponse.BodyHandlers.ofInputStream())
                    .statusCode();
            if (status / 100 != 2) {
                throw new IOException("HTTP status " + status);
            }
        } finally {
            client.shutdownNow();
        }
    }

    @Override
    public String toString() {
        return "the webhook at " + URI.create(url).getHost();
    }
}
