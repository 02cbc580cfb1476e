package io.meshkit.spring.internal.metrics;

import io.meshkit.client.CredentialStatus;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.TaskStatus;
import io.meshkit.spring.MeshKitAutoConfiguration;
import io.meshkit.spring.internal.switches.MeshKitEnabled;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.Locale;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;

/**
 * Registers the Micrometer gauge {@code meshkit.client.credential.remaining}: the time until the application's registry
 * credential, or one of the role bindings that give it permissions, expires. The value is NaN while the expiry is
 * unknown, and infinite if nothing expires. It also registers {@code meshkit.client.tasks}, which counts the client's
 * background tasks by state.
 */
@AutoConfiguration(after = MeshKitAutoConfiguration.class)
@Conditional(MeshKitEnabled.class)
@ConditionalOnClass(MeterBinder.class)
@ConditionalOnBean(MeshKitClient.class)
class CredentialMetricsAutoConfiguration {
    /** Looks up the client lazily to avoid a bean cycle: the client's metrics observer may need the meter registry. */
    @Bean
    MeterBinder meshKitCredentialMetrics(ObjectProvider<MeshKitClient> client) {
        return registry -> Gauge.builder("meshkit.client.credential.remaining", () -> secondsLeft(client.getObject()))
                .description("Time until the MeshKit client's credential or one of its bindings expires")
                .baseUnit("seconds")
                .register(registry);
    }

    @Bean
    MeterBinder meshKitTaskMetrics(ObjectProvider<MeshKitClient> client) {
        return registry -> {
            for (TaskStatus.State state : EnumSet.complementOf(EnumSet.of(TaskStatus.State.CLOSED))) {
                Gauge.builder("meshkit.client.tasks", () -> tasks(client.getObject(), state))
                        .description("Number of the MeshKit client's background tasks, by state")
                        .tag("state", state.name().toLowerCase(Locale.ROOT))
                        .register(registry);
            }
        };
    }

    private static long tasks(MeshKitClient client, TaskStatus.State state) {
        return client.backgroundTasks().stream()
                .filter(task -> task.state() == state)
                .count();
    }

    private static double secondsLeft(MeshKitClient client) {
        CredentialStatus status = client.credential().status().orElse(null);
        if (status == null) {
            return Double.NaN;
        }
        Instant end = status.expiresAt();
        return end == null
                ? Double.POSITIVE_INFINITY
                : (double) Duration.between(Instant.now(), end).toSeconds();
    }
}
