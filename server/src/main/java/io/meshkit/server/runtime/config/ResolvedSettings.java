package io.meshkit.server.runtime.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The server's settings after {@link ConfigLoader} has merged and validated all sources: each key's text and its
 * origin. {@link ServerConfig} converts them to typed values, and a reload compares two instances to find what has
 * changed. Immutable.
 *
 * <p>Reading a key that does not exist is a programming error.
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

    String text(String key) {
        return raw(key).text();
    }

    int port(String key) {
        return (int) number(key);
    }

    long number(String key) {
        return Long.parseLong(text(key).replace("_", ""));
    }

    boolean isEnabled(String key) {
        return Boolean.parseBoolean(text(key));
    }

    boolean isDefault(String key) {
        return raw(key).origin().equals(RawSetting.DEFAULT);
    }

    /** Returns the value as an absolute path, resolved against the configuration file's directory. */
    Path path(String key) {
        return directory.resolve(text(key)).normalize();
    }

    /** Returns the number of elements in the list with this key. */
    int count(String list) {
        int count = 0;
        while (hasKeyWithPrefix(list + "[" + count + "].")) {
            count++;
        }
        return count;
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
                .map(key -> new Difference(key, textOrEmpty(key), other.textOrEmpty(key), isReloadable(key)))
                .toList();
    }

    private String textOrEmpty(String key) {
        RawSetting raw = values.get(key);
        return raw == null ? "" : raw.text();
    }

    private static boolean isReloadable(String key) {
        Setting setting = Settings.find(key);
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

    /** Formats every value as {@code key: value # origin}, in the order of {@link Settings#ALL}. */
    public String print() {
        StringBuilder out = new StringBuilder();
        for (Setting setting : Settings.ALL) {
            for (String key : keysOf(setting)) {
                RawSetting raw = values.get(key);
                if (raw != null) {
                    out.append(String.format(Locale.ROOT, "%-58s # %s%n", key + ": " + raw.text(), raw.origin()));
                }
            }
        }
        return out.toString();
    }

    private List<String> keysOf(Setting setting) {
        if (!setting.key().contains("[]")) {
            return List.of(setting.key());
        }
        return values.keySet().stream()
                .filter(key -> ConfigLoader.withoutIndexes(key).equals(setting.key()))
                .toList();
    }
}
