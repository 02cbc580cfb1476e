package io.meshkit.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.util.Structs;
import com.google.protobuf.util.Values;
import io.meshkit.api.ErrorCode;
import io.meshkit.testing.Await;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigFormat;
import io.meshkit.v1.ConfigRelease;
import io.meshkit.v1.ConfigReleasePlan;
import io.meshkit.v1.ConfigReleaseState;
import io.meshkit.v1.ConfigText;
import io.meshkit.v1.RecordMeta;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.StandardEnvironment;

@ResourceLock("the static state of SpringApplication")
class ConfigImportTest {
    private static final String IMPORT = "--spring.config.import=meshkit:orders";
    private static final String IMPATIENT = "--meshkit.deadline=200ms";

    @TempDir
    Path directory;

    private RegistryNode node;

    @ConfigurationProperties("orders")
    static class Settings {
        private String name = "default";
        private int retries;

        public void setName(String name) {
            this.name = name;
        }

        public void setRetries(int retries) {
            this.retries = retries;
        }

        @Override
        public String toString() {
            return name + " " + retries;
        }
    }

    @EnableConfigurationProperties(Settings.class)
    @ImportAutoConfiguration(ConfigImportAutoConfiguration.class)
    static class Orders {}

    @ImportAutoConfiguration({
        MeshKitAutoConfiguration.class,
        ConfigImportAutoConfiguration.class,
        ApplicationAvailabilityAutoConfiguration.class
    })
    static class Registered {}

    @ConditionalOnProperty("meshkit.ca")
    @EnableConfigurationProperties(MeshKitProperties.class)
    static class Client {}

    @BeforeEach
    void start() throws IOException {
        node = new RegistryNode(directory);
    }

    @AfterEach
    void stop() throws InterruptedException {
        node.close();
    }

    private ConfigurableApplicationContext run(String... arguments) {
        SpringApplication application = new SpringApplication(Orders.class, Client.class);
        application.setWebApplicationType(WebApplicationType.NONE);
        application.setDefaultProperties(
                Map.of("meshkit.context", node.context.toString(), "meshkit.config.refresh", "false"));
        return application.run(arguments);
    }

    private String settings(String... arguments) {
        try (ConfigurableApplicationContext context = run(arguments)) {
            return context.getBean(Settings.class).toString();
        }
    }

    private static ConfigDocument text(String name, ConfigFormat format, String content) {
        return ConfigDocument.newBuilder()
                .setName(name)
                .setText(ConfigText.newBuilder().setFormat(format).setContent(content))
                .build();
    }

    private static ConfigDocument yaml(String content) {
        return text("orders", ConfigFormat.CONFIG_FORMAT_YAML, content);
    }

    @ParameterizedTest
    @CsvSource({
        "meshkit.registration.id=chosen, new",
        "server.port=8080, old",
        "meshkit.registration.labels.tier=canary, new",
        "meshkit.registration.labels.tier=canary meshkit.config.refresh=false, old"
    })
    void candidate_isImportedAtTheStart_ifItIsMeantForAnApplicationThatFollowsChanges(
            String properties, String expected) {
        node.documents.put(
                "orders",
                yaml("orders.name: old").toBuilder()
                        .setCandidateText(yaml("orders.name: new").getText())
                        .setRelease(ConfigRelease.newBuilder()
                                .setState(ConfigReleaseState.CONFIG_RELEASE_STATE_RUNNING)
                                .setPlan(ConfigReleasePlan.newBuilder()
                                        .addInstances("chosen")
                                        .putLabels("tier", "canary")))
                        .build());
        StandardEnvironment environment = new StandardEnvironment();
        TestPropertyValues.of(properties.split(" "))
                .and("meshkit.context=" + node.context, IMPORT.substring(2))
                .applyTo(environment);

        ConfigDataEnvironmentPostProcessor.applyTo(environment);

        assertThat(environment.getProperty("orders.name")).isEqualTo(expected);
    }

    @Test
    void profileDocument_overridesTheNamedOne_inAnyFormat() {
        node.documents.put(
                "orders",
                ConfigDocument.newBuilder()
                        .setName("orders")
                        .setDocument(Structs.of(
                                "orders", Values.of(Structs.of("name", Values.of("base"), "retries", Values.of(3)))))
                        .build());
        node.documents.put(
                "orders-prod", text("orders-prod", ConfigFormat.CONFIG_FORMAT_PROPERTIES, "orders.name=Zoë"));
        assertThat(settings(IMPORT, "--spring.profiles.active=prod,absent")).isEqualTo("Zoë 3");
    }

