package io.omnirelay.cli.surface;

import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * What a program can be compiled against: public classes with what they have and inherit of ours, so that a method may move
 * to a supertype. Of classes generated from protos only the names: the rest follows from the protos.
 */
final class JavaSurface {
    private static final Set<String> GENERATED =
            Set.of("io.meshkit.v1", "io.meshkit.options", "io.omnirelay.mesh.control.v1", "io.omnirelay.session.v1");

    private final Set<String> lines = new TreeSet<>();

    private JavaSurface() {}

    /** @param modules a class of each */
    static Set<String> lines(Class<?>... modules) {
        return of(Arrays.stream(modules)
                .flatMap(module -> ClassFiles.classes(module).stream())
                .toList());
    }

    static Set<String> of(Collection<Class<?>> types) {
        JavaSurface surface = new JavaSurface();
        types.stream().filter(JavaSurface::isOpen).forEach(surface::type);
        return surface.lines;
    }

    private static boolean isOpen(Class<?> type) {
        Class<?> outer = type.getEnclosingClass();
        return !type.getPackageName().startsWith("io.meshkit.client.internal.")
                && !type.getPackageName().equals("io.meshkit.api.internal")
                && !type.getPackageName().equals("io.omnirelay.transport.internal")
                && !type.getPackageName().equals("io.omnirelay.transport.internal.tls")
                && !type.getPackageName().equals("io.omnirelay.transport.internal.ports")
                && !type.getPackageName().equals("io.omnirelay.transport.internal.connections")
                && !type.getPackageName().startsWith("io.omnirelay.internal.")
                && !type.isSynthetic()
                && !type.isAnonymousClass()
                && !type.isLocalClass()
                && (Modifier.isPublic(type.getModifiers())
                        || (Modifier.isProtected(type.getModifiers()) && outer != null && isExtensible(outer)))
                && (outer == null || isOpen(outer));
    }

    private static boolean isOurs(Class<?> type) {
        return type.getName().startsWith("io.meshkit.") || type.getName().startsWith("io.omnirelay.");
    }

