package io.meshkit.bench.systems;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Runs an instance against HTTP servers with scripted responses. {@code ContendersIT} runs it against Consul. */
class ConsulInstanceTest {
    private record Response(int status, String body) {}

    private static final Response OK = new Response(200, "");
    private static final Response SESSION = new Response(200, "{\"ID\":\"s1\"}");

    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final List<HttpServer> servers = new ArrayList<>();

    @AfterEach
    void stopServers() {
        servers.forEach(server -> server.stop(0));
    }

    @Test
    void watch_sendsTheLastIndex_andReportsOnlyChanges() throws IOException {
        int port = serve(passing("a"), passing("a", "b"), passing("b"), new Response(500, "No cluster leader"));
        List<String> changed = new ArrayList<>();
        try (FleetInstance instance = new ConsulInstance(List.of(port))) {
            assertThatThrownBy(() -> instance.watch("web", changed::add)).hasMessageContaining("No cluster leader");
        }
        assertThat(changed).containsExactly("a", "b", "a");
        assertThat(requests.getLast()).isEqualTo("/v1/health/service/web?passing&stale&index=3");
    }

    @Test
    void keepAlive_unknownSession_isALostLease() throws Exception {
        int port = serve(OK, SESSION, OK, new Response(404, "not found"));
        try (FleetInstance instance = new ConsulInstance(List.of(port))) {
            FleetInstance.Lease lease = instance.register("web", "a");
            assertThat(lease.keepAlive()).isTrue();
            assertThat(lease.keepAlive()).isFalse();
        }
    }

    @Test
    void keepAlive_afterTheServerHasDied_usesTheNextOne() throws Exception {
        try (FleetInstance instance = new ConsulInstance(List.of(serve(OK, SESSION), serve(OK)))) {
            FleetInstance.Lease lease = instance.register("web", "a");
            servers.removeFirst().stop(0);
            assertThatThrownBy(lease::keepAlive).isInstanceOf(IOException.class);
            assertThat(lease.keepAlive()).isTrue();
        }
        assertThat(requests).containsExactly("/v1/catalog/register", "/v1/session/create", "/v1/session/renew/s1");
    }

    /** Returns a response that is long enough for several chunks. */
    private static Response passing(String... ids) {
        String entries = Stream.of(ids)
                .map(id -> "{\"Checks\":[{\"ServiceID\":\"\"},{\"ServiceID\":\"" + id + "\"}]}")
                .collect(Collectors.joining("," + " ".repeat(10_000)));
        return new Response(200, "[" + entries + "]");
    }

    private int serve(Response... responses) throws IOException {
        AtomicInteger count = new AtomicInteger();
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                requests.add(exchange.getRequestURI().toString());
                exchange.getRequestBody().readAllBytes();
                Response response = responses[count.getAndIncrement()];
                exchange.getResponseHeaders().set("X-Consul-Index", count.toString());
                exchange.sendResponseHeaders(response.status(), 0);
                exchange.getResponseBody().write(response.body().getBytes(StandardCharsets.US_ASCII));
            }
        });
        server.start();
        servers.add(server);
        return server.getAddress().getPort();
    }
}
