package io.meshkit.spring.internal.config;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.cloud.bootstrap.encrypt.AbstractEnvironmentDecrypt;
import org.springframework.cloud.bootstrap.encrypt.EnvironmentDecryptApplicationInitializer;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/**
 * A copy of the application's Spring environment in which a config change from the registry is staged. The copy is
 * reloaded and validated, and only then replaces the live property sources. If a bean still rejects the values, the
 * change is rolled back. Not thread-safe.
 */
public final class CandidateEnvironment {
    private static final String JASYPT_POST_PROCESSOR = "enableEncryptablePropertySourcesPostProcessor";

    private final ConfigurableApplicationContext context;
    private final List<PropertySource<?>> oldSources;

    /** Like Spring Boot's own environment, it takes no profiles from properties, which a document could set. */
    private final ConfigurableEnvironment candidate = new AbstractEnvironment() {
        @Override
        protected @Nullable String doGetActiveProfilesProperty() {
            return null;
        }

        @Override
        protected @Nullable String doGetDefaultProfilesProperty() {
            return null;
        }
    };

    public CandidateEnvironment(ConfigurableApplicationContext context) {
        this.context = context;
        this.oldSources = sources(context.getEnvironment());
        oldSources.forEach(candidate.getPropertySources()::addLast);
        candidate.setActiveProfiles(context.getEnvironment().getActiveProfiles());
        candidate.setDefaultProfiles(context.getEnvironment().getDefaultProfiles());
    }

    public ConfigurableEnvironment environment() {
        return candidate;
    }

    /**
     * Runs Spring Cloud's refresh on the copy, which imports the configuration again.
     *
     * @param isImported selects the sources that the refresh replaces or drops
     * @param override a temporary source with the highest precedence, which is present only while the imports run
     */
    public void reload(
            SpringApplication application, Predicate<PropertySource<?>> isImported, PropertySource<?> override) {
        MutablePropertySources sources = candidate.getPropertySources();
        // Spring Cloud never removes a source, so an old decrypted value would hide a new plain one.
        sources.remove(AbstractEnvironmentDecrypt.DECRYPTED_PROPERTY_SOURCE_NAME);
        // The refresh starts with the sources that outrank all imports and config files, such as system properties.
        List<PropertySource<?>> initialSources = new ArrayList<>(List.of(override));
        sources.stream()
                .takeWhile(
                        source -> !isImported.test(source) && !source.getName().startsWith("Config resource "))
                .forEach(initialSources::add);
        PropertySource<?> overridden = sources.get(override.getName());
        GenericApplicationContext staging = new GenericApplicationContext();
        staging.setEnvironment(candidate);
        try (staging) {
            staging.refresh();
            new StagingRefresher(staging, initialSources).reload(application);
            // With Spring Cloud's legacy bootstrap, the refresh does not decrypt values, so this bean must.
            context.getBeanProvider(EnvironmentDecryptApplicationInitializer.class)
                    .ifAvailable(decryption -> decryption.initialize(staging));
        }
        // Remove Spring Boot's combined view of the sources, because it may still refer to the temporary ones.
        sources.stream()
                .filter(ConfigurationPropertySources::isAttachedConfigurationPropertySource)
                .forEach(view -> sources.remove(view.getName()));
        if (overridden == null) {
            sources.remove(override.getName());
        } else {
            sources.replace(override.getName(), overridden);
        }
    }

    /**
     * Validates the copy, applies it to the application, and returns the keys whose values changed.
     *
     * @throws RuntimeException if the application rejects the values; the old ones then remain in place
     */
    public Set<String> apply(RefreshState state) {
        wrapForJasypt();
        List<PropertySource<?>> newSources = sources(candidate);
        Map<String, String> oldValues = values(oldSources);
        Map<String, String> newValues = values(newSources);
        Set<String> keys = changedKeys(oldValues, newValues);
        if (keys.isEmpty()) {
            switchSources(oldSources, newSources);
            return keys;
        }
        // Enables Spring Boot's relaxed key matching for placeholders, as in the live environment.
        ConfigurationPropertySources.attach(candidate);
        keys.forEach(this::requireDecrypted);
        // Tries the new values on throwaway @ConfigurationProperties beans, and resolves @Value expressions.
        BindingCheck.check(context, candidate.getPropertySources());
        ValueCheck.check(context, candidate, refreshScopedBeans());
        state.removedKeys.saveOriginals(missingIn(oldValues, keys));
        switchSources(oldSources, newSources);
        Set<String> notReset;
        try {
            notReset = state.removedKeys.reset(missingIn(newValues, keys));
            rebind(keys);
        } catch (RuntimeException rejection) {
            // The application's own code has refused a value.
            switchSources(newSources, oldSources);
            var unused = state.removedKeys.reset(missingIn(oldValues, keys));
            try {
                rebind(keys);
            } catch (RuntimeException e) {
                rejection.addSuppressed(e);
            }
            throw rejection;
        }
        state.onApplied(keys, oldValues, newValues, notReset);
        return keys;
    }

