package io.omnirelay.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.client.ClientContext;
import io.meshkit.client.Endpoint;
import io.omnirelay.cli.http.NodeHttpClient;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Before a request reaches a node, and where none answers. */
class LoopbackProxyTest {
    private NodeHttpClient nodes;
    private LoopbackProxy proxy;

    @BeforeEach
    void start() throws IOException {
        // Nobody listens on port 1.
        List<Endpoint> endpoints = List.of(new Endpoint("node-1", "127.0.0.1", 1, 1));
        nodes = NodeHttpClient.create(new ClientContext("test", "", endpoints, null, null, null, null), null);
        proxy = LoopbackProxy.start(0, nodes, () -> {});
    }

    @AfterEach
    void stop() {
        proxy.close();
        nodes.close();
    }

    private static HttpResponse<String> send(String method, String address) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(address))
                .method(method, BodyPublishers.noBody())
                .build();
        return HttpClient.newHttpClient().send(request, BodyHandlers.ofString());
    }

    /** It stands on a command line, which other people on the machine can read. */
    @Test
    void entry_leadsToTheConsoleOnce() throws Exception {
        HttpResponse<String> first = send("GET", proxy.oneTimeUrl());

        assertThat(first.statusCode()).isEqualTo(303);
        assertThat(first.headers().firstValue("location")).contains(proxy.address() + "/console");
        assertThat(send("GET", proxy.oneTimeUrl()).statusCode()).isEqualTo(404);
        assertThat(proxy.oneTimeUrl())
                .doesNotContain(URI.create(proxy.address()).getPath());
    }

    /** A name of another site that is made to lead here. */
    @Test
    void otherHost_isRefused() throws Exception {
        URI address = URI.create(proxy.address());
        try (Socket socket = new Socket("127.0.0.1", address.getPort())) {
            socket.getOutputStream()
                    .write(("GET " + address.getPath() + "/meshkit/peers HTTP/1.1\r\nHost: other.example:"
                                    + address.getPort() + "\r\nConnection: close\r\n\r\n")
                            .getBytes(StandardCharsets.US_ASCII));

            assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII))
                    .startsWith("HTTP/1.1 421 ");
        }
    }

    @Test
    void withoutANode_changeWasNotMade() throws Exception {
        HttpResponse<String> response = send("POST", proxy.address() + "/meshkit/peers/a:cordon");

        assertThat(response.statusCode()).isEqualTo(503);
        assertThat(response.body())
                .contains("\"code\":\"NO_QUORUM\"", "failed to connect")
                .doesNotContain("Exception");
    }
}
