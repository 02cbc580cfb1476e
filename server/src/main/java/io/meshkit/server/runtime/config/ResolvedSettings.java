package io.meshkit.server.runtime.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The server's settings after {@link ConfigLoader} has merged and validated all sources: each key's text and its
 * origin. A reload compares two instances to find what has
 * changed. Immutable.
 */
public final class ResolvedSettings {
    private final Path directory;
    private final TreeMap<String, RawSetting> values;
    private final List<String> warnings;

    ResolvedSettings(Path directory, Map<String, RawSetting> values, List<String> warnings) {
        this.warnings = List.copyOf(warnings);
        this.directory = directory;
        this.values = new TreeMap<>(values);
    }

    /** Returns the probable mistakes in the sources that do not prevent the node from starting. */
    public List<String> warnings() {
        return warnings;
    }

    public <T> T get(Setting<T> setting) {
        return setting.parse(raw(setting.key()).text(), directory);
    }

    /** Returns the value of a setting in a list, such as {@code members[].host}. */
    <T> T get(Setting<T> setting, int index) {
        return setting.parse(raw(setting.key().replace("[]", "[" + index + "]")).text(), directory);
    }

    /** Returns null if the value is empty. */
    <T> @Nullable T getOrNull(Setting<T> setting) {
        return raw(setting.key()).text().isEmpty() ? null : get(setting);
    }

    <T> @Nullable T getOrNull(Setting<T> setting, int index) {
        return raw(setting.key().replace("[]", "[" + index + "]")).text().isEmpty() ? null : get(setting, index);
    }

    boolean isDefault(Setting<?> setting) {
        return raw(setting.key()).origin().equals(RawSetting.DEFAULT);
    }

    /** Reads each element of the list that the setting belongs to. */
    <E> List<E> list(Setting<?> setting, IntFunction<E> element) {
        String list = setting.key().substring(0, setting.key().indexOf("[]"));
        return IntStream.iterate(0, index -> hasKeyWithPrefix(list + "[" + index + "]."), index -> index + 1)
                .mapToObj(element)
                .toList();
    }

    private boolean hasKeyWithPrefix(String prefix) {
        String next = values.ceilingKey(prefix);
        return next != null && next.startsWith(prefix);
    }

    private RawSetting raw(String key) {
        return Objects.requireNonNull(values.get(key), key);
    }

    /**
     * A setting whose value differs. A missing list element has an empty value.
     *
     * @param live whether the change takes effect without a restart
     */
    public record Difference(String key, String from, String to, boolean live) {}

    /** Returns the settings that differ in the other configuration, sorted by key. */
    public List<Difference> differencesTo(ResolvedSettings other) {
        TreeSet<String> keys = new TreeSet<>(values.keySet());
        keys.addAll(other.values.keySet());
        return keys.stream()
                .filter(key -> !textOrEmpty(key).equals(other.textOrEmpty(key)))
                .map(key -> new Difference(
                        key, shown(key, textOrEmpty(key)), shown(key, other.textOrEmpty(key)), isReloadable(key)))
                .toList();
    }

    private static String shown(String key, String text) {
        return key.endsWith("-secret") && !text.isEmpty() ? "(hidden)" : text;
    }

    private String textOrEmpty(String key) {
        RawSetting raw = values.get(key);
        return raw == null ? "" : raw.text();
    }

    private static boolean isReloadable(String key) {
        Setting<?> setting = Settings.find(key);
        return setting != null && setting.live();
    }

    /** Returns a copy that takes from {@code other} all settings that can change without a restart. */
    public ResolvedSettings withReloadableSettingsFrom(ResolvedSettings other) {
        Map<String, RawSetting> merged = new TreeMap<>(values);
        merged.keySet().removeIf(ResolvedSettings::isReloadable);
        other.values.forEach((key, raw) -> {
            if (isReloadable(key)) {
                merged.put(key, raw);
            }
        });
        return new ResolvedSettings(directory, merged, other.warnings);
    }

    /** Returns the values that are not empty, by key, with secrets hidden. */
    public Map<String, String> shownValues() {
        Map<String, String> shownValues = new TreeMap<>();
        values.forEach((key, raw) -> shownValues.put(key, shown(key, raw.text())));
        shownValues.values().removeIf(String::isEmpty);
        return shownValues;
    }

    /** Formats every value as {@code key: value # origin}, in the order of {@link Settings#ALL}. */
    public String print() {
        StringBuilder out = new StringBuilder();
        for (Setting<?> setting : Settings.ALL) {
            for (String key : keysOf(setting)) {
                RawSetting raw = values.get(key);
                if (raw != null) {
                    out.append(String.format(
                            Locale.ROOT, "%-58s # %s%n", key + ": " + shown(key, raw.text()), raw.origin()));
                }
            }
        }
        return out.toString();
    }

    private List<String> keysOf(Setting<?> setting) {
        if (!setting.key().contains("[]")) {
            return List.of(setting.key());
        }
        return values.keySet().stream()
                .filter(key -> ConfigLoader.withoutIndexes(key).equals(setting.key()))
                .toList();
    }
}
