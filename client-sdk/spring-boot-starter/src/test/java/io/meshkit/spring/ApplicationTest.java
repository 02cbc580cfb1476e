package io.meshkit.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Timestamp;
import io.meshkit.api.ErrorCode;
import io.meshkit.client.CredentialMonitor;
import io.meshkit.client.LeaderLoop;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.ServiceRegistration;
import io.meshkit.testing.Await;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.WhoAmIResponse;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/** An application with a web server and the actuator, as its owner has it. */
@ResourceLock("the static state of SpringApplication")
class ApplicationTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** What the closing of beans has found, in order. */
    private static final List<String> CLOSED = new CopyOnWriteArrayList<>();

    @TempDir
    Path directory;

    private RegistryNode node;

    @BeforeEach
    void start() throws IOException {
        node = new RegistryNode(directory);
        CLOSED.clear();
    }

    @AfterEach
    void stop() throws InterruptedException {
        node.close();
    }

    @SpringBootConfiguration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Orders {
        /** Of the application's own, and with the client: it may still call while it is closed. */
        @Bean
        AutoCloseable caller(MeshKitClient client) {
            return () -> CLOSED.add("called "
                    + client.peers().list(ListPeersRequest.getDefaultInstance()).count());
        }
    }

    private ConfigurableApplicationContext run(String... more) {
        return start(Stream.concat(Stream.of("--meshkit.context=" + node.context), Stream.of(more))
                .toArray(String[]::new));
    }

    private static ConfigurableApplicationContext start(String... arguments) {
        SpringApplication application = new SpringApplication(Orders.class);
        application.setDefaultProperties(Map.of(
                "server.port", "0",
                "server.address", "127.0.0.1",
                "spring.application.name", "orders",
                "management.endpoint.health.show-details", "always"));
        return application.run(arguments);
    }

    @Test
    void application_registersWhenItListens_andLeavesBeforeItStops() throws Exception {
        int port;
        try (ConfigurableApplicationContext context = run("--meshkit.registration.id=orders-1")) {
            port = context.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
            ServiceRegistration registration =
                    context.getBean(MeshKitRegistration.class).current().orElseThrow();
            assertThat(registration.awaitRegistered(PATIENCE)).isTrue();
            assertThat(node.registered.get(0).getEndpoints(0).getAddress()).isEqualTo("127.0.0.1:" + port);
            assertThat(node.events).containsExactly("registered orders-1");
            node.onLeave = () -> CLOSED.add("left, and the web server " + (listens(port) ? "listens" : "is gone"));
        }
        assertThat(CLOSED).containsExactly("left, and the web server listens", "called 0");
        assertThat(listens(port)).isFalse();
    }

    @Test
    void application_thatSaysNothingOfItself_isNotRegistered() {
        try (ConfigurableApplicationContext context = run()) {
            assertThat(context.getBean(MeshKitRegistration.class).current()).isEmpty();
        }
    }

    @Test
    void health_reportsWhetherCallsGoThrough() throws Exception {
        try (ConfigurableApplicationContext context = run("--meshkit.registration.id=orders-1")) {
            ServiceRegistration registration =
                    context.getBean(MeshKitRegistration.class).current().orElseThrow();
            assertThat(registration.awaitRegistered(PATIENCE)).isTrue();
            HttpResponse<String> up = health(context);
            assertThat(up.statusCode()).isEqualTo(200);
            assertThat(up.body())
                    .contains("\"status\":\"UP\"", "\"leader\":\"node-1\"", "\"transport\":\"http2\"", "REGISTERED");

            node.refusal = ErrorCode.UNAUTHENTICATED;
            HttpResponse<String> down = health(context);
            assertThat(down.statusCode()).isEqualTo(503);
            assertThat(down.body()).contains("\"status\":\"DOWN\"", "UNAUTHENTICATED");

            node.refusal = ErrorCode.FORBIDDEN;
            assertThat(health(context).statusCode()).as("the registry is there").isEqualTo(200);
        }
    }

    @Test
    void taskThatKeepsFailing_isInTheHealthAndInAGauge_untilItIsClosed() throws Exception {
        try (ConfigurableApplicationContext context = run()) {
            Gauge retrying = context.getBean(MeterRegistry.class)
                    .get("meshkit.client.tasks")
                    .tag("state", "retrying")
                    .gauge();
            // This node serves no elections.
            try (LeaderLoop loop = context.getBean(MeshKitClient.class).lead("billing", "me", PATIENCE, term -> {})) {
                Await.until(() -> loop.taskStatus().hasProblem());

                assertThat(health(context).body()).contains("\"status\":\"DOWN\"", "leader loop billing is retrying");
                assertThat(retrying.value()).isPositive();
            }
            assertThat(health(context).body()).contains("\"status\":\"UP\"").doesNotContain("billing");
        }
    }

    @Test
    void credentialThatExpiresSoon_isInTheHealthDetailsAndInAGauge() throws Exception {
        Instant end = Instant.now().plus(Duration.ofDays(3)).truncatedTo(ChronoUnit.SECONDS);
        node.credential = WhoAmIResponse.newBuilder()
                .setMethod("token")
                .setExpiresAt(Timestamp.newBuilder().setSeconds(end.getEpochSecond()))
                .build();
        try (ConfigurableApplicationContext context = run()) {
            CredentialMonitor credential = context.getBean(MeshKitClient.class).credential();
            // The application makes no call of its own.
            Await.until(() -> credential.status().isPresent());

            assertThat(health(context).body())
                    .contains("\"status\":\"UP\"", "\"expiresAt\":\"" + end, "\"renewable\":false", "make-renewable");
            assertThat(context.getBean(MeterRegistry.class)
                            .get("meshkit.client.credential.remaining")
                            .gauge()
                            .value())
                    .isBetween(2.0 * 86_400, 3.0 * 86_400);

            node.refusal = ErrorCode.UNAUTHENTICATED;
            assertThat(health(context).body()).contains("\"status\":\"DOWN\"", "\"expiresAt\":\"" + end);
        }
    }

    @Test
    void health_canBeSwitchedOff() throws Exception {
        try (ConfigurableApplicationContext context = run("--management.health.meshkit.enabled=false")) {
            assertThat(context.containsBean("meshkitHealthIndicator")).isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--debug=false", "--meshkit.context="})
    void missingSetting_isExplainedInPlaceOfAStackTrace(String argument) {
        Explained.last = null;
        assertThatThrownBy(() -> start(argument)).isNotNull();
        assertThat(Explained.last.getDescription()).contains("The address of the registry is not configured");
        assertThat(Explained.last.getAction()).contains("Set meshkit.context to the client.yaml");
    }

    private static HttpResponse<String> health(ConfigurableApplicationContext context) throws Exception {
        String port = context.getEnvironment().getRequiredProperty("local.server.port");
        URI uri = URI.create("http://127.0.0.1:" + port + "/actuator/health/meshkit");
        return HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
    }

    private static boolean listens(int port) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress("127.0.0.1", port));
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
