package io.meshkit.spring.internal.config;

import java.lang.reflect.Executable;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.QualifierAnnotationAutowireCandidateResolver;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.beans.factory.support.AutowireCandidateResolver;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.expression.StandardBeanExpressionResolver;
import org.springframework.core.MethodParameter;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Checks refreshed configuration before it is applied, by resolving each {@code @Value} of the refresh-scoped beans
 * against the candidate environment. It does not create the beans, because a second instance could take a port or a
 * lock from the one in use.
 */
final class ValueCheck {
    private static final AutowireCandidateResolver ANNOTATIONS = new QualifierAnnotationAutowireCandidateResolver();

    private ValueCheck() {}

    /** Throws {@link Rejection} if a value can be injected from the current environment but not the candidate. */
    static void check(
            ConfigurableApplicationContext context, ConfigurableEnvironment candidate, List<String> beanNames) {
        ConfigurableListableBeanFactory beans = context.getBeanFactory();
        DefaultListableBeanFactory candidateInjector = createInjector(beans, candidate);
        DefaultListableBeanFactory currentInjector = createInjector(beans, context.getEnvironment());
        for (String name : beanNames) {
            for (DependencyDescriptor point : injectionPoints(beans, name)) {
                Object expression = ANNOTATIONS.getSuggestedValue(point);
                RuntimeException failure = expression == null ? null : tryInject(candidateInjector, point);
                if (failure != null && tryInject(currentInjector, point) == null) {
                    // Strip the placeholders' defaults, because the message must not contain values.
                    String keys = String.valueOf(expression).replaceAll(":[^}]*", "");
                    throw Rejection.of(
                            keys + " cannot be injected into the bean " + name + " as " + point.getResolvableType(),
                            failure);
                }
            }
        }
    }

    /** Returns the texts of the bean's {@code @Value}s. */
    static Stream<String> expressionsOf(ConfigurableListableBeanFactory beans, String name) {
        try {
            return injectionPoints(beans, name).stream()
                    .map(ANNOTATIONS::getSuggestedValue)
                    .filter(Objects::nonNull)
                    .map(String::valueOf);
        } catch (IllegalStateException missingClass) {
            // A library's bean may have members whose types are optional dependencies.
            return Stream.empty();
        }
    }

    private static DefaultListableBeanFactory createInjector(
            ConfigurableListableBeanFactory beans, ConfigurableEnvironment environment) {
        DefaultListableBeanFactory injector = new DefaultListableBeanFactory(beans);
        injector.setAutowireCandidateResolver(ANNOTATIONS);
        injector.setConversionService(beans.getConversionService());
        injector.addPropertyEditorRegistrar(beans::copyRegisteredEditorsTo);
        injector.setBeanExpressionResolver(new StandardBeanExpressionResolver(beans.getBeanClassLoader()));
        injector.registerSingleton(ConfigurableApplicationContext.ENVIRONMENT_BEAN_NAME, environment);
        // Treat a placeholder without a value as the application does: as an error, or as literal text.
        injector.addEmbeddedValueResolver(
                isStrict(beans) ? environment::resolveRequiredPlaceholders : environment::resolvePlaceholders);
        return injector;
    }

    /** Returns true if the application treats a placeholder without a value as an error. */
    private static boolean isStrict(ConfigurableListableBeanFactory beans) {
        try {
            return beans.resolveEmbeddedValue("${meshkit.no-such-key}") == null;
        } catch (IllegalArgumentException unresolvable) {
            return true;
        }
    }

    private static @Nullable RuntimeException tryInject(
            DefaultListableBeanFactory injector, DependencyDescriptor point) {
        try {
            var unused = injector.resolveDependency(point, null);
            return null;
        } catch (RuntimeException e) {
            return e;
        }
    }

    private static List<DependencyDescriptor> injectionPoints(ConfigurableListableBeanFactory beans, String name) {
        List<DependencyDescriptor> points = new ArrayList<>();
        List<Executable> executables = new ArrayList<>();
        if (beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition
                && definition.getResolvedFactoryMethod() != null) {
            executables.add(definition.getResolvedFactoryMethod());
        }
        Class<?> type = beans.getType(name);
        if (type != null) {
            Class<?> userClass = ClassUtils.getUserClass(type);
            executables.addAll(List.of(userClass.getDeclaredConstructors()));
            ReflectionUtils.doWithMethods(
                    userClass,
                    executables::add,
                    ReflectionUtils.USER_DECLARED_METHODS.and(method ->
                            method.isAnnotationPresent(Autowired.class) || method.isAnnotationPresent(Value.class)));
            ReflectionUtils.doWithFields(userClass, field -> points.add(new DependencyDescriptor(field, true)));
        }
        for (Executable executable : executables) {
            for (int i = 0; i < executable.getParameterCount(); i++) {
                points.add(new DependencyDescriptor(MethodParameter.forExecutable(executable, i), true));
            }
        }
        return points;
    }
}
