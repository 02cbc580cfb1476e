package io.omnirelay.cli.startup;

import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;

/**
 * The annotations of a method's parameters, read once. Java reads those of all parameters anew for each question about
 * one, and picocli asks a dozen about each: a quarter of the time that a command takes to understand its arguments. In
 * {@link CommandLineJar}, picocli asks here.
 */
public final class ParameterAnnotations {
    private record Read(Method method, Annotation[][] annotations) {}

    /** Of the method that was asked about last: picocli reads one after the other. */
    private static volatile @Nullable Read last;

    private ParameterAnnotations() {}

    /** As {@link Method#getParameterAnnotations}; the caller must not change the result. */
    public static Annotation[][] of(Method method) {
        Read read = last;
        if (read == null || !read.method.equals(method)) {
            read = new Read(method, method.getParameterAnnotations());
            last = read;
        }
        return read.annotations;
    }
}
