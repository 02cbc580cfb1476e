package io.meshkit.spring;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.bind.handler.IgnoreErrorsBindHandler;
import org.springframework.boot.context.properties.bind.handler.IgnoreTopLevelConverterNotFoundBindHandler;
import org.springframework.boot.context.properties.bind.validation.ValidationBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.convert.ConverterNotFoundException;
import org.springframework.core.env.PropertySources;
import org.springframework.validation.Validator;
import org.springframework.validation.annotation.Validated;

/**
 * Binds property sources to throwaway instances of the {@code @ConfigurationProperties} beans. Spring Cloud rebinds the real
 * ones in place, so a bad value would leave them half changed.
 */
final class BindingCheck {
    private BindingCheck() {}

    /** @throws RuntimeException the binder's, if a bean binds to the current sources and not to the candidate */
    static void check(ConfigurableApplicationContext context, PropertySources candidate) {
        Binder next = binder(candidate);
        Binder current = binder(context.getEnvironment().getPropertySources());
        for (ConfigurationPropertiesBean bean :
                ConfigurationPropertiesBean.getAll(context).values()) {
            RuntimeException failure = failure(context, next, bean);
            if (failure != null && failure(context, current, bean) == null) {
                throw failure;
            }
        }
    }

    private static Binder binder(PropertySources sources) {
        return new Binder(ConfigurationPropertySources.from(sources), new PropertySourcesPlaceholdersResolver(sources));
    }

    private static @Nullable RuntimeException failure(
            ConfigurableApplicationContext context, Binder binder, ConfigurationPropertiesBean bean) {
        Bindable<?> real = bean.asBindTarget();
        BindHandler handler = new IgnoreTopLevelConverterNotFoundBindHandler();
        if (bean.getAnnotation().ignoreInvalidFields()) {
            handler = new IgnoreErrorsBindHandler(handler);
        }
        List<Validator> validators = new ArrayList<>();
        if (real.getAnnotation(Validated.class) != null && context.containsBean("defaultValidator")) {
            validators.add(context.getBean("defaultValidator", Validator.class));
        }
        if (bean.getInstance() instanceof Validator own) {
            validators.add(own);
        }
        try {
            var unused = binder.bind(
                    bean.getAnnotation().prefix(),
                    Bindable.of(real.getType()).withBindMethod(real.getBindMethod()),
                    new ValidationBindHandler(handler, validators.toArray(Validator[]::new)));
            return null;
        } catch (RuntimeException e) {
            // The application may have a converter of its own, which only the real binding uses.
            return NestedExceptionUtils.getMostSpecificCause(e) instanceof ConverterNotFoundException ? null : e;
        }
    }
}
