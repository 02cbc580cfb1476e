package io.meshkit.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigFormat;
import io.meshkit.v1.ConfigText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.encrypt.EncryptorFactory;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.validation.Errors;
import org.springframework.validation.Validator;

/** The watch that triggers a refresh needs a real registry, and is tested by .ci/checks/spring-cloud. */
@ResourceLock("the static state of SpringApplication")
class ConfigRefresherTest {
    private static final String GOOD = "shop: {name: first, page-size: 20}";
    private static final String FIRST = "first 0 {} [] 20";

    @TempDir
    Path directory;

    private final List<String> outcomes = new ArrayList<>();
    private RegistryNode node;
    private ConfigurableApplicationContext context;
    private ConfigUpdates updates;

    @ConfigurationProperties("shop")
    static class Settings implements Validator {
        private final Map<String, Boolean> flags = new TreeMap<>();
        private final List<String> hosts = new ArrayList<>();
        private String name = "";
        private int discount;

        public Map<String, Boolean> getFlags() {
            return flags;
        }

        public List<String> getHosts() {
            return hosts;
        }

        public String getName() {
            return name;
        }

        public void setName(String name) {
            this.name = name;
        }

        public void setDiscount(int discount) {
            this.discount = discount;
        }

        @Override
        public boolean supports(Class<?> type) {
            return type == Settings.class;
        }

        @Override
        public void validate(Object target, Errors errors) {
            if (((Settings) target).discount > 100) {
                errors.rejectValue("discount", "Max", "too much: " + ((Settings) target).discount);
            }
        }
    }

    static class Overflow {
        private int size;

        public int getSize() {
            return size;
        }

        public void setSize(int size) {
            this.size = size;
        }
    }

    static class Cache {
        private int size;
        private @Nullable Overflow overflow;

        public int getSize() {
            return size;
        }

        public void setSize(int size) {
            this.size = size;
        }

        public @Nullable Overflow getOverflow() {
            return overflow;
        }

        public void setOverflow(@Nullable Overflow overflow) {
            this.overflow = overflow;
        }
    }

    @ConfigurationProperties("pool")
    record Pool(int size) {}

    @RefreshScope
    static class Pages implements InitializingBean {
        @Value("${shop.page-size}")
        int size;

        public int size() {
            return size;
        }

        @Override
        public void afterPropertiesSet() {
            if (size < 0) {
                throw new IllegalArgumentException("negative: " + size);
            }
        }
    }

    @EnableConfigurationProperties({Settings.class, Pool.class})
    @Import(Pages.class)
    @ImportAutoConfiguration({
        ConfigImportAutoConfiguration.class,
        PropertyPlaceholderAutoConfiguration.class,
        RefreshAutoConfiguration.class,
        ConfigurationPropertiesRebinderAutoConfiguration.class
    })
    static class Shop {
        int changes;

        @Value("${banner:none}")
        String banner = "";

        @Bean
        @ConfigurationProperties("cache")
        Cache cache() {
            Cache cache = new Cache();
            cache.setSize(64);
            return cache;
        }

        @Bean
        @RefreshScope
        Runnable job(@Value("#{${shop.workers:1} * 2}") int threads) {
            return () -> assertThat(threads).isEven();
        }

        @EventListener(EnvironmentChangeEvent.class)
        void changed() {
            changes++;
        }
    }

    @BeforeEach
    void start() throws IOException {
        node = new RegistryNode(directory);
    }

    @AfterEach
    void stop() throws InterruptedException {
        if (context != null) {
            context.close();
        }
        node.close();
    }

    private void run(String text, String... arguments) {
        node.documents.put("shop", yaml("shop", text));
        SpringApplication application = new SpringApplication(Shop.class);
        application.setWebApplicationType(WebApplicationType.NONE);
        context = application.run(Stream.concat(
                        Stream.of(
                                "--spring.config.import=optional:meshkit:shared,meshkit:shop",
                                "--meshkit.context=" + node.context,
                                "--meshkit.config.refresh=false"),
                        Stream.of(arguments))
                .toArray(String[]::new));
        ConfigRefresher refresher = new ConfigRefresher(context, application);
        updates = new ConfigUpdates(
                refresher,
                applied -> outcomes.add((refresher.needsRestart(applied) ? "restart for " : "applied ")
                        + applied.document().getName()),
                (rejected, reason) -> outcomes.add(reason));
    }

    private static ConfigDocument yaml(String name, String content) {
        return ConfigDocument.newBuilder()
                .setName(name)
                .setText(ConfigText.newBuilder()
                        .setFormat(ConfigFormat.CONFIG_FORMAT_YAML)
                        .setContent(content))
                .build();
    }

    private String offer(String name, String text) {
        outcomes.clear();
        updates.offer(List.of(ImportedDocument.fromRegistry(yaml(name, text), false)));
        return String.join(", ", outcomes);
    }

    private String beans() {
        Settings settings = context.getBean(Settings.class);
        return settings.name + " " + settings.discount + " " + settings.flags + " " + settings.hosts + " "
                + context.getBean(Pages.class).size();
    }

