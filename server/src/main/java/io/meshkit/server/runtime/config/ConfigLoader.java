package io.meshkit.server.runtime.config;

import io.omnirelay.internal.files.FileErrors;
import io.omnirelay.transport.internal.TextFiles;
import io.omnirelay.transport.json.Suggestions;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * Loads the server's configuration. It merges the defaults, the YAML file, the environment file, the process
 * environment and the {@code --set} flags, in increasing order of precedence, and validates each value against its
 * {@link Setting}. All problems are reported together.
 */
public final class ConfigLoader {
    private final List<String> problems = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    private ConfigLoader() {}

    /**
     * Loads the configuration without an environment file.
     *
     * @param flags {@code key=value} pairs; later ones override earlier ones
     * @throws ConfigException if any source is invalid
     */
    public static ResolvedSettings load(Path file, Map<String, String> environment, List<String> flags)
            throws ConfigException {
        return load(new ConfigSources(file, null, environment, flags));
    }

    /**
     * Loads and validates the configuration.
     *
     * @throws ConfigException if any source is invalid
     */
    public static ResolvedSettings load(ConfigSources sources) throws ConfigException {
        return new ConfigLoader().merge(sources, "");
    }

    /**
     * Like {@link #load}, but the configuration may be incomplete: a missing required setting gets the text "unset".
     */
    public static ResolvedSettings loadPartly(ConfigSources sources) throws ConfigException {
        return new ConfigLoader().merge(sources, "unset");
    }

    /** Merges all sources. A missing required setting gets the placeholder, or is an error if that is empty. */
    private ResolvedSettings merge(ConfigSources sources, String missingValuePlaceholder) throws ConfigException {
        Map<String, RawSetting> settings = new LinkedHashMap<>();
        Path file = sources.file();
        Path environmentFile = sources.environmentFile();
        if (file != null) {
            settings.putAll(joinLists(YamlSource.flatten(String.valueOf(file.getFileName()), read(file), problems)));
            if (settings.isEmpty() && !problems.isEmpty()) {
                // The file could not be parsed, so every required setting would wrongly be reported as missing.
                throw new ConfigException(problems);
            }
        }
        if (environmentFile != null) {
            String name = String.valueOf(environmentFile.getFileName());
            Map<String, RawSetting> variables =
                    EnvironmentFile.parse(name, read(environmentFile), sources.environment(), problems, warnings);
            settings.putAll(Environment.read(variables, problems, warnings));
        }
        settings.putAll(Environment.readProcessEnvironment(sources.environment(), problems, warnings));
        settings.putAll(parseFlags(sources.flags()));
        settings.replaceAll(this::validate);
        addDefaults(settings, missingValuePlaceholder);
        if (!problems.isEmpty()) {
            throw new ConfigException(problems);
        }
        Path directory = file == null ? null : file.toAbsolutePath().normalize().getParent();
        return new ResolvedSettings(directory == null ? Path.of("/") : directory, settings, warnings);
    }

    /** Joins each YAML list of scalars into one comma-separated value, the form that flags and variables use. */
    private static Map<String, RawSetting> joinLists(Map<String, RawSetting> values) {
        Map<String, RawSetting> joinedValues = new LinkedHashMap<>();
        values.forEach((key, raw) -> {
            String listKey = key.endsWith("]") ? key.substring(0, key.lastIndexOf('[')) : key;
            joinedValues.merge(
                    listKey,
                    raw,
                    (earlierValue, next) ->
                            new RawSetting(earlierValue.text() + ", " + next.text(), earlierValue.origin()));
        });
        return joinedValues;
    }

    private static String read(Path file) throws ConfigException {
        try {
            return TextFiles.read(file);
        } catch (NoSuchFileException e) {
            throw new ConfigException(List.of(file + ": no such file; check the path"));
        } catch (IOException e) {
            throw new ConfigException(List.of(
                    file + ": cannot be read: " + FileErrors.describe(e) + "; check that the node's user may read it"));
        }
    }

    private Map<String, RawSetting> parseFlags(List<String> flags) {
        Map<String, RawSetting> values = new LinkedHashMap<>();
        for (String flag : flags) {
            int equals = flag.indexOf('=');
            if (equals < 1) {
                problems.add("--set " + flag + ": expected key=value");
            } else {
                values.put(flag.substring(0, equals), new RawSetting(flag.substring(equals + 1), "--set"));
            }
        }
        return values;
    }

    /** Validates the value against its setting, and returns it normalized. */
    private RawSetting validate(String key, RawSetting raw) {
        Setting<?> setting = Settings.find(key);
        if (setting == null) {
            problems.add(ConfigException.unknownSetting(raw.origin() + ": " + key, suggestion(key)));
            return raw;
        }
        String text = setting.normalize(raw.text());
        String problem = setting.problemWith(text);
        if (problem != null) {
            problems.add(raw.origin() + ": " + key + ": '" + raw.text() + "' " + problem);
        }
        return new RawSetting(text, raw.origin());
    }

    private static String suggestion(String key) {
        List<String> keys = Settings.ALL.stream().map(Setting::key).toList();
        return Suggestions.closest(withoutIndexes(key), keys)
                .map(s -> "; did you mean " + s + "?")
                .orElse("");
    }

    /** Adds the default of each missing setting, also within each list element such as {@code members[2]}. */
    private void addDefaults(Map<String, RawSetting> values, String missingValuePlaceholder) {
        TreeSet<String> elements = new TreeSet<>();
        values.keySet().forEach(key -> {
            int end = key.indexOf("].");
            if (end > 0) {
                elements.add(key.substring(0, end + 1));
            }
        });
        for (Setting<?> setting : Settings.ALL) {
            if (!setting.key().contains("[]")) {
                addDefault(values, setting, setting.key(), missingValuePlaceholder);
                continue;
            }
            String listKey = setting.key().substring(0, setting.key().indexOf("[]"));
            elements.stream()
                    .filter(element -> withoutIndexes(element).equals(listKey + "[]"))
                    .forEach(element -> addDefault(
                            values, setting, setting.key().replace(listKey + "[]", element), missingValuePlaceholder));
        }
    }

    private void addDefault(
            Map<String, RawSetting> values, Setting<?> setting, String key, String missingValuePlaceholder) {
        if (values.containsKey(key)) {
            return;
        }
        if (setting.defaultValue() == null
                && !missingValuePlaceholder.isEmpty()
                && !key.startsWith("transport-policy.")) {
            values.put(key, new RawSetting(missingValuePlaceholder, "not given"));
        } else if (setting.defaultValue() == null) {
            problems.add(key + ": must be given. " + setting.description());
        } else {
            values.put(key, new RawSetting(setting.defaultValue(), RawSetting.DEFAULT));
        }
    }

    /** Removes list indexes from a key: {@code members[2].host} becomes {@code members[].host}. */
    static String withoutIndexes(String key) {
        return key.replaceAll("\\[\\d+]", "[]");
    }
}