    @Test
    void defaultProfiles_selectDocuments_onlyIfNoProfileIsActive() {
        for (String name : List.of("orders", "orders-default", "orders-local")) {
            node.documents.put(name, text(name, ConfigFormat.CONFIG_FORMAT_YAML, "orders.name: " + name));
        }
        assertThat(settings(IMPORT)).isEqualTo("orders-default 0");
        assertThat(settings(IMPORT, "--spring.profiles.default=local")).isEqualTo("orders-local 0");
        assertThat(settings(IMPORT, "--spring.profiles.active=prod")).isEqualTo("orders 0");
    }

    @Test
    void relativePath_isAFile_unlessItNamesTheClassPath() {
        node.documents.put("orders", yaml("orders.name: first"));
        // The class path has a folder "io".
        assertThatThrownBy(() -> run(IMPORT, "--meshkit.context=./io"))
                .hasMessageContaining("meshkit.context")
                .message()
                .doesNotContain("classes");
        try (ConfigurableApplicationContext context = run(
                "--meshkit.context=./io",
                "--meshkit.ca=../ca.pem",
                "--meshkit.key=classpath:io",
                "--meshkit.certificate=" + node.ca.toUri(),
                "--meshkit.token-file=")) {
            MeshKitProperties properties = context.getBean(MeshKitProperties.class);
            assertThat(properties.context()).isEqualTo(Path.of("./io"));
            assertThat(properties.ca()).isEqualTo(Path.of("../ca.pem"));
            assertThat(properties.key()).isDirectory();
            assertThat(properties.certificate()).isEqualTo(node.ca);
            assertThat(properties.tokenFile()).isNull();
        }
    }

    @Test
    void disabledStarter_importsNothing() {
        node.documents.put("orders", yaml("orders.name: first"));
        assertThat(settings(IMPORT, "--meshkit.enabled=false", "--meshkit.deadline=unusable"))
                .isEqualTo("default 0");
    }

    /** The import makes these documents of Consul's config/NAME/data and config/NAME,PROFILE/data. */
    @Test
    void sharedAndOwnDocuments_haveThePrecedenceThatTheyHaveInConsul() {
        List<String> names = List.of("application", "application-prod", "orders", "orders-prod");
        for (String name : names) {
            node.documents.put(name, text(name, ConfigFormat.CONFIG_FORMAT_YAML, "orders.name: " + name));
            assertThat(settings(
                            "--spring.config.import=optional:meshkit:application,optional:meshkit:orders",
                            "--spring.profiles.active=prod"))
                    .isEqualTo(name + " 0");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "spring.profiles.active: dev",
                "spring.profiles.active: [dev]",
                "spring.profiles.include: dev",
                "spring.profiles.default: dev",
                "spring.config.import: 'consul:'",
                "spring.config.import: meshkit:orders-dev"
            })
    void profilesAndImportsInADocument_areIgnored_asInConsul(String line) {
        node.documents.put("orders", yaml("orders.name: base\n" + line));
        node.documents.put("orders-dev", text("orders-dev", ConfigFormat.CONFIG_FORMAT_YAML, "orders.name: dev"));
        node.documents.put(
                "orders-prod", text("orders-prod", ConfigFormat.CONFIG_FORMAT_YAML, "orders.retries: 2\n" + line));

        try (ConfigurableApplicationContext context = run(IMPORT)) {
            assertThat(context.getBean(Settings.class)).hasToString("base 0");
            assertThat(context.getEnvironment().matchesProfiles("dev")).isFalse();
        }
        assertThat(settings(IMPORT, "--spring.profiles.active=prod")).isEqualTo("base 2");
    }

    @Test
    void missingDocument_failsTheStart_unlessItIsOptional() {
        assertThatThrownBy(() -> run(IMPORT)).hasMessageContaining("Config document orders cannot be imported");
        assertThat(settings("--spring.config.import=optional:meshkit:orders")).isEqualTo("default 0");
    }

    @Test
    void localCopy_isUsedWhileTheRegistryIsUnreachable_butNotIfItRefuses() throws InterruptedException {
        String cache = "--meshkit.config.cache-directory=" + directory.resolve("cache");
        node.documents.put("orders", yaml("orders: {name: good, retries: 1}"));
        assertThat(settings(IMPORT, cache)).isEqualTo("good 1");
        node.documents.put("orders", yaml("orders: {name: bad, retries: many}"));
        assertThatThrownBy(() -> run(IMPORT, cache)).hasStackTraceContaining("orders.retries");
        node.refusal = ErrorCode.FORBIDDEN;
        assertThatThrownBy(() -> run(IMPORT, cache)).hasMessageContaining("refused");

        node.close();
        assertThat(settings(IMPORT, IMPATIENT, cache)).isEqualTo("good 1");
        assertThatThrownBy(() -> run(IMPORT, IMPATIENT)).hasMessageContaining("The registry is unreachable");
    }

