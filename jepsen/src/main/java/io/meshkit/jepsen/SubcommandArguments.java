package io.meshkit.jepsen;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The parsed arguments of a simple {@code omnirelay jepsen} subcommand: options, written as {@code --name value} or
 * {@code --name=value}, and positional arguments.
 */
record SubcommandArguments(Map<String, String> options, List<String> positional) {
    /** Returns null if an option is unknown or has no value. */
    static @Nullable SubcommandArguments parse(String[] args, String... allowedOptions) {
        Map<String, String> options = new TreeMap<>();
        List<String> positional = new ArrayList<>();
        for (int i = 0; i < args.length; i++) {
            if (!args[i].startsWith("--")) {
                positional.add(args[i]);
                continue;
            }
            String name = args[i].substring(2);
            String value;
            int equalsIndex = name.indexOf('=');
            if (equalsIndex >= 0) {
                value = name.substring(equalsIndex + 1);
                name = name.substring(0, equalsIndex);
            } else if (i + 1 < args.length) {
                value = args[++i];
            } else {
                return null;
            }
            if (!List.of(allowedOptions).contains(name)) {
                return null;
            }
            options.put(name, value);
        }
        return new SubcommandArguments(options, List.copyOf(positional));
    }

    String get(String option, String defaultValue) {
        return options.getOrDefault(option, defaultValue);
    }
}
