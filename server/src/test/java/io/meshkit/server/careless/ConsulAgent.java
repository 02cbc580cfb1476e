package io.meshkit.server.careless;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.process.BackgroundProcess;
import io.meshkit.server.process.QuorumFiles;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A real {@code mesh agent --consul-api}, from the distribution that {@code -Dserver.distribution} names. */
final class ConsulAgent implements AutoCloseable {
    static final String DISTRIBUTION = System.getProperty("server.distribution", "");

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final String address;
    private final BackgroundProcess process;

    ConsulAgent(Path directory, QuorumFiles files, String token, int port) throws IOException {
        QuorumFiles.Member node = files.members().getFirst();
        Files.createDirectories(directory);
        Files.writeString(directory.resolve("ca.pem"), files.clientCaPem());
        Files.writeString(directory.resolve("token"), token);
        Files.writeString(directory.resolve("client.yaml"), """
                apiVersion: meshkit.io/v1
                kind: ClientContext
                name: agent
                clusterId: %s
                endpoints: [{node: %s, host: 127.0.0.1, httpsPort: %d, grpcPort: %d}]
                ca: ca.pem
                tokenFile: token
                """.formatted(
                        files.clusterId(), node.node(), node.https(), node.grpc()));
        address = "127.0.0.1:" + port;
        process = BackgroundProcess.start(new BackgroundProcess.Spec(
                List.of(
                        DISTRIBUTION + "/bin/omnirelay",
                        "mesh",
                        "agent",
                        "--context=" + directory,
                        "--consul-api=" + address,
                        "--consul-node=host",
                        "--consul-advertise=127.0.0.1",
                        "--consul-data=data"),
                directory,
                directory.resolve("agent.log"),
                Map.of("OMNIRELAY_STATE_DIR", directory.toString(), "JAVA_HOME", System.getProperty("java.home"))));
    }

    String get(String path) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + address + "/v1/" + path))
                .timeout(Duration.ofMinutes(1))
                .build();
        return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }

    void assertIsWell() {
        String log = process.lastLines(200);
        assertThat(process.isAlive()).as(log).isTrue();
        assertThat(log).doesNotContain("OutOfMemory");
    }

    @Override
    public void close() throws InterruptedException {
        process.kill();
        http.close();
    }
}
