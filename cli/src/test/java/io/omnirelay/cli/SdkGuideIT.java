package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.client.ClientContext;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.TaskStatus;
import io.meshkit.testing.Await;
import io.meshkit.v1.AuditOutcome;
import io.meshkit.v1.DeniedAttempt;
import io.meshkit.v1.ListAuditRequest;
import io.omnirelay.cli.released.Release;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the commands and the Java examples of docs/guides/sdk.md as one application, on a real node. The application has
 * exactly the credential that the guide creates. The guide of the last release must work too.
 */
class SdkGuideIT {
    /**
     * The examples become the body of {@code run}. The rest is what they take for granted, and a check of their work.
     */
    private static final String PROGRAM = """
            import io.meshkit.client.*;
            import io.meshkit.client.Watch;
            import io.meshkit.v1.*;
            import java.nio.file.Path;
            import java.time.Duration;
            import java.util.*;
            import java.util.concurrent.*;

            public class Guide implements Callable<MeshKitClient> {
                final CountDownLatch billed = new CountDownLatch(1);
                final CountDownLatch exported = new CountDownLatch(1);

                void sendInvoices(long fencingToken) throws InterruptedException {
                    billed.countDown();
                    Thread.sleep(100);
                }

                void exportOrders(long fencingToken) {
                    exported.countDown();
                }

                public MeshKitClient call() throws Exception {
                    %s
                    if (!billed.await(3, TimeUnit.MINUTES) || exported.getCount() > 0 || retries != 3 || !ids.contains("orders-legacy-2")) {
                        throw new AssertionError("an example did not do its work: " + client.backgroundTasks());
                    }
                    return client;
                }
            }
            """;

    @TempDir
    Path directory;

    private Path guide;

    private List<String> blocks(String language) throws IOException {
        return Pattern.compile("(?ms)^```" + language + "$(.*?)^```$")
                .matcher(Files.readString(guide))
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    /** Replaces the guide's relative paths, because the test's JVM cannot change its working directory. */
    private String withPaths(String text) {
        return text.replace("./orders", directory.resolve("orders").toString().replace('\\', '/'));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void examples_work_withTheCredentialOfTheGuide(boolean ofLastRelease) throws Exception {
        if (ofLastRelease) {
            Release.last().unpack(Release.SAMPLES, directory);
        }
        guide = (ofLastRelease ? directory : Path.of("..")).resolve("docs/guides/sdk.md");
        Cli cli = new Cli(directory);
        Path quorum = directory.resolve("quorum");
        cli.ok(
                "quorum",
                "up",
                "--data",
                quorum.toString(),
                "--base-port",
                Integer.toString(TestPorts.base(1)),
                "--nodes",
                "1");
        try (MeshKitClient admin = MeshKitClient.open(ClientContext.load(quorum))) {
            Files.writeString(directory.resolve("orders.yaml"), blocks("yaml").getFirst());
            blocks("sh").stream()
                    .flatMap(String::lines)
                    .filter(line -> line.startsWith("omnirelay "))
                    .forEach(line -> cli.ok(Stream.of(line.replace("'", "").split(" "))
                            .skip(1)
                            .map(this::withPaths)
                            .toArray(String[]::new)));

            try (URLClassLoader loader = compile();
                    MeshKitClient client = (MeshKitClient) ((Callable<?>)
                                    loader.loadClass("Guide").getConstructor().newInstance())
                            .call()) {
                Await.every(50)
                        .alias("the application finds itself")
                        .until(() -> !client.serviceCache()
                                .get("orders")
                                .candidates()
                                .isEmpty());
                Await.every(50)
                        .untilAsserted(() -> assertThat(client.backgroundTasks())
                                .allMatch(task -> task.state() == TaskStatus.State.RUNNING));
                assertThat(client.backgroundTasks())
                        .extracting(TaskStatus::lastProblem)
                        .filteredOn(
                                problem -> problem != null && !problem.code().retryable())
                        .isEmpty();
                assertOnlyThisDenialIsAudited(admin, client);
            }
        } finally {
            cli.ok("quorum", "down");
        }
    }

    private URLClassLoader compile() throws IOException {
        // The example of the metrics builds a second client with other libraries. .ci/checks/testkit compiles it.
        String examples = blocks("java").stream()
                .filter(block -> !block.contains("MicrometerObserver"))
                .collect(Collectors.joining());
        Path source = Files.writeString(directory.resolve("Guide.java"), PROGRAM.formatted(withPaths(examples)));
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int exitCode = ToolProvider.getSystemJavaCompiler()
                .run(
                        null,
                        errors,
                        errors,
                        "-proc:none",
                        "-cp",
                        System.getProperty("java.class.path"),
                        source.toString());
        assertThat(exitCode).as(errors.toString(StandardCharsets.UTF_8)).isZero();
        return new URLClassLoader(
                new URL[] {directory.toUri().toURL()}, getClass().getClassLoader());
    }

    /** Denials are recorded in order, so any earlier one is there when this one is. */
    private static void assertOnlyThisDenialIsAudited(MeshKitClient admin, MeshKitClient client) {
        assertThatThrownBy(() -> client.config().get("secret")).hasMessageContaining("FORBIDDEN");
        ListAuditRequest denied = ListAuditRequest.newBuilder()
                .setOutcome(AuditOutcome.AUDIT_OUTCOME_DENIED)
                .build();
        List<String> verbs = Await.every(50)
                .until(
                        () -> admin.audit()
                                .list(denied)
                                .flatMap(entry -> entry.getDeniedList().stream())
                                .map(DeniedAttempt::getVerb)
                                .toList(),
                        found -> found.contains("GetConfig"));
        assertThat(verbs).containsExactly("GetConfig");
    }
}