    /** Whether programs can have subclasses of it. */
    private static boolean isExtensible(Class<?> type) {
        return !Modifier.isFinal(type.getModifiers())
                && !type.isSealed()
                && (type.isInterface()
                        || Arrays.stream(type.getDeclaredConstructors())
                                .anyMatch(c -> (c.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0));
    }

    private void type(Class<?> type) {
        String name = JavaTypes.given(type);
        lines.add(name + " = " + (type.isInterface() ? "interface" : "class") + JavaTypes.parameters(type));
        if (GENERATED.contains(type.getPackageName())) {
            return;
        }
        boolean extensible = isExtensible(type);
        if (extensible) {
            lines.add(name + " can have subtypes");
        }
        supertypes(type).stream()
                .filter(above -> Modifier.isPublic(above.getModifiers()))
                .forEach(above -> lines.add(name + " is a " + JavaTypes.given(above)));
        for (Constructor<?> constructor : type.getDeclaredConstructors()) {
            constructor(name, type, constructor, extensible);
        }
        for (Field field : type.getFields()) {
            if (isOurs(field.getDeclaringClass())) {
                String text = name + "." + field.getName();
                lines.add(text + " = " + isStatic(field.getModifiers()) + JavaTypes.given(field.getGenericType()));
                if (!Modifier.isFinal(field.getModifiers())) {
                    lines.add(text + " can be set");
                }
            }
        }
        methods(type).forEach(overridden -> method(name, overridden, extensible));
    }

    /** Classes before interfaces, the nearest first. */
    private static Set<Class<?>> supertypes(Class<?> type) {
        Set<Class<?>> all = new LinkedHashSet<>();
        for (Class<?> at = type.getSuperclass(); at != null && at != Object.class; at = at.getSuperclass()) {
            all.add(at);
        }
        for (Class<?> at : List.copyOf(all)) {
            all.addAll(supertypes(at));
        }
        for (Class<?> at : type.getInterfaces()) {
            all.add(at);
            all.addAll(supertypes(at));
        }
        return all;
    }

    private void constructor(String name, Class<?> type, Constructor<?> constructor, boolean extensible) {
        boolean open = Modifier.isPublic(constructor.getModifiers());
        if (open && !Modifier.isAbstract(type.getModifiers())) {
            executable(name + ".new", constructor, "");
        }
        if (extensible && (open || Modifier.isProtected(constructor.getModifiers()))) {
            executable(name + ".super", constructor, "");
        }
    }

    /** By name and parameters, what is called first and then what it overrides, whose types a program may have linked to. */
    private static Collection<List<Method>> methods(Class<?> type) {
        Map<String, List<Method>> all = new TreeMap<>();
        List<Class<?>> types = new ArrayList<>(List.of(type));
        types.addAll(supertypes(type));
        for (Class<?> at : types) {
            for (Method method : at.getDeclaredMethods()) {
                boolean inherited = !at.isInterface() || !Modifier.isStatic(method.getModifiers());
                if ((at == type || inherited) && isOurs(at) && !method.isSynthetic() && isForOthers(method)) {
                    all.computeIfAbsent(method.getName() + parameters(method), key -> new ArrayList<>())
                            .add(method);
                }
            }
        }
        return all.values();
    }

    private static boolean isForOthers(Method method) {
        return (method.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0 && !isOfEveryObject(method);
    }

    private static boolean isOfEveryObject(Method method) {
        try {
            Object.class.getMethod(method.getName(), method.getParameterTypes());
            return true;
        } catch (NoSuchMethodException e) {
            return false;
        }
    }

    private void method(String name, List<Method> overridden, boolean extensible) {
        Method method = overridden.getFirst();
        int modifiers = method.getModifiers();
        String result =
                isStatic(modifiers) + JavaTypes.parameters(method) + JavaTypes.given(method.getGenericReturnType());
        Set<Class<?>> linked = new LinkedHashSet<>(List.of(method.getReturnType()));
        for (Method each : overridden) {
            if (linked.add(each.getReturnType())) {
                result += " or " + JavaTypes.given(each.getReturnType());
            }
        }
        if (Modifier.isPublic(modifiers)) {
            executable(name + "." + method.getName(), method, result);
        }
        if (!extensible || Modifier.isStatic(modifiers)) {
            return;
        }
        if (Modifier.isAbstract(modifiers)) {
            lines.add(name + " needs " + method.getName() + parameters(method));
        }
        // What only subclasses see; the methods of interfaces are open to everybody, and never final.
        if (!method.getDeclaringClass().isInterface()) {
            executable(name + ".super." + method.getName(), method, result);
            if (!Modifier.isFinal(modifiers)) {
                lines.add(name + ".super." + method.getName() + parameters(method) + " can be overridden");
            }
        }
    }

    private void executable(String name, Executable executable, String result) {
        String text = name + parameters(executable);
        lines.add(result.isEmpty() ? text : text + " = " + result);
        String generic = Arrays.stream(executable.getGenericParameterTypes())
                .map(JavaTypes::taken)
                .collect(Collectors.joining(", ", "(", ")"));
        if (!text.endsWith(generic)) {
            lines.add(text + " takes = " + generic);
        }
        for (Class<?> thrown : executable.getExceptionTypes()) {
            if (!RuntimeException.class.isAssignableFrom(thrown) && !Error.class.isAssignableFrom(thrown)) {
                lines.add(text + " needs a catch of " + JavaTypes.given(thrown));
            }
        }
    }

    private static String parameters(Executable executable) {
        return Arrays.stream(executable.getParameterTypes())
                .map((Type type) -> JavaTypes.given(type))
                .collect(Collectors.joining(", ", "(", ")"));
    }

    private static String isStatic(int modifiers) {
        return Modifier.isStatic(modifiers) ? "static " : "";
    }
}
