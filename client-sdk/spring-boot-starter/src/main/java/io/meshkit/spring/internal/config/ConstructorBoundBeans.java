package io.meshkit.spring.internal.config;

import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.ApplicationContext;

/**
 * Warns when a config refresh changes keys of a constructor-bound {@code @ConfigurationProperties} bean, such as a
 * record. Spring Cloud silently skips such beans, so the change needs a restart.
 */
final class ConstructorBoundBeans {
    private static final Logger LOG = LoggerFactory.getLogger(ConstructorBoundBeans.class);

    private ConstructorBoundBeans() {}

    static void warnAbout(ApplicationContext context, Set<String> changedKeys) {
        for (ConfigurationPropertiesBean bean :
                ConfigurationPropertiesBean.getAll(context).values()) {
            if (bean.asBindTarget().getBindMethod() != BindMethod.VALUE_OBJECT
                    || !context.isSingleton(bean.getName())) {
                continue;
            }
            ConfigurationPropertyName prefix =
                    ConfigurationPropertyName.of(bean.getAnnotation().prefix());
            List<String> keys = changedKeys.stream()
                    .filter(key -> prefix.isAncestorOf(ConfigurationPropertyName.adapt(key, '.')))
                    .toList();
            if (!keys.isEmpty()) {
                LOG.warn(
                        "{} is bound through its constructor, so a change of the keys {} needs a restart of the"
                                + " application; until then, the bean keeps its old values",
                        bean.asBindTarget().getType(),
                        keys);
            }
        }
    }
}
