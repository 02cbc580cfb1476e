package io.meshkit.spring;

import io.meshkit.client.ConfigReporter;
import io.meshkit.client.MeshKitClient;
import io.meshkit.spring.internal.config.FilePathBinding;
import io.meshkit.spring.internal.switches.MeshKitEnabled;
import io.omnirelay.internal.config.InstanceIdentity;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration.RefreshProperties;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Primary;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/**
 * Manages the config documents imported from the registry once the application has started with them. It caches them on
 * disk, reports the applied versions to the registry and, if Spring Cloud is present, watches them and refreshes the
 * application when they change.
 */
@AutoConfiguration
@Conditional(MeshKitEnabled.class)
@EnableConfigurationProperties(ConfigImportProperties.class)
class ConfigImportAutoConfiguration {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigImportAutoConfiguration.class);
    static final String SPRING_CLOUD = "org.springframework.cloud.context.refresh.ContextRefresher";

    private final ConfigurableApplicationContext context;
    private final ConfigImportProperties settings;
    private volatile @Nullable ConfigWatcher watcher;
    private volatile @Nullable ConfigReporter reporter;

    ConfigImportAutoConfiguration(ConfigurableApplicationContext context, ConfigImportProperties settings) {
        this.context = context;
        this.settings = settings;
    }

    @Bean
    static ConfigurationPropertiesBindHandlerAdvisor meshKitFilePathBinding() {
        return FilePathBinding::new;
    }

    @Bean
    @Primary
    @Conditional(UnreadDocuments.Any.class)
    static UnreadDocuments meshKitUnreadDocuments(
            Environment environment, ObjectProvider<MeshKitRegistration> registration) {
        return new UnreadDocuments(environment, registration);
    }

    @Bean
    @ConditionalOnClass(name = SPRING_CLOUD)
    static BeanPostProcessor meshKitRefreshVersionsRetainer() {
        return new RefreshVersionsRetainer();
    }

    /** Keeps the {@link RefreshVersions} property source during Spring Cloud's refresh, which drops most others. */
    private static final class RefreshVersionsRetainer implements BeanPostProcessor {
        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
            if (bean instanceof RefreshProperties properties) {
                Set<String> retained = new LinkedHashSet<>(
                        Objects.requireNonNullElse(properties.getAdditionalPropertySourcesToRetain(), List.of()));
                retained.add(RefreshVersions.SOURCE_NAME);
                properties.setAdditionalPropertySourcesToRetain(new ArrayList<>(retained));
            }
            return bean;
        }
    }

    @EventListener
    void onApplicationReady(ApplicationReadyEvent event) {
        List<ImportedDocument> documents = ImportedDocument.findAllIn(context.getEnvironment());
        if (!context.equals(event.getApplicationContext()) || documents.isEmpty()) {
            return;
        }
        InstanceIdentity instance = PeerDescription.instanceIdentity(Binder.get(context.getEnvironment()));
        context.getBeanProvider(MeshKitClient.class)
                .ifAvailable(client -> reporter = client.config()
                        .reporter(instance.name(), instance.labels())
                        .healthCheck(this::isHealthy));

        documents.forEach(imported -> onDocumentApplied(imported, false));
        if (ClassUtils.isPresent(SPRING_CLOUD, context.getClassLoader())) {
            enableRefresh(new ConfigRefresher(context, event.getSpringApplication()));
        } else if (settings.refresh()) {
            LOG.info(
                    "Changes of imported config documents apply at the next start; add spring-cloud-context to refresh them");
        }
    }

    private void enableRefresh(ConfigRefresher refresher) {
        ConfigUpdates updates = new ConfigUpdates(
                refresher,
                imported -> onDocumentApplied(imported, refresher.needsRestart(imported)),
                this::onDocumentRejected);
        // Supplies the documents when the application itself triggers a refresh, for example through /actuator/refresh.
        RefreshVersions manualRefreshVersions = registryReader -> {
            if (settings.refresh()) {
                // The watches have already delivered the newest versions, so only retry applying them.
                updates.retry();
            } else {
                updates.offer(registryReader.get().stream()
                        .filter(ImportedDocument::isFromRegistry)
                        .toList());
            }
            return refresher.currentDocuments();
        };
        context.getEnvironment().getPropertySources().addLast(manualRefreshVersions.asPropertySource());
        if (settings.refresh()) {
            watcher =
                    new ConfigWatcher(context.getBean(MeshKitClient.class), Objects.requireNonNull(reporter), updates);
            watchNewDocuments();
        }
    }

    private void watchNewDocuments() {
        ConfigWatcher activeWatcher = watcher;
        if (activeWatcher != null) {
            ImportedDocument.findAllIn(context.getEnvironment()).forEach(activeWatcher::add);
        }
    }

    /** Says whether the application is ready and live, and with the actuator, whether its health is up. */
    private boolean isHealthy() {
        // The application registers only after it is ready, or never.
        context.getBeanProvider(MeshKitRegistration.class)
                .ifUnique(registration -> registration
                        .current()
                        .flatMap(_ -> registration.peer())
                        .ifPresent(peer -> Objects.requireNonNull(reporter).peer(peer.getId())));
        ApplicationAvailability availability =
                context.getBeanProvider(ApplicationAvailability.class).getIfUnique();
        return (availability == null
                        || (availability.getState(ReadinessState.class, ReadinessState.ACCEPTING_TRAFFIC)
                                        == ReadinessState.ACCEPTING_TRAFFIC
                                && availability.getState(LivenessState.class, LivenessState.CORRECT)
                                        == LivenessState.CORRECT))
                && context.getBeanProvider(ActuatorStatus.class).stream().allMatch(ActuatorStatus::isUp);
    }

    private void onDocumentApplied(ImportedDocument imported, boolean needsRestart) {
        Path directory = settings.cacheDirectory();
        if (directory != null) {
            new ConfigCache(directory).write(imported);
        }
        UnreadDocuments unread = context.getBeanProvider(UnreadDocuments.class).getIfAvailable();
        boolean wasMissed = unread != null && unread.onRead(imported);
        ConfigReporter activeReporter = reporter;
        if (activeReporter != null && (needsRestart || wasMissed)) {
            activeReporter.needsRestart(imported.document());
        } else if (activeReporter != null) {
            activeReporter.applied(imported.document());
        }
        // The new version may import another document.
        watchNewDocuments();
    }

    private void onDocumentRejected(ImportedDocument imported, String reason) {
        Optional.ofNullable(reporter).ifPresent(activeReporter -> activeReporter.rejected(imported.document(), reason));
    }

    @EventListener
    void onContextClosed(ContextClosedEvent event) {
        if (context.equals(event.getApplicationContext())) {
            Optional.ofNullable(watcher).ifPresent(ConfigWatcher::close);
            Optional.ofNullable(reporter).ifPresent(ConfigReporter::close);
        }
    }
}
