package io.meshkit.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.client.Endpoint;
import io.meshkit.client.MeshKitClient;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigFormat;
import io.meshkit.v1.ConfigText;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;

/** The testkit's side of the override is tested by .ci/checks/testkit. */
@ResourceLock("the static state of SpringApplication")
class SwitchesTest {
    private static final String NO_WEB = "--spring.main.web-application-type=none";

    @EnableAutoConfiguration
    static class Everything {}

    @ImportAutoConfiguration(MeshKitAutoConfiguration.class)
    static class OnlyTheClient {}

    @Test
    void disabled_importsNothing_andDefinesNoBean() {
        try (ConfigurableApplicationContext context = SpringApplication.run(
                Everything.class,
                NO_WEB,
                "--meshkit.enabled=off",
                "--spring.config.import=meshkit:shop",
                "--meshkit.context=missing",
                "--meshkit.deadline=${NOT_SET}",
                "--meshkit.discovery.enabled=true")) {
            assertThat(context.getBeanDefinitionNames())
                    .filteredOn(name -> !name.startsWith("switchesTest"))
                    .noneMatch(name -> name.matches("(?i).*meshkit.*"));
        }
    }

    @Test
    void testRegistry_replacesTheAddressAndTheCredential(@TempDir Path directory)
            throws IOException, InterruptedException {
        try (RegistryNode node = new RegistryNode(directory)) {
            ConfigText text = ConfigText.newBuilder()
                    .setFormat(ConfigFormat.CONFIG_FORMAT_YAML)
                    .setContent("greeting: hello")
                    .build();
            node.documents.put(
                    "shop",
                    ConfigDocument.newBuilder().setName("shop").setText(text).build());
            try (ConfigurableApplicationContext context = SpringApplication.run(
                    OnlyTheClient.class,
                    NO_WEB,
                    "--meshkit.testkit.client-yaml=" + node.context,
                    "--spring.config.import=meshkit:shop",
                    "--meshkit.context=missing",
                    "--meshkit.endpoints[0].node=other",
                    "--meshkit.endpoints[0].host=127.0.0.1",
                    "--meshkit.endpoints[0].https-port=1",
                    "--meshkit.endpoints[0].grpc-port=1",
                    "--meshkit.certificate=missing.pem")) {
                assertThat(context.getEnvironment().getProperty("greeting")).isEqualTo("hello");
                assertThat(context.getBean(MeshKitClient.class).endpoints())
                        .containsExactly(new Endpoint("node-1", "127.0.0.1", node.httpsPort(), node.grpcPort()));
            }
        }
    }
}
