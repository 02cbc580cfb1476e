package io.meshkit.server.config;

/**
 * A value before it is checked.
 *
 * @param origin its source, as people read it: {@code registry.yaml:12}, the name of an environment variable, or
 *     {@code --set}
 */
public record Raw(String text, String origin) {
    /** The origin of a value that nobody has set. */
    static final String DEFAULT = "default";
}
