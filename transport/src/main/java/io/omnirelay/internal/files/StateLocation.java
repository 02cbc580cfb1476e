package io.omnirelay.internal.files;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Finds the directory in which the command line and its tools keep their state. */
public final class StateLocation {
    private static final String NAME = ".omnirelay";

    private StateLocation() {}

    /** Returns {@code $OMNIRELAY_STATE_DIR}, or else {@code ~/.omnirelay}. The directory need not exist. */
    public static Path find(Map<String, String> environment) {
        String configured = environment.getOrDefault("OMNIRELAY_STATE_DIR", "");
        return configured.isEmpty()
                ? inHome(Path.of(environment.getOrDefault("HOME", "")), Path.of(System.getProperty("user.home")))
                : Path.of(configured).toAbsolutePath().normalize();
    }

    /** Prefers HOME, unless only the account's home has state, which is where releases up to 0.4.0 put it. */
    static Path inHome(Path home, Path accountHome) {
        Path state = home.resolve(NAME).normalize();
        Path accountState = accountHome.resolve(NAME);
        return home.isAbsolute() && (Files.isDirectory(state) || !Files.isDirectory(accountState))
                ? state
                : accountState;
    }
}