    @Test
    void badVersion_isNeverVisible_andItsReasonHasNoValue() {
        run(GOOD);
        Map.of(
                        "page-size: secret", "${shop.page-size} cannot be injected",
                        "discount: 5", "${shop.page-size} cannot be injected",
                        "page-size: 1, workers: secret", "into the bean scopedTarget.job",
                        "page-size: 1, discount: secret", "shop.discount cannot be bound to int",
                        "page-size: 1, discount: 777", "shop.discount violates the constraint Max",
                        "page-size: 1, key: '{cipher}secret'", "Cannot decrypt: key=shop.key",
                        "page-size: [secret", "its syntax is invalid at line 1",
                        "page-size: 1}\n---\n{spring.profiles: other", "'spring.profiles'")
                .forEach((keys, reason) -> {
                    assertThat(offer("shop", "shop: {name: secret, flags: {free: true}, " + keys + "}"))
                            .contains(reason)
                            .doesNotContain("secret", "777");
                    assertThat(beans()).isEqualTo(FIRST);
                    assertThat(context.getEnvironment().getProperty("shop.name"))
                            .isEqualTo("first");
                });
        assertThat(context.getBean(Shop.class).changes).isZero();

        assertThat(offer("shop", "shop: {name: second, page-size: 30}")).isEqualTo("applied shop");
        assertThat(beans()).isEqualTo("second 0 {} [] 30");
    }

    @Test
    void logLevelThatWouldFailTheNextStart_isRejected() {
        run(GOOD);
        assertThat(offer("shop", GOOD + "\nlogging.level.shop: secret"))
                .startsWith("logging.level.shop cannot be bound")
                .doesNotContain("secret");
        // YAML reads "off" as false.
        assertThat(offer("shop", GOOD + "\nlogging.level: {shop.a: debug, shop.b: off, shop.c: ''}"))
                .isEqualTo("applied shop");
    }

