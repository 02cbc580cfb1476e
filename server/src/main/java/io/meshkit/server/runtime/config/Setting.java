package io.meshkit.server.runtime.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * One server setting: its key, type, default, bounds and documentation. It validates and converts values, and is the
 * source of the configuration reference. A {@link Section} declares it, and it does not change after that.
 */
public final class Setting<T> {

    /** How the text of a value is read. */
    public enum Type {
        TEXT,
        NUMBER,
        /** {@code true} or {@code false}. */
        SWITCH,
        /** One of {@link Setting#choices}. */
        CHOICE,
        /** A file or directory. A relative path is resolved against the directory of the configuration file. */
        PATH
    }

    private final String key;
    private final Type type;
    private final @Nullable String defaultValue;
    private final BiFunction<String, Path, T> parser;
    private String unit = "";
    private long min;
    private long max;
    private List<String> choices = List.of();
    private String description = "";
    private String zeroMeaning = "";
    private String hazard = "";
    private boolean live;

    /** @param parser converts a valid text; it also gets the directory of the configuration file */
    Setting(String key, Type type, @Nullable String defaultValue, BiFunction<String, Path, T> parser) {
        this.key = key;
        this.type = type;
        this.defaultValue = defaultValue;
        this.parser = parser;
    }

    Setting<T> within(String unit, long min, long max) {
        this.unit = unit;
        this.min = min;
        this.max = max;
        return this;
    }

    Setting<T> oneOf(List<String> choices) {
        this.choices = choices;
        return this;
    }

    /** Says what the setting does. */
    Setting<T> means(String description) {
        this.description = description;
        return this;
    }

    /** Also accepts 0, with the given meaning. */
    Setting<T> zeroMeans(String meaning) {
        zeroMeaning = meaning;
        return this;
    }

    /** Says what goes wrong when it is set badly. */
    Setting<T> hazard(String whatGoesWrong) {
        hazard = whatGoesWrong;
        return this;
    }

    /** Lets changes take effect without a restart. */
    Setting<T> reloadable() {
        live = true;
        return this;
    }

    /** Returns the dotted path in the file; {@code []} stands for any index of a list. */
    public String key() {
        return key;
    }

    public Type type() {
        return type;
    }

    /** Returns null if the setting is required. */
    public @Nullable String defaultValue() {
        return defaultValue;
    }

    String unit() {
        return unit;
    }

    public long min() {
        return min;
    }

    public long max() {
        return max;
    }

    public List<String> choices() {
        return choices;
    }

    String description() {
        return description;
    }

    String zeroMeaning() {
        return zeroMeaning;
    }

    String hazard() {
        return hazard;
    }

    public boolean live() {
        return live;
    }

    @Override
    public String toString() {
        return key;
    }

    T parse(String text, Path directory) {
        return parser.apply(text, directory);
    }

    /** Returns the name of the setting's environment variable, such as {@code OMNIRELAY_LISTEN_HTTPS_PORT}. */
    public String environmentName() {
        return Environment.PREFIX + key.replaceAll("[.-]", "_").toUpperCase(Locale.ROOT);
    }

    /** Normalizes whitespace, and the case of a switch or a choice. */
    String normalize(String text) {
        return switch (type) {
            case TEXT, PATH -> text;
            case NUMBER -> text.strip();
            case SWITCH -> text.strip().toLowerCase(Locale.ROOT);
            case CHOICE ->
                choices.stream()
                        .filter(text.strip()::equalsIgnoreCase)
                        .findFirst()
                        .orElse(text);
        };
    }

    /** Returns why the text is not a valid value of this setting, or null if it is valid. */
    @Nullable
    String problemWith(String text) {
        return switch (type) {
            case TEXT, PATH -> text.isBlank() ? "must not be empty" : null;
            case SWITCH -> text.equals("true") || text.equals("false") ? null : "is neither true nor false";
            case CHOICE -> choices.contains(text) ? null : "is not one of " + String.join(", ", choices);
            case NUMBER -> problemWithNumber(text);
        };
    }

    private @Nullable String problemWithNumber(String text) {
        long value;
        try {
            value = Long.parseLong(text.replace("_", ""));
        } catch (NumberFormatException e) {
            return "is not a whole number" + (unit.isEmpty() ? "" : " of " + unit);
        }
        boolean valid = (value >= min && value <= max) || (value == 0 && !zeroMeaning.isEmpty());
        return valid ? null : "is not between " + min + " and " + max + " (" + unit + ")";
    }
}
