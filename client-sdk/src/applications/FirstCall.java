package demo;

import io.meshkit.client.ClientContext;
import io.meshkit.client.MeshKitClient;
import java.nio.file.Path;
import java.time.Duration;

/** Prints how long a new JVM takes to create a client and to get its first response. Argument: client.yaml. */
public final class FirstCall {
    private FirstCall() {}

    public static void main(String[] args) {
        long start = System.nanoTime();
        try (MeshKitClient client = MeshKitClient.open(ClientContext.load(Path.of(args[0])))) {
            long opened = System.nanoTime();
            Object transport = client.ping(Duration.ofSeconds(30)).transport();
            long answered = System.nanoTime();
            System.out.println("open " + (opened - start) / 1_000_000 + " ms, first call "
                    + (answered - opened) / 1_000_000 + " ms, by " + transport);
        }
    }
}
