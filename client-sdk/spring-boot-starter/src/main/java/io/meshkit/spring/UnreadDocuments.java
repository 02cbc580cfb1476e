package io.meshkit.spring;

import io.meshkit.spring.MeshKitRegistration.Blocker;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.AvailabilityState;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Keeps an application that has started during an outage unready and unregistered unless its config documents turn out
 * not to exist. It overrides the availability, because Spring Boot offers no way to veto its readiness event. Thread-safe.
 */
final class UnreadDocuments extends ApplicationAvailabilityBean implements SmartInitializingSingleton {
    private static final Logger LOG = LoggerFactory.getLogger(UnreadDocuments.class);

    private final ObjectProvider<MeshKitRegistration> registration;
    private final Set<String> awaited = ConcurrentHashMap.newKeySet();

    /** The awaited documents that have turned out to exist. */
    private final Set<String> needingRestart = ConcurrentHashMap.newKeySet();

    /** Matches if the application starts without a document. */
    static final class Any implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return namesIn(context.getEnvironment()).findAny().isPresent();
        }
    }

    UnreadDocuments(Environment environment, ObjectProvider<MeshKitRegistration> registration) {
        this.registration = registration;
        namesIn(environment).forEach(awaited::add);
    }

    private static Stream<String> namesIn(Environment environment) {
        return environment instanceof ConfigurableEnvironment sources
                ? ImportedDocument.findAllIn(sources).stream()
                        .filter(ImportedDocument::isUnread)
                        .map(ImportedDocument::getName)
                : Stream.empty();
    }

    /** This is before the registration starts. */
    @Override
    public void afterSingletonsInstantiated() {
        registration.forEach(each -> each.setBlocked(Blocker.NO_CONFIG, true));
    }

    /**
     * Takes a version of a document, or its absence, and returns true if it needs a restart. A refresh is not enough,
     * because any bean may have copied a default when it was created.
     */
    synchronized boolean onRead(ImportedDocument imported) {
        String name = imported.getName();
        if (!imported.isFromRegistry() || !awaited.contains(name)) {
            return false;
        }
        if (imported.exists()) {
            needingRestart.add(name);
            LOG.error(
                    "The application has started without config document {}. It stays unready, and its liveness is BROKEN. Restart it",
                    imported);
            return true;
        }
        needingRestart.remove(name);
        awaited.remove(name);
        if (awaited.isEmpty()) {
            LOG.info("The application is not missing any config document");
            registration.forEach(each -> each.setBlocked(Blocker.NO_CONFIG, false));
        }
        return false;
    }

    @Override
    public <S extends AvailabilityState> @Nullable AvailabilityChangeEvent<S> getLastChangeEvent(Class<S> type) {
        if (type == ReadinessState.class && !awaited.isEmpty()) {
            return new AvailabilityChangeEvent<>(this, type.cast(ReadinessState.REFUSING_TRAFFIC));
        }
        if (type == LivenessState.class && !needingRestart.isEmpty()) {
            return new AvailabilityChangeEvent<>(this, type.cast(LivenessState.BROKEN));
        }
        return super.getLastChangeEvent(type);
    }
}