    /** Lets Jasypt, a decryption library, wrap the new sources before the application can see encrypted values. */
    private void wrapForJasypt() {
        Class<?> type = context.containsBean(JASYPT_POST_PROCESSOR) ? context.getType(JASYPT_POST_PROCESSOR) : null;
        if (type != null) {
            DefaultListableBeanFactory beans = new DefaultListableBeanFactory(context.getBeanFactory());
            beans.registerSingleton(ConfigurableApplicationContext.ENVIRONMENT_BEAN_NAME, candidate);
            ((BeanFactoryPostProcessor) beans.createBean(type)).postProcessBeanFactory(beans);
        }
    }

    private void requireDecrypted(String key) {
        for (PropertySource<?> source : sources(candidate)) {
            Object value;
            try {
                value = source.getProperty(key);
            } catch (RuntimeException e) {
                throw Rejection.of(key + " cannot be decrypted", e);
            }
            if (value != null) {
                return;
            }
        }
    }

    private void rebind(Set<String> keys) {
        context.publishEvent(new EnvironmentChangeEvent(context, keys));
        context.getBeanProvider(RefreshScope.class).ifAvailable(RefreshScope::refreshAll);
        // Create the refresh-scoped beans now. Otherwise a bad value would fail only when a request first needs the
        // bean.
        ConfigurableListableBeanFactory beans = context.getBeanFactory();
        for (String name : refreshScopedBeans()) {
            if (!beans.getBeanDefinition(name).isLazyInit()) {
                var unused = beans.getBean(name);
            }
        }
    }

    private List<String> refreshScopedBeans() {
        ConfigurableListableBeanFactory beans = context.getBeanFactory();
        return Arrays.stream(beans.getBeanDefinitionNames())
                .filter(name -> "refresh".equals(beans.getBeanDefinition(name).getScope()))
                .toList();
    }

    /** Replaces sources in place, so that a concurrent reader of the environment never misses a key. */
    private void switchSources(List<PropertySource<?>> from, List<PropertySource<?>> to) {
        MutablePropertySources live = context.getEnvironment().getPropertySources();
        // Sources are installed in order of precedence, so decrypted values are in place before the encrypted ones.
        for (int i = 0; i < to.size(); i++) {
            PropertySource<?> source = to.get(i);
            if (live.contains(source.getName())) {
                live.replace(source.getName(), source);
            } else if (i > 0) {
                live.addAfter(to.get(i - 1).getName(), source);
            } else {
                live.addBefore(sources(context.getEnvironment()).getFirst().getName(), source);
            }
        }
        // Property sources are equal if their names are.
        from.stream().filter(source -> !to.contains(source)).forEach(source -> live.remove(source.getName()));
    }

    /** Returns the property sources, without Spring Boot's attached view of them. */
    private static List<PropertySource<?>> sources(ConfigurableEnvironment environment) {
        return environment.getPropertySources().stream()
                .filter(source -> !ConfigurationPropertySources.isAttachedConfigurationPropertySource(source))
                .toList();
    }

    /** Reads the maps behind the sources, which works whether or not Jasypt can decrypt a value. */
    private static Map<String, String> values(List<PropertySource<?>> sources) {
        Map<String, String> values = new HashMap<>();
        for (PropertySource<?> source : sources) {
            if (source.getSource() instanceof Map<?, ?> map) {
                map.forEach((key, value) -> values.putIfAbsent(String.valueOf(key), String.valueOf(value)));
            }
        }
        return values;
    }

    private static Set<String> missingIn(Map<String, String> values, Set<String> keys) {
        return keys.stream().filter(key -> !values.containsKey(key)).collect(Collectors.toSet());
    }

    private static Set<String> changedKeys(Map<String, String> oldValues, Map<String, String> newValues) {
        Set<String> keys = new TreeSet<>(oldValues.keySet());
        keys.addAll(newValues.keySet());
        keys.removeIf(key -> Objects.equals(oldValues.get(key), newValues.get(key)));
        return keys;
    }
}
