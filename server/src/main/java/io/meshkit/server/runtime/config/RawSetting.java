package io.meshkit.server.runtime.config;

/**
 * The unvalidated text of one server setting, with the place where it was set.
 *
 * @param origin the source, for messages: {@code registry.yaml:12}, an environment variable's name, or {@code --set}
 */
public record RawSetting(String text, String origin) {
    /** The origin of a value that nobody has set. */
    static final String DEFAULT = "default";
}
