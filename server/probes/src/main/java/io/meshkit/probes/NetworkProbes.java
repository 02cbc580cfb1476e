package io.meshkit.probes;

import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

/**
 * Creates the {@code tcp} and {@code http} health probes, which check that a port accepts connections or that a URL
 * returns the expected status. Each run opens a new connection, as a new client would.
 */
final class NetworkProbes {
    private NetworkProbes() {}

    static Probe tcp(ProbeParams params) {
        URI address = URI.create("//" + params.required("address"));
        ProbeKinds.require(
                address.getHost() != null && address.getPort() > 0 && address.getPort() <= 65_535,
                "params.address must be host:port");
        return () -> {
            new Socket(address.getHost(), address.getPort()).close();
            return Probe.Outcome.of(true, "connected");
        };
    }

    static Probe http(ProbeParams params) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(params.required("url")))
                .timeout(params.timeout())
                .build();
        int expected = params.number("status", 200);
        return () -> {
            HttpClient client = HttpClient.newHttpClient();
            try {
                int status = client.send(request, HttpResponse.BodyHandlers.discarding())
                        .statusCode();
                // Released agents recognize a busy service by this text, so it must not change.
                return Probe.Outcome.of(status == expected, "status " + status);
            } finally {
                client.shutdownNow();
            }
        };
    }
}
