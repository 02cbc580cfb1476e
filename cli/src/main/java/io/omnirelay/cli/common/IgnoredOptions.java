package io.omnirelay.cli.common;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Lists the common options that a command, or a group of options, has no use for. They are accepted, because scripts
 * may give them, but are not in its help, and a note says that they have no effect.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface IgnoredOptions {
    /** Long names of the options. */
    String[] value();
}
