package io.omnirelay.cli.released;

import io.meshkit.domain.kernel.FeatureLevel;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The constants of {@link FeatureLevel} in one version.
 *
 * @param newest     the highest level that the version supports
 * @param behaviours by the name of its constant, the level from which each behaviour applies
 */
record FeatureLevels(int newest, Map<String, Integer> behaviours) {
    private static final String FILE = "feature-levels.txt";
    private static final String NEWEST = "NEWEST";
    private static final String EQUALS = " = ";

    /** Returns the levels of the classes on the class path. */
    static FeatureLevels now() {
        Map<String, Integer> constants = new TreeMap<>();
        for (Field field : FeatureLevel.class.getFields()) {
            // These say which levels a version serves, which may change. They name no behaviour.
            if (field.getName().startsWith("OLDEST_SERVED")) {
                continue;
            }
            try {
                constants.put(field.getName(), field.getInt(null));
            } catch (IllegalAccessException e) {
                throw new IllegalStateException(e);
            }
        }
        return of(constants);
    }

    static FeatureLevels read(Path directory) throws IOException {
        Map<String, Integer> constants = new TreeMap<>();
        for (String line : Files.readAllLines(directory.resolve(FILE))) {
            String[] parts = line.split(EQUALS, 2);
            constants.put(parts[0], Integer.parseInt(parts[1]));
        }
        return of(constants);
    }

    private static FeatureLevels of(Map<String, Integer> constants) {
        int newest = Objects.requireNonNull(constants.remove(NEWEST), NEWEST);
        return new FeatureLevels(newest, constants);
    }

    void write(Path directory) throws IOException {
        Map<String, Integer> constants = new TreeMap<>(behaviours);
        constants.put(NEWEST, newest);
        Files.write(
                directory.resolve(FILE),
                constants.entrySet().stream()
                        .map(constant -> constant.getKey() + EQUALS + constant.getValue())
                        .toList());
    }
}
