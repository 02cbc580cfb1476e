package io.meshkit.spring.internal.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.ClassUtils;

/**
 * Takes the values of removed keys out of {@code @ConfigurationProperties} beans, which rebinding leaves in place. A property
 * gets back the value that it had before its key was added, or else that of a new instance of the bean. Not thread-safe.
 */
final class RemovedKeys {
    private static final String LOG_LEVELS = "logging.level.";

    private record Slot(String bean, ConfigurationPropertyName name) {}

    private final ConfigurableApplicationContext context;

    /** An empty value stands for null, or for a map entry that did not exist. */
    private final Map<Slot, Optional<Object>> originals = new HashMap<>();

    RemovedKeys(ConfigurableApplicationContext context) {
        this.context = context;
    }

    /** Saves the properties that these keys are about to set for the first time. */
    void saveOriginals(Set<String> addedKeys) {
        forEachBean(addedKeys, (bean, key) -> {
            for (BeanProperty property : BeanProperty.pathTo(key, bean.getInstance(), prefixOf(bean))) {
                if (property.isReadable() && !isSet(property.name())) {
                    originals.putIfAbsent(new Slot(bean.getName(), property.name()), property.copyOfValue());
                }
            }
        });
    }

    /** Resets the properties that no key sets any longer. Returns the keys for which that has failed. */
    Set<String> reset(Set<String> removedKeys) {
        Set<String> failed = new TreeSet<>();
        forEachBean(removedKeys, (bean, key) -> {
            if (!reset(bean, key)) {
                failed.add(key);
            }
        });
        // Spring Cloud sets the levels that are configured, and never clears one.
        removedKeys.stream()
                .filter(key -> key.startsWith(LOG_LEVELS) && !key.equalsIgnoreCase(LOG_LEVELS + "root"))
                .forEach(key -> context.getBeanProvider(LoggingSystem.class)
                        .ifUnique(logging -> logging.setLogLevel(key.substring(LOG_LEVELS.length()), null)));
        return failed;
    }

    private boolean reset(ConfigurationPropertiesBean bean, String key) {
        List<BeanProperty> path = BeanProperty.pathTo(key, bean.getInstance(), prefixOf(bean));
        for (BeanProperty property : path) {
            if (isSet(property.name())) {
                continue;
            }
            Slot slot = new Slot(bean.getName(), property.name());
            if (!originals.containsKey(slot)) {
                findDefault(bean, key, property).ifPresent(original -> originals.put(slot, original.copyOfValue()));
            }
            boolean isLast = property.name().equals(path.getLast().name());
            if (!originals.containsKey(slot) && isLast) {
                // A factory method may have set the property, so only a new process can tell its value.
                return property.isMapEntry() && property.set(null);
            }
            if (originals.containsKey(slot) && (isLast || originals.get(slot).isEmpty())) {
                return property.set(originals.get(slot).orElse(null));
            }
        }
        return true;
    }

    /** Returns the same property of a new instance, if that is how the bean was created. */
    private Optional<BeanProperty> findDefault(ConfigurationPropertiesBean bean, String key, BeanProperty property) {
        var beans = context.getBeanFactory();
        if (!beans.containsBeanDefinition(bean.getName())
                || beans.getMergedBeanDefinition(bean.getName()).getFactoryMethodName() != null) {
            return Optional.empty();
        }
        return Stream.of(ClassUtils.getUserClass(bean.getInstance()).getDeclaredConstructors())
                .filter(constructor -> constructor.getParameterCount() == 0)
                .flatMap(constructor ->
                        BeanProperty.pathTo(key, BeanUtils.instantiateClass(constructor), prefixOf(bean)).stream())
                .filter(candidate -> candidate.isReadable() && candidate.name().equals(property.name()))
                .findFirst();
    }

    private void forEachBean(Set<String> keys, BiConsumer<ConfigurationPropertiesBean, String> action) {
        for (ConfigurationPropertiesBean bean : keys.isEmpty()
                ? List.<ConfigurationPropertiesBean>of()
                : ConfigurationPropertiesBean.getAll(context).values()) {
            if (bean.asBindTarget().getBindMethod() != BindMethod.VALUE_OBJECT) {
                keys.stream()
                        .filter(key -> prefixOf(bean).isAncestorOf(ConfigurationPropertyName.adapt(key, '.')))
                        .forEach(key -> action.accept(bean, key));
            }
        }
    }

    private static ConfigurationPropertyName prefixOf(ConfigurationPropertiesBean bean) {
        return ConfigurationPropertyName.of(bean.getAnnotation().prefix());
    }

    private boolean isSet(ConfigurationPropertyName name) {
        return StreamSupport.stream(
                        ConfigurationPropertySources.get(context.getEnvironment())
                                .spliterator(),
                        false)
                .anyMatch(source -> source.getConfigurationProperty(name) != null
                        || source.containsDescendantOf(name) == ConfigurationPropertyState.PRESENT);
    }
}
