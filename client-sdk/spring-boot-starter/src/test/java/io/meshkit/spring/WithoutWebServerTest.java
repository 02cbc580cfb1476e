package io.meshkit.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Runs an application in a JVM that lacks the jars of the web server and the actuator. A filtering class loader would hide
 * them only from conditions. .ci/checks/testkit tests further class paths.
 */
class WithoutWebServerTest {
    private static final Pattern LEFT_OUT = Pattern.compile(
            "(tomcat|spring-web|micrometer-core|spring-boot-(web|tomcat|servlet|http|actuator|health|micrometer)).*");

    @EnableAutoConfiguration
    static class Worker {
        public static void main(String[] arguments) {
            try (ConfigurableApplicationContext context = SpringApplication.run(Worker.class, arguments)) {
                System.out.println(
                        "scheme " + context.getBean(Registration.class).getUri().getScheme());
            }
        }
    }

    @Test
    void application_startsWithDiscovery(@TempDir Path directory) throws IOException, InterruptedException {
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> !LEFT_OUT.matcher(new File(entry).getName()).matches())
                .collect(Collectors.joining(File.pathSeparator));
        Path log = directory.resolve("worker.log");
        try (RegistryNode node = new RegistryNode(directory)) {
            Process worker = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-XX:TieredStopAtLevel=1",
                            "-XX:+UseSerialGC",
                            "-cp",
                            classPath,
                            Worker.class.getName(),
                            "--spring.application.name=worker",
                            "--spring.config.import=optional:meshkit:worker",
                            "--server.ssl.bundle=worker",
                            "--meshkit.context=" + node.context,
                            "--meshkit.registration.address=127.0.0.1:1",
                            "--meshkit.discovery.enabled=true",
                            "--meshkit.discovery.shutdown-delay=0s")
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
            try {
                assertThat(worker.waitFor(2, TimeUnit.MINUTES)).isTrue();
            } finally {
                worker.destroyForcibly();
            }
        }
        assertThat(Files.readString(log)).contains("scheme https").doesNotContain("NoClassDefFoundError");
    }
}
