package io.meshkit.bench.run.detection;

import com.sun.net.httpserver.HttpServer;
import io.meshkit.process.BackgroundProcess;
import io.meshkit.process.Jvm;
import io.meshkit.process.SupervisedProcess;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * One instance of the benchmark's service: an HTTP server in a process of its own.
 *
 * @param failureFile the health check fails while this file exists
 */
public record HttpService(String id, int port, Path failureFile, SupervisedProcess process) {
    static final String NAME = "web";

    /** Configures an instance without starting it. */
    static HttpService create(String id, int port, Path directory) {
        Path failureFile = directory.resolve(id + ".failing");
        List<String> command = Jvm.command(
                List.of("-Xmx32m"),
                Jvm.CLASS_PATH,
                HttpService.class.getName(),
                List.of(Integer.toString(port), failureFile.toString()));
        BackgroundProcess.Spec spec =
                new BackgroundProcess.Spec(command, directory, directory.resolve(id + ".log"), Map.of());
        return new HttpService(id, port, failureFile, SupervisedProcess.of(id, spec));
    }

    String checkUrl() {
        return "http://127.0.0.1:" + port + "/health";
    }

    /** Runs the server. The arguments are the port and the failure file. */
    public static void main(String[] args) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", Integer.parseInt(args[0])), 0);
        server.createContext("/health", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(Files.exists(Path.of(args[1])) ? 503 : 200, -1);
            }
        });
        server.start();
    }
}
