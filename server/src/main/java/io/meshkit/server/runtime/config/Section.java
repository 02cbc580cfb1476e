package io.meshkit.server.runtime.config;

import io.meshkit.server.runtime.config.Setting.Type;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Declares the settings of one class, and keeps them in order. A default of null means that the setting is required. */
final class Section {

    static final int KIB = 1024;
    static final int MIB = 1024 * KIB;
    static final long DAY_MS = 86_400_000;

    private final List<Setting<?>> settings = new ArrayList<>();

    List<Setting<?>> settings() {
        return settings;
    }

    Setting<String> text(String key, @Nullable String defaultValue) {
        return add(key, Type.TEXT, defaultValue, (text, _) -> text);
    }

    Setting<Path> path(String key, @Nullable String defaultValue) {
        return add(
                key,
                Type.PATH,
                defaultValue,
                (text, directory) -> directory.resolve(text).normalize());
    }

    Setting<String> choice(String key, String defaultValue, List<String> choices) {
        return add(key, Type.CHOICE, defaultValue, (text, _) -> text).oneOf(choices);
    }

    Setting<Boolean> toggle(String key, boolean defaultValue) {
        return add(key, Type.SWITCH, Boolean.toString(defaultValue), (text, _) -> Boolean.parseBoolean(text));
    }

    /** Declares a number with inclusive bounds. */
    Setting<Long> number(String key, String unit, long defaultValue, long min, long max) {
        return add(key, Type.NUMBER, Long.toString(defaultValue), (text, _) -> Long.parseLong(text.replace("_", "")))
                .within(unit, min, max);
    }

    Setting<Integer> integer(String key, String unit, int defaultValue, int min, int max) {
        return add(
                        key,
                        Type.NUMBER,
                        Integer.toString(defaultValue),
                        (text, _) -> Integer.parseInt(text.replace("_", "")))
                .within(unit, min, max);
    }

    Setting<Integer> port(String key, int defaultValue) {
        return integer(key, "port", defaultValue, 1, 65_535);
    }

    private <T> Setting<T> add(
            String key, Type type, @Nullable String defaultValue, BiFunction<String, Path, T> parser) {
        Setting<T> setting = new Setting<>(key, type, defaultValue, parser);
        settings.add(setting);
        return setting;
    }
}