    @ParameterizedTest
    @ValueSource(strings = {"pool.size: 7", "banner: sale"})
    void changeThatABeanDoesNotSee_needsARestart_untilItIsUndone(String line) {
        run(GOOD);

        assertThat(offer("shop", GOOD + "\n" + line)).isEqualTo("restart for shop");
        assertThat(offer("shop", GOOD + "\n" + line + "\nshop.discount: 1")).isEqualTo("restart for shop");
        assertThat(offer("shared", "other: 1")).isEqualTo("applied shared");
        assertThat(offer("shop", GOOD)).isEqualTo("applied shop");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void removedKeys_leaveTheBeans_evenIfTheApplicationHasStartedWithThem(boolean startsWithThem) {
        String current = "shop: {name: first, page-size: 20, flags: {old: true}}";
        String candidate =
                "shop: {name: first, page-size: 20, discount: 5, hosts: [a, b], flags: {old: true, new: true, '[a.B]': true}}"
                        + "\nlogging.level.shop.removed: trace";
        run(startsWithThem ? candidate : current);
        offer("shop", candidate);
        assertThat(beans()).isEqualTo("first 5 {a.B=true, new=true, old=true} [a, b] 20");

        assertThat(offer("shop", current)).isEqualTo("applied shop");
        assertThat(beans()).isEqualTo("first 0 {old=true} [] 20");
        assertThat(LoggerFactory.getLogger("shop.removed").isTraceEnabled()).isFalse();
    }

    @Test
    void beanFromAFactoryMethod_getsItsOwnValuesBack() {
        run(GOOD);
        Cache cache = context.getBean(Cache.class);
        // With any refresh, Spring Cloud 2026 itself replaces what the factory method has set by the class's defaults.
        offer("shop", GOOD + "\nother: 1");
        int withoutKey = cache.getSize();
        offer("shop", GOOD + "\ncache: {size: 1, overflow.size: 2}");
        assertThat(cache.getOverflow()).isNotNull();

        assertThat(offer("shop", GOOD)).isEqualTo("applied shop");
        assertThat(cache.getSize()).isEqualTo(withoutKey);
        assertThat(cache.getOverflow()).isNull();
    }

    @Test
    void keyWithWhichABeanFromAFactoryMethodHasStarted_isRemovedOnlyByARestart() {
        run(GOOD + "\ncache.size: 1");

        assertThat(offer("shop", GOOD)).isEqualTo("restart for shop");
    }

    @Test
    void versionThatABeanRefusesInItsOwnCode_isUndoneCompletely() {
        run(GOOD);
        assertThat(offer("shop", "shop: {name: b, page-size: -777, discount: 90, flags: {free: true}, hosts: [a]}"))
                .contains("cannot be initialized")
                .doesNotContain("777");
        assertThat(beans()).isEqualTo(FIRST);
        assertThat(context.getEnvironment().getProperty("shop.discount")).isNull();
    }

    @Test
    void rejectedVersion_isAppliedOnceAnotherDocumentMakesItValid_andHoldsUpNoOther() {
        run(GOOD);
        assertThat(offer("shop", "shop: {name: second, page-size: '${size}'}")).contains("cannot be injected");
        assertThat(offer("shared", "shop: {name: hidden, discount: 5}")).isEqualTo("applied shared");
        assertThat(beans()).isEqualTo("first 5 {} [] 20");
        assertThat(offer("shared", "{size: 7, shop.discount: 5}")).isEqualTo("applied shop, applied shared");
        assertThat(beans()).isEqualTo("second 5 {} [] 7");
    }

    @Test
    void versionThatFailedBecauseOfAnotherImport_isAppliedOnRetry() throws IOException {
        Path file = Files.writeString(directory.resolve("local.yaml"), "a: 1");
        run(GOOD, "--spring.config.additional-location=" + file.toUri());
        Files.delete(file);
        assertThat(offer("shop", "shop: {name: second, page-size: 20}")).startsWith("The refresh failed");
        Files.writeString(file, "a: 1");
        updates.retry();
        assertThat(beans()).startsWith("second ");
    }

    @Test
    void sections_comeAndGo_withThePrecedenceOfTheirDocument() {
        run(GOOD, "--shop.discount=3");
        String inactive = "\n---\nspring.config.activate.on-profile: other\nshop.name: other";
        offer("shop", GOOD + "\n---\nshop: {name: later, discount: 4}" + inactive);
        assertThat(beans()).isEqualTo("later 3 {} [] 20");
        offer("shop", GOOD);
        assertThat(beans()).isEqualTo("first 3 {} [] 20");
    }

    @Test
    void profilesInADocument_areNotActivatedByARefresh() {
        String profiles = "\nspring.profiles: {active: dev, default: dev}"
                + "\n---\nspring.config.activate.on-profile: dev\nshop.discount: 9";
        run(GOOD + profiles);
        assertThat(beans()).isEqualTo(FIRST);

        assertThat(offer("shop", "shop: {name: second, page-size: 30}" + profiles))
                .isEqualTo("applied shop");
        assertThat(beans()).isEqualTo("second 0 {} [] 30");
    }

    @Test
    void cipherValue_isDecrypted() {
        checkCipherValues("--encrypt.key=key");
    }

    @Test
    void cipherValue_isDecrypted_withTheLegacyBootstrap() {
        checkCipherValues("--encrypt.key=key", "--spring.cloud.bootstrap.enabled=true");
    }

    private void checkCipherValues(String... arguments) {
        var encryptor = new EncryptorFactory().create("key");
        String text = "shop: {name: '{cipher}%s', page-size: 20}";
        run(text.formatted(encryptor.encrypt("first")), arguments);
        assertThat(beans()).isEqualTo(FIRST);
        assertThat(offer("shop", text.formatted("00"))).isEqualTo("Cannot decrypt: key=shop.name");
        assertThat(beans()).isEqualTo(FIRST);
        offer("shop", text.formatted(encryptor.encrypt("second")));
        assertThat(beans()).startsWith("second ");
        offer("shop", GOOD);
        assertThat(beans()).isEqualTo(FIRST);
    }

    @Test
    void jasyptValue_isDecrypted() {
        run(
                GOOD,
                "--spring.main.sources=com.ulisesbocchio.jasyptspringboot.configuration."
                        + "EnableEncryptablePropertiesConfiguration",
                "--jasypt.encryptor.password=key");
        // These are "second" and "30".
        String text = "shop: {name: 'ENC(k6/G4z2JCeJjyX77tGs/Ndl/ZVOFR7soV8452OnhcnuXR6H2ZHafvw9eHX2x6gfu)',"
                + " page-size: 'ENC(24nF+212SJrUZ91iTLwOAXYk972NegBBPqVi4z5TSEaT6SVclYml0uW1wk6GnPUj)'}";
        assertThat(offer("shop", text)).isEqualTo("applied shop");
        assertThat(beans()).isEqualTo("second 0 {} [] 30");
        assertThat(offer("shop", GOOD + "\nunused: ENC(secret)"))
                .startsWith("unused cannot be decrypted")
                .doesNotContain("secret");

        node.documents.put("shop", yaml("shop", text.replace("shop: {", "shop: {discount: 5, ")));
        context.getBean(ContextRefresher.class).refresh();
        assertThat(beans()).isEqualTo("second 5 {} [] 30");
    }

    /** The endpoint /actuator/refresh calls this bean. */
    @Test
    void springCloudsRefresh_appliesAGoodVersion_andNotABadOne() {
        run(GOOD);
        ContextRefresher refresher = context.getBean(ContextRefresher.class);
        node.documents.put("shop", yaml("shop", "shop: {name: bad, page-size: many, discount: 90}"));
        assertThat(refresher.refresh()).isEmpty();
        assertThat(beans()).isEqualTo(FIRST);

        node.documents.put("shop", yaml("shop", "shop: {name: second, page-size: 20}"));
        assertThat(refresher.refresh()).containsExactly("shop.name");
        assertThat(beans()).isEqualTo("second 0 {} [] 20");
    }

    @Test
    void syntaxErrorAtStartup_isReportedWithoutTheText() {
        assertThatThrownBy(() -> run("password: [secret"))
                .hasMessageContaining("Config document shop cannot be read")
                .rootCause()
                .hasMessageNotContaining("secret");
    }
}
