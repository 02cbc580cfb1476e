package io.meshkit.spring;

import io.meshkit.spring.internal.config.CandidateEnvironment;
import io.meshkit.spring.internal.config.RefreshState;
import io.meshkit.spring.internal.config.Rejection;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringApplication;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.util.ClassUtils;

/**
 * Applies new versions of the config documents that the application imports from the registry to its Spring environment
 * and beans. It stages them in a copy of the environment (the candidate) first, so a change is applied either
 * completely or not at all. A document's "sections" are the property sources that it contributes.
 */
final class ConfigRefresher {
    private final ConfigurableApplicationContext context;
    private final SpringApplication application;
    private final RefreshState state;

    /** The keys that the changes of each document have touched. */
    private final Map<String, Set<String>> changedKeys = new HashMap<>();

    /** Kept from the start, because a context without a loader of its own returns that of the current thread. */
    private final @Nullable ClassLoader classLoader;

    ConfigRefresher(ConfigurableApplicationContext context, SpringApplication application) {
        this.context = context;
        this.application = application;
        this.state = new RefreshState(context);
        this.classLoader = context.getClassLoader();
    }

    /** Returns the monitor that Spring Cloud holds during its own refresh, such as for {@code /actuator/refresh}. */
    Object lock() {
        ContextRefresher springRefresher =
                context.getBeanProvider(ContextRefresher.class).getIfUnique();
        return springRefresher == null ? this : springRefresher;
    }

    List<ImportedDocument> currentDocuments() {
        return ImportedDocument.findAllIn(context.getEnvironment());
    }

    /**
     * Applies the versions, and returns the keys whose values changed.
     *
     * @throws Rejection if the application cannot use the values; the old ones then remain in place
     */
    Set<String> apply(Collection<ImportedDocument> newVersions) {
        // The current thread's class loader may not see the application's classes and resources.
        ClassLoader originalClassLoader = ClassUtils.overrideThreadContextClassLoader(classLoader);
        try {
            Set<String> keys = stage(newVersions).apply(state);
            newVersions.forEach(imported -> changedKeys
                    .computeIfAbsent(imported.getName(), _ -> new HashSet<>())
                    .addAll(keys));
            return keys;
        } catch (RuntimeException e) {
            throw Rejection.of(e);
        } finally {
            ClassUtils.overrideThreadContextClassLoader(originalClassLoader);
        }
    }

    /** Returns true if a change of the document is not in effect in every bean. */
    boolean needsRestart(ImportedDocument imported) {
        return state.needsRestart(changedKeys.getOrDefault(imported.getName(), Set.of()));
    }

    private CandidateEnvironment stage(Collection<ImportedDocument> newVersions) {
        Map<String, ImportedDocument> versions = new LinkedHashMap<>();
        currentDocuments().forEach(imported -> versions.put(imported.getName(), imported));
        newVersions.forEach(imported -> versions.put(imported.getName(), imported));
        // Make the imports load exactly these versions, and not the newest ones in the registry.
        RefreshVersions stagedVersions = newest -> versions.values();

        CandidateEnvironment candidate = new CandidateEnvironment(context);
        MutablePropertySources sources = candidate.environment().getPropertySources();
        // Remove each document's old sections, which Spring Cloud would otherwise keep.
        for (ImportedDocument imported : newVersions) {
            sources.stream().filter(imported::isSection).forEach(section -> sources.remove(section.getName()));
        }
        candidate.reload(
                application,
                source -> source.getName().startsWith(ConfigImportResolver.PREFIX),
                stagedVersions.asPropertySource());
        newVersions.forEach(imported -> restoreSectionOrder(candidate.environment(), imported));
        return candidate;
    }

    /**
     * Moves the document's sections directly before the empty property source that marks its position, because Spring
     * Cloud may insert a new property source with too high a precedence.
     */
    private static void restoreSectionOrder(ConfigurableEnvironment candidate, ImportedDocument imported) {
        if (!ImportedDocument.findAllIn(candidate).contains(imported)) {
            throw new Rejection(
                    "spring.config.import no longer includes " + imported.getName() + ". Restart the application.");
        }
        MutablePropertySources sources = candidate.getPropertySources();
        for (PropertySource<?> section :
                sources.stream().filter(imported::isSection).toList()) {
            sources.addBefore(imported.getName(), section);
        }
    }
}
