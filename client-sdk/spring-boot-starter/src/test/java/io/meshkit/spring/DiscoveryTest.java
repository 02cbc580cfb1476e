package io.meshkit.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Timestamp;
import io.meshkit.api.ErrorCode;
import io.meshkit.testing.Await;
import io.meshkit.v1.DownReason;
import io.meshkit.v1.PeerDown;
import io.meshkit.v1.ServiceEndpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/** Spring Cloud's interfaces in one running application. Restarts under load are tested by .ci/checks/spring-cloud. */
@ResourceLock("the static state of SpringApplication")
class DiscoveryTest {
    private static final OldRegistry OLD = new OldRegistry();
    private static RegistryNode node;
    private static ConfigurableApplicationContext context;

    @EnableAutoConfiguration
    static class Shop {
        @Bean
        OldRegistry oldRegistry() {
            return OLD;
        }
    }

    /** Stands for Consul or Eureka. The real ones are tested by .ci/checks/spring-migration. */
    static final class OldRegistry implements DiscoveryClient {
        final Map<String, List<Integer>> ports = new ConcurrentHashMap<>();
        final Set<Thread> askedBy = ConcurrentHashMap.newKeySet();
        final AtomicInteger failures = new AtomicInteger();
        volatile boolean down;

        @Override
        public String description() {
            return "old registry";
        }

        @Override
        public List<ServiceInstance> getInstances(String serviceId) {
            askedBy.add(Thread.currentThread());
            if (down && ports.containsKey(serviceId)) {
                failures.addAndGet(serviceId.equals("stock") ? 1 : 0);
                throw new IllegalStateException("connection refused");
            }
            return ports.getOrDefault(serviceId, List.of()).stream()
                    .<ServiceInstance>map(
                            port -> new DefaultServiceInstance("old-" + port, serviceId, "localhost", port, false))
                    .toList();
        }

        @Override
        public List<String> getServices() {
            return List.copyOf(ports.keySet());
        }
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        node = new RegistryNode(directory);
        node.services.put(
                "orders",
                List.of(
                        endpoint("near", 0).build(),
                        endpoint("far", 1).build(),
                        endpoint("cordoned", 0).setLeftOut("cordoned").build()));
        node.services.put("OrderService", List.of(endpoint("capitals", 0).build()));
        node.services.put("orderservice", List.of(endpoint("lower", 0).build()));
        SpringApplication application = new SpringApplication(Shop.class);
        application.setDefaultProperties(Map.of(
                "server.port", "0",
                "server.address", "127.0.0.1",
                "spring.application.name", "shop",
                "spring.cloud.discovery.client.simple.instances.legacy[0].uri", "http://127.0.0.9:80",
                "meshkit.context", node.context.toString(),
                "meshkit.discovery.enabled", "true",
                "meshkit.discovery.migration.refresh-interval", "100ms",
                "meshkit.discovery.shutdown-delay", "0s"));
        context = application.run();
    }

    @AfterAll
    static void stop() throws InterruptedException {
        context.close();
        node.close();
    }

    private static ServiceEndpoint.Builder endpoint(String id, int priority) {
        return ServiceEndpoint.newBuilder()
                .setPeerId(id)
                .setTransport("http")
                .setAddress(id + ".example:8080")
                .setPriority(priority);
    }

    @Test
    void discoveryClient_listsTheInstancesThatAcceptCalls() {
        assertThat(context.getBean(DiscoveryClient.class).getInstances("ORDERS"))
                .extracting(instance -> instance.getUri().toString())
                .containsExactly("http://near.example:8080", "http://far.example:8080");
    }

    @Test
    void serviceId_findsItsOwnSpelling_andElseTheLowerCaseOne() {
        assertThat(choose("OrderService").getInstanceId()).isEqualTo("capitals");
        assertThat(choose("orderservice").getInstanceId()).isEqualTo("lower");
        assertThat(choose("Orders").getInstanceId()).isEqualTo("near");
    }

    @Test
    void loadBalancer_choosesTheHighestPriority() {
        for (int call = 0; call < 4; call++) {
            assertThat(choose("orders").getInstanceId()).isEqualTo("near");
        }
    }

    @Test
    void loadBalancer_asksOtherDiscoveryClientsForAnUnknownService() {
        assertThat(choose("legacy").getHost()).isEqualTo("127.0.0.9");
    }

    private static ServiceEndpoint.Builder migrated(int port) {
        return endpoint("new-" + port, 0).setAddress("127.0.0.1:" + port);
    }

