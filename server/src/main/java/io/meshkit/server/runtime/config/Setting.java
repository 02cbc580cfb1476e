package io.meshkit.server.runtime.config;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The definition of one server setting: its key, type, default, bounds and documentation. It is used to validate values
 * and to generate the configuration reference.
 *
 * @param key the dotted path in the file; {@code []} stands for any index of a list
 * @param unit the unit of a number, otherwise empty
 * @param defaultValue the default value, or null if the setting is required
 * @param min the inclusive minimum of a number
 * @param max the inclusive maximum of a number
 * @param choices the values of a CHOICE, otherwise empty
 * @param zeroMeaning what the value 0 means, or empty if it is not special
 * @param hazard what goes wrong when it is set badly, or empty
 * @param description what the setting does
 * @param live whether a change takes effect without a restart
 */
public record Setting(
        String key,
        Type type,
        String unit,
        @Nullable String defaultValue,
        long min,
        long max,
        List<String> choices,
        String zeroMeaning,
        String hazard,
        String description,
        boolean live) {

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

    static Setting text(String key, @Nullable String defaultValue, String description) {
        return new Setting(key, Type.TEXT, "", defaultValue, 0, 0, List.of(), "", "", description, false);
    }

    static Setting path(String key, @Nullable String defaultValue, String description) {
        return new Setting(key, Type.PATH, "", defaultValue, 0, 0, List.of(), "", "", description, false);
    }

    static Setting choice(String key, String defaultValue, List<String> choices, String description) {
        return new Setting(key, Type.CHOICE, "", defaultValue, 0, 0, choices, "", "", description, false);
    }

    static Setting toggle(String key, boolean defaultValue, String description) {
        return new Setting(
                key, Type.SWITCH, "", Boolean.toString(defaultValue), 0, 0, List.of(), "", "", description, false);
    }

    static Setting number(String key, String unit, long defaultValue, long min, long max, String description) {
        return new Setting(
                key, Type.NUMBER, unit, Long.toString(defaultValue), min, max, List.of(), "", "", description, false);
    }

    static Setting port(String key, @Nullable Integer defaultValue, String description) {
        String text = defaultValue == null ? null : defaultValue.toString();
        return new Setting(key, Type.NUMBER, "port", text, 1, 65_535, List.of(), "", "", description, false);
    }

    /** Returns a copy that also accepts 0, with the given meaning. */
    Setting zeroMeans(String whatZeroMeans) {
        return new Setting(key, type, unit, defaultValue, min, max, choices, whatZeroMeans, hazard, description, live);
    }

    /** Returns a copy that documents what goes wrong when it is set badly. */
    Setting hazard(String whatGoesWrong) {
        return new Setting(
                key, type, unit, defaultValue, min, max, choices, zeroMeaning, whatGoesWrong, description, live);
    }

    /** Returns a copy whose changes take effect without a restart. */
    Setting reloadable() {
        return new Setting(key, type, unit, defaultValue, min, max, choices, zeroMeaning, hazard, description, true);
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
