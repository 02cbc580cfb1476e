package io.omnirelay.cli.startup;

import java.util.ResourceBundle;
import org.jspecify.annotations.Nullable;

/**
 * Turns the JDK's own logs off. It comes first on the command line's class path, {@link CommandLineJar}: else the JDK
 * searches every jar for such a class whenever a library asks for a logger.
 */
public final class NoSystemLogs extends System.LoggerFinder {

    @Override
    public System.Logger getLogger(String name, Module module) {
        return new System.Logger() {
            @Override
            public String getName() {
                return name;
            }

            @Override
            public boolean isLoggable(Level level) {
                return false;
            }

            @Override
            public void log(
                    Level level,
                    @Nullable ResourceBundle bundle,
                    @Nullable String message,
                    @Nullable Throwable thrown) {}

            @Override
            public void log(
                    Level level,
                    @Nullable ResourceBundle bundle,
                    @Nullable String format,
                    @Nullable Object... values) {}
        };
    }
}
