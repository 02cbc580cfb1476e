package io.omnirelay.cli.platform;

import io.meshkit.api.RegistryException;

/** Identifies the operating system, and refuses on Windows what needs Unix processes, signals or a shell. */
public final class Platform {
    private Platform() {}

    public static boolean isWindows() {
        return System.getProperty("os.name").startsWith("Windows");
    }

    public static boolean isMac() {
        return System.getProperty("os.name").startsWith("Mac");
    }

    /**
     * Checks that this is a Unix system.
     *
     * @param feature the command or option that needs one
     * @throws RegistryException INVALID_REQUEST on Windows
     */
    public static void requireUnix(String feature) {
        if (isWindows()) {
            throw RegistryException.invalid(
                    feature + " needs Linux or macOS",
                    "On Windows, run it in WSL, the Windows Subsystem for Linux. To install WSL, run: wsl --install");
        }
    }
}