    private static ServiceEndpoint left(int port, DownReason reason, Duration ago) {
        return migrated(port)
                .setLeftOut("left")
                .setDown(PeerDown.newBuilder()
                        .setReason(reason)
                        .setSince(Timestamp.newBuilder()
                                .setSeconds(Instant.now().minus(ago).getEpochSecond())))
                .build();
    }

    private static List<String> chosen(String service, int calls) {
        return Stream.generate(() -> choose(service).getInstanceId())
                .limit(calls)
                .toList();
    }

    @Test
    void migration_mergesByAddress_andDoesNotAskTheOldRegistryOnACall() {
        node.services.put("billing", List.of(migrated(1).build()));
        OLD.ports.put("billing", List.of(1, 2, 3));
        Await.every(10).untilAsserted(() -> assertThat(chosen("billing", 8)).containsOnly("new-1", "old-2", "old-3"));
        assertThat(context.getBean(DiscoveryClient.class).getInstances("billing"))
                .extracting(ServiceInstance::getInstanceId)
                .containsExactly("new-1", "old-2", "old-3");
        assertThat(OLD.askedBy).doesNotContain(Thread.currentThread());
    }

    @Test
    void migration_ignoresInstancesThatAcceptNoCalls_unlessTheyStoppedLongAgo() {
        node.services.put(
                "search",
                List.of(
                        migrated(1).setLeftOut("cordoned").build(),
                        migrated(2).setLeftOut("draining").build(),
                        left(3, DownReason.DOWN_REASON_STOPPED, Duration.ZERO),
                        left(4, DownReason.DOWN_REASON_NOT_READY, Duration.ofHours(1)),
                        left(5, DownReason.DOWN_REASON_STOPPED, Duration.ofHours(1))));
        OLD.ports.put("search", List.of(1, 2, 3, 4, 5, 6));
        Await.every(10).untilAsserted(() -> assertThat(chosen("search", 6)).containsOnly("old-5", "old-6"));
    }

    @Test
    void migration_keepsTheLastInstancesWhileTheOldRegistryIsDown() {
        node.services.put("stock", List.of(migrated(1).build()));
        node.services.put("mail", List.of(migrated(1).build()));
        OLD.ports.put("stock", List.of(2));
        OLD.ports.put("mail", List.of(2));
        Await.every(10).untilAsserted(() -> assertThat(chosen("stock", 2)).containsOnly("new-1", "old-2"));
        OLD.down = true;
        try {
            Await.until(() -> OLD.failures.get() > 1);
            assertThat(chosen("stock", 2)).containsOnly("new-1", "old-2");
            assertThat(chosen("mail", 2)).containsOnly("new-1");
        } finally {
            OLD.down = false;
        }
        Await.every(10).untilAsserted(() -> assertThat(chosen("mail", 2)).containsOnly("new-1", "old-2"));
    }

    @Test
    void migration_usesTheOldRegistryWhileMeshKitHasNeverAnswered() {
        OLD.ports.put("reports", List.of(1, 2));
        node.refusal = ErrorCode.NO_QUORUM;
        try {
            assertThat(chosen("reports", 100)).containsOnly("old-1", "old-2");
            assertThat(context.getBean(DiscoveryClient.class).getServices()).contains("reports");
        } finally {
            node.refusal = null;
        }
    }

    private static ServiceInstance choose(String service) {
        return context.getBean(LoadBalancerClient.class).choose(service);
    }

    @Test
    @SuppressWarnings("unchecked") // The bean is looked up by its raw type.
    void registration_followsReadinessAndStatus() {
        ServiceRegistry<Registration> registry = context.getBean(ServiceRegistry.class);
        Registration self = context.getBean(Registration.class);
        String registered = "registered " + self.getInstanceId();
        String left = "left " + self.getInstanceId();
        Await.until(() -> "UP".equals(registry.getStatus(self)));
        assertThat(node.registered.get(0).getEndpoints(0).getTransport()).isEqualTo("http");

        AvailabilityChangeEvent.publish(context, ReadinessState.REFUSING_TRAFFIC);
        assertThat(node.events).containsExactly(registered, left);
        assertThat(node.reasons).endsWith("not ready: the readiness state is REFUSING_TRAFFIC");

        registry.setStatus(self, "OUT_OF_SERVICE");
        AvailabilityChangeEvent.publish(context, ReadinessState.ACCEPTING_TRAFFIC);
        assertThat(context.getBean(MeshKitRegistration.class).current()).isEmpty();
        assertThatThrownBy(() -> registry.setStatus(self, "ASLEEP")).hasMessageContaining("use UP");

        registry.setStatus(self, "UP");
        Await.until(() -> "UP".equals(registry.getStatus(self)));
        assertThat(node.events).containsExactly(registered, left, registered);
    }
}
