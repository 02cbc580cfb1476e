package io.omnirelay.agent.supervise;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.util.Durations;
import com.sun.net.httpserver.HttpServer;
import io.grpc.Server;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.meshkit.probes.ProbeScheduler;
import io.meshkit.testing.Await;
import io.meshkit.v1.ProbeResult;
import io.meshkit.v1.ProbeSpec;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HealthChecksTest {
    private static final ProbeSpec PATIENT = ProbeSpec.newBuilder()
            .setInterval(Durations.fromHours(24))
            .setTimeout(Durations.fromSeconds(60))
            .build();

    private static ProbeScheduler scheduler(String check) {
        return scheduler(HealthChecks.parse(check));
    }

    private static ProbeScheduler scheduler(ProbeSpec check) {
        ProbeScheduler scheduler = ProbeScheduler.start("test");
        scheduler.configure(HealthChecks.createProbes(HealthChecks.withDefaults(List.of(check), PATIENT)));
        return scheduler;
    }

    private static ProbeResult run(String check) {
        return run(HealthChecks.parse(check));
    }

    static ProbeResult run(ProbeSpec check) {
        try (ProbeScheduler scheduler = scheduler(check)) {
            return scheduler.run(scheduler.latest().getFirst().getProbe()).join();
        }
    }

    @Test
    void invalidCheck_isNotCalledAProbe() {
        ProbeSpec check = HealthChecks.parse("tcp://127.0.0.1:1").toBuilder()
                .setName("db")
                .build();
        ProbeSpec misspelled = check.toBuilder().putParams("tsl", "true").build();

        assertThatThrownBy(() -> HealthChecks.withDefaults(List.of(check, check), PATIENT))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("check 'db': two checks have this name");
        assertThatThrownBy(() -> HealthChecks.withDefaults(List.of(misspelled), PATIENT))
                .hasMessageStartingWith("check 'db': params.tsl is unknown")
                .hasMessageNotContaining("probe");
    }

    @Test
    void http_passesOnlyWithA2xxStatus() throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", exchange -> {
            exchange.getResponseHeaders().add("Location", "/200");
            exchange.sendResponseHeaders(
                    Integer.parseInt(exchange.getRequestURI().getPath().substring(1)), -1);
            exchange.close();
        });
        server.start();
        try {
            String url = "http://127.0.0.1:" + server.getAddress().getPort() + "/";
            assertThat(List.of(200, 204, 302, 404, 503))
                    .filteredOn(status -> run(url + status).getOk())
                    .containsExactly(200, 204);
            assertThat(run(url + 302).getMessage()).isEqualTo("status 302 (redirects are not followed)");
        } finally {
            server.stop(0);
        }
    }

    @Test
    void grpc_passesOnlyWhileTheServiceIsServing() throws Exception {
        HealthStatusManager health = new HealthStatusManager();
        health.setStatus("orders", ServingStatus.NOT_SERVING);
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(health.getHealthService())
                .build()
                .start();
        try {
            String url = "grpc://127.0.0.1:" + server.getPort();
            assertThat(List.of("", "/orders", "/unknown"))
                    .filteredOn(service -> run(url + service).getOk())
                    .containsExactly("");
            assertThat(run("grpc://shop_web_1.localhost:" + server.getPort()).getMessage())
                    .isEqualTo("status SERVING");
        } finally {
            server.shutdownNow();
        }
    }

    @Test
    void target_triesEveryAddress() throws Exception {
        InetAddress listening = InetAddress.ofLiteral("127.0.0.1");
        CheckTarget target;
        try (ServerSocket server = new ServerSocket(0, 1, listening)) {
            target = new CheckTarget("db", server.getLocalPort(), Duration.ofSeconds(2));
            try (Socket socket = target.connect(List.of(InetAddress.ofLiteral("::1"), listening))) {
                assertThat(socket.getInetAddress()).isEqualTo(listening);
            }
            assertThat(run("tcp://shop_db_1.localhost:" + target.port()).getOk())
                    .isTrue();
        }
        assertThatThrownBy(() -> target.connect(List.of(listening, listening)))
                .hasMessageStartingWith("cannot connect to db port");
    }

    @Test
    void command_reportsItsExitCodeAndMayWriteMuch() {
        assertThat(run("command:head -c 1000000 /dev/zero").getOk()).isTrue();
        ProbeResult failed = run("command:exit 3");
        assertThat(failed.getOk()).isFalse();
        assertThat(failed.getMessage()).isEqualTo("exit code 3");
    }

    @Test
    void command_thatIsAbandoned_isKilledWithItsChildren(@TempDir Path directory) throws Exception {
        Path pid = directory.resolve("pid");
        try (ProbeScheduler scheduler = scheduler("command:sleep 600 & echo $! >'" + pid + "'; wait")) {
            var unused = scheduler.run("command");
            Await.until(() -> Processes.runs(pid));
        }
        Await.until(() -> !Processes.runs(pid));
    }
}
