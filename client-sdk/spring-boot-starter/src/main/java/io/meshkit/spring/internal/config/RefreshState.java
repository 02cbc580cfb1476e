package io.meshkit.spring.internal.config;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Remembers across refreshes which changes are not in effect until the application is restarted. Spring Cloud silently skips
 * beans that are bound through their constructor, such as records, and the {@code @Value}s of beans without
 * {@code @RefreshScope}. Not thread-safe.
 */
public final class RefreshState {
    private static final Logger LOG = LoggerFactory.getLogger(RefreshState.class);
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([^:${}]+)");

    private final ConfigurableApplicationContext context;
    final RemovedKeys removedKeys;

    /** What each key that needs a restart and has changed was at the start. */
    private final Map<String, Optional<String>> valuesInEffect = new HashMap<>();

    private final Set<String> staleKeys = new TreeSet<>();

    public RefreshState(ConfigurableApplicationContext context) {
        this.context = context;
        this.removedKeys = new RemovedKeys(context);
    }

    /** Returns true if a bean still has an earlier value of one of these keys. */
    public boolean needsRestart(Set<String> keys) {
        return !Collections.disjoint(staleKeys, keys);
    }

    /** @param notReset the removed keys whose values have stayed in a bean */
    void onApplied(
            Set<String> changedKeys,
            Map<String, String> oldValues,
            Map<String, String> newValues,
            Set<String> notReset) {
        List<ConfigurationPropertyName> fixed = namesReadOnlyAtStart();
        for (String key : changedKeys) {
            ConfigurationPropertyName name = ConfigurationPropertyName.adapt(key, '.');
            boolean isStale = notReset.contains(key);
            if (fixed.stream().anyMatch(each -> each.equals(name) || each.isAncestorOf(name))) {
                isStale |= !valuesInEffect
                        .computeIfAbsent(key, _ -> Optional.ofNullable(oldValues.get(key)))
                        .equals(Optional.ofNullable(newValues.get(key)));
            }
            staleKeys.remove(key);
            if (isStale) {
                staleKeys.add(key);
            }
        }
        if (needsRestart(changedKeys)) {
            LOG.warn(
                    "A change of the keys {} needs a restart of the application, because a bean that uses them cannot be refreshed. It"
                            + " is bound through its constructor, has a @Value but no @RefreshScope, or has no known default for a removed key",
                    staleKeys);
        }
    }

    private List<ConfigurationPropertyName> namesReadOnlyAtStart() {
        Stream<ConfigurationPropertyName> prefixes = ConfigurationPropertiesBean.getAll(context).values().stream()
                .filter(bean -> bean.asBindTarget().getBindMethod() == BindMethod.VALUE_OBJECT
                        && context.isSingleton(bean.getName()))
                .map(bean -> ConfigurationPropertyName.of(bean.getAnnotation().prefix()));
        var beans = context.getBeanFactory();
        Stream<ConfigurationPropertyName> injected = Stream.of(beans.getBeanDefinitionNames())
                .filter(beans::containsSingleton)
                // The proxy of a refresh-scoped bean is a singleton too.
                .filter(name -> !beans.containsBeanDefinition(ScopedProxyUtils.getTargetBeanName(name)))
                .flatMap(name -> ValueCheck.expressionsOf(beans, name))
                .flatMap(expression -> PLACEHOLDER.matcher(expression).results())
                .map(placeholder -> ConfigurationPropertyName.adapt(placeholder.group(1), '.'));
        return Stream.concat(prefixes, injected).toList();
    }
}
