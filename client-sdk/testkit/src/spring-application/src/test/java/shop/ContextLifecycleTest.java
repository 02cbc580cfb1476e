package shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.client.Endpoint;
import io.meshkit.client.MeshKitClient;
import io.meshkit.spring.MeshKitClientCustomizer;
import io.meshkit.testkit.TestRegistry;
import io.meshkit.testkit.spring.AutoConfigureTestRegistry;
import io.meshkit.testkit.spring.AutoConfigureTestRegistry.Document;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.test.annotation.DirtiesContext.HierarchyMode;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

/** Loads the contexts of other test classes, to see how they fail and end. */
class ContextLifecycleTest {
    private static final Endpoint OTHER = new Endpoint("other", "127.0.0.1", 1, 1);

    private static TestContext contextOf(Class<?> testClass) {
        return new TestContextManager(testClass).getTestContext();
    }

    @SpringBootTest
    @AutoConfigureTestRegistry(@Document(name = "shop", content = "shop.greeting: hello"))
    static class OwnClient {
        @TestConfiguration
        static class Beans {
            @Bean
            MeshKitClient own() {
                return MeshKitClient.builder().endpoint(OTHER).build();
            }
        }
    }

    @Test
    void ownClient_isReplaced_andTheRegistryEndsWithTheContext() {
        TestContext test = contextOf(OwnClient.class);
        TestRegistry registry = test.getApplicationContext().getBean(TestRegistry.class);
        assertThat(test.getApplicationContext().getBean("own", MeshKitClient.class).endpoints())
                .isEqualTo(registry.context().endpoints());
        test.markApplicationContextDirty(HierarchyMode.EXHAUSTIVE);
        assertThat(registry.clientYaml()).doesNotExist();
    }

    @SpringBootTest
    @AutoConfigureTestRegistry(@Document(name = "shop", content = "shop.greeting: hello"))
    static class AddedEndpoint {
        @TestConfiguration
        static class Beans {
            @Bean
            MeshKitClientCustomizer other() {
                return builder -> builder.endpoint(OTHER);
            }
        }
    }

    @Test
    void endpointOfACustomizer_isRefused() {
        assertThatThrownBy(contextOf(AddedEndpoint.class)::getApplicationContext)
                .hasStackTraceContaining("has endpoints other than the test registry's");
    }

    @SpringBootTest
    @AutoConfigureTestRegistry(@Document(name = "shop", content = "shop: ["))
    static class BadDocument {}

    @Test
    void badDocument_isNamed() {
        assertThatThrownBy(contextOf(BadDocument.class)::getApplicationContext)
                .hasStackTraceContaining("Failed to store the config document shop");
    }

    @SpringJUnitConfig(Object.class)
    @AutoConfigureTestRegistry
    static class WithoutBoot {}

    @Test
    void contextWithoutSpringBoot_isRefused() {
        assertThatThrownBy(contextOf(WithoutBoot.class)::getApplicationContext)
                .hasStackTraceContaining("Add @SpringBootTest");
    }
}
