package io.meshkit.server.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The values in force with their origins, each checked against its setting.
 *
 * <p>Reading a setting that does not exist is a bug in this program, not in the configuration.
 */
public final class Effective {
    private final Path directory;
    private final TreeMap<String, Raw> values;
    private final List<String> warnings;

    Effective(Path directory, Map<String, Raw> values, List<String> warnings) {
        this.warnings = List.copyOf(warnings);
        this.directory = directory;
        this.values = new TreeMap<>(values);
    }

    /** What the sources contain that is probably a mistake, but does not keep the node from starting. */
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

    boolean on(String key) {
        return Boolean.parseBoolean(text(key));
    }

    boolean isDefault(String key) {
        return raw(key).origin().equals(Raw.DEFAULT);
    }

    /** An absolute path. */
    Path path(String key) {
        return directory.resolve(text(key)).normalize();
    }

    /** The number of elements in the list. */
    int count(String list) {
        int count = 0;
        while (startsAt(list + "[" + count + "].")) {
            count++;
        }
        return count;
    }

    private boolean startsAt(String prefix) {
        String next = values.ceilingKey(prefix);
        return next != null && next.startsWith(prefix);
    }

    private Raw raw(String key) {
        return Objects.requireNonNull(values.get(key), key);
    }

    /** One setting that differs; an element of a list that is missing on one side is empty there. */
    public record Difference(String key, String from, String to, boolean live) {}

    /** What is different in the other configuration, in the order of the keys. */
    public List<Difference> differencesTo(Effective other) {
        TreeSet<String> keys = new TreeSet<>(values.keySet());
        keys.addAll(other.values.keySet());
        return keys.stream()
                .filter(key -> !textOrEmpty(key).equals(other.textOrEmpty(key)))
                .map(key -> new Difference(key, textOrEmpty(key), other.textOrEmpty(key), isLive(key)))
                .toList();
    }

    private String textOrEmpty(String key) {
        Raw raw = values.get(key);
        return raw == null ? "" : raw.text();
    }

    private static boolean isLive(String key) {
        Setting setting = Settings.find(key);
        return setting != null && setting.live();
    }

    /** This configuration, but with all settings of the other that can change while the node runs. */
    public Effective withLiveOf(Effective other) {
        Map<String, Raw> merged = new TreeMap<>(values);
        merged.keySet().removeIf(Effective::isLive);
        other.values.forEach((key, raw) -> {
            if (isLive(key)) {
                merged.put(key, raw);
            }
        });
        return new Effective(directory, merged, other.warnings);
    }

    /** Every value as {@code key: value  # origin}, in the order of the table of settings. */
    public String print() {
        StringBuilder out = new StringBuilder();
        for (Setting setting : Settings.ALL) {
            for (String key : keysOf(setting)) {
                Raw raw = values.get(key);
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
                .filter(key -> ConfigLoader.anyIndex(key).equals(setting.key()))
                .toList();
    }
}