    @Test
    void documentThatExpandsWithoutBound_failsTheStart() {
        StringBuilder aliases = new StringBuilder("a0: &a0 [x]\n");
        StringBuilder placeholders = new StringBuilder("a0: x\norders.name: ${a40}\n");
        for (int i = 1; i <= 40; i++) {
            aliases.append("a%d: &a%d [*a%d, *a%d]\n".formatted(i, i, i - 1, i - 1));
            placeholders.append("a%d: ${a%d}${a%d}\n".formatted(i, i - 1, i - 1));
        }
        String list = "k".repeat(100_000) + "[]=" + ",".repeat(100_000);

        Map.of(
                        yaml(aliases.toString()), "the aliases expand",
                        yaml(placeholders.toString()), "the placeholders expand",
                        yaml("a: " + "${b:".repeat(5_000) + "}".repeat(5_000)), "the placeholders are nested",
                        yaml("a: 1\n---\n".repeat(2_000)), "more than 1000 documents",
                        text("orders", ConfigFormat.CONFIG_FORMAT_PROPERTIES, list), "the key paths")
                .forEach((document, problem) -> assertThatThrownBy(
                                ImportedDocument.fromRegistry(document, true)::sections)
                        .hasMessageContaining("Config document orders cannot be read")
                        .hasMessageContaining(problem));

        node.documents.put("orders", yaml("a: x\nb: ${a}${a}\nloop: ${loop}\norders.name: ${b}-${c:${a}}"));
        assertThat(settings(IMPORT)).isEqualTo("xx-x 0");
    }

    @Test
    void candidateThatFailsTheStart_isRejected() {
        node.documents.put(
                "orders",
                yaml("orders.retries: 1").toBuilder()
                        .setCandidateText(yaml("orders.retries: secret").getText())
                        .setRelease(ConfigRelease.newBuilder()
                                .setState(ConfigReleaseState.CONFIG_RELEASE_STATE_RUNNING)
                                .setCandidate(RecordMeta.newBuilder().setModRevision(7))
                                .setPlan(ConfigReleasePlan.newBuilder().addInstances("chosen")))
                        .build());

        assertThatThrownBy(() -> run(IMPORT, "--meshkit.config.refresh=true", "--meshkit.registration.id=chosen"))
                .hasStackTraceContaining("orders.retries");

        assertThat(node.reports).singleElement().satisfies(report -> {
            assertThat(report.getInstance()).isEqualTo("chosen");
            assertThat(report.getRejected().getRevision()).isEqualTo(7);
            assertThat(report.getReason()).contains("failed to start").doesNotContain("secret");
        });
    }

    @Test
    void optionalImport_duringAnOutage_failsTheStart_ifItCouldNeverBeApplied() {
        node.refusal = ErrorCode.NO_QUORUM;

        assertThatThrownBy(() -> run("--spring.config.import=optional:meshkit:orders", IMPATIENT))
                .hasMessageContaining("The registry is unreachable");
    }

    @Test
    void applicationThatStartsDuringAnOutage_isReadyAndRegistered_onlyIfItsDocumentsDoNotExist() {
        node.refusal = ErrorCode.NO_QUORUM;
        SpringApplication application = new SpringApplication(Registered.class);
        application.setWebApplicationType(WebApplicationType.NONE);
        try (ConfigurableApplicationContext context = application.run(
                "--spring.config.import=optional:meshkit:orders,optional:meshkit:shared",
                "--meshkit.context=" + node.context,
                "--spring.application.name=orders",
                "--meshkit.registration.address=127.0.0.1:1",
                IMPATIENT)) {
            ApplicationAvailability availability = context.getBean(ApplicationAvailability.class);
            MeshKitRegistration registration = context.getBean(MeshKitRegistration.class);
            UnreadDocuments unread = context.getBean(UnreadDocuments.class);
            ImportedDocument orders = ImportedDocument.fromRegistry(yaml("orders.retries: 1"), false);
            assertThat(availability.getLivenessState()).isEqualTo(LivenessState.CORRECT);

            assertThat(unread.onRead(ImportedDocument.fromRegistry(ImportedDocument.absent("shared"), false)))
                    .isFalse();
            assertThat(unread.onRead(orders)).isTrue();
            assertThat(availability.getLivenessState()).isEqualTo(LivenessState.BROKEN);
            assertThat(availability.getReadinessState()).isEqualTo(ReadinessState.REFUSING_TRAFFIC);
            assertThat(registration.current()).isEmpty();

            assertThat(unread.onRead(ImportedDocument.fromRegistry(ImportedDocument.absent("orders"), false)))
                    .isFalse();
            assertThat(availability.getLivenessState()).isEqualTo(LivenessState.CORRECT);
            assertThat(availability.getReadinessState())
                    .as("while the default profile's documents are unknown")
                    .isEqualTo(ReadinessState.REFUSING_TRAFFIC);

            node.refusal = ErrorCode.FORBIDDEN;
            Await.until(() -> registration.current().isPresent());
            assertThat(availability.getReadinessState()).isEqualTo(ReadinessState.ACCEPTING_TRAFFIC);
        }
    }
}
