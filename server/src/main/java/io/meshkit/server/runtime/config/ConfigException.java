package io.meshkit.server.runtime.config;

import java.util.List;

/** Thrown when the server's configuration is invalid. It lists all problems that were found, not only the first. */
public final class ConfigException extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient List<String> problems;

    public ConfigException(List<String> problems) {
        super(String.join("; ", problems));
        this.problems = List.copyOf(problems);
    }

    /** Returns one message for each problem. */
    public List<String> problems() {
        return problems;
    }

    static String unknownSetting(String location, String suggestion) {
        return location + ": no such setting" + suggestion;
    }
}
