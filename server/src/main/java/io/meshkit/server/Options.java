package io.meshkit.server;

import io.meshkit.server.runtime.config.ConfigException;
import io.meshkit.server.runtime.config.ConfigSources;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The command-line flags of the registry server process.
 *
 * @param overrides the {@code --set key=value} overrides, in the order given
 */
record Options(
        @Nullable Path config,
        @Nullable Path environmentFile,
        List<String> overrides,
        boolean check,
        boolean printConfig,
        boolean validatePolicy,
        boolean json) {
    static final String USAGE = """
        usage: registry-server --config FILE [--env-file FILE] [--set KEY=VALUE]... [--check | --print-config]
               registry-server --validate-policy [--config FILE] [--set KEY=VALUE]... [--format text|json]
          --config FILE      the YAML file; relative paths in it start at its directory
          --env-file FILE    lines of KEY=VALUE, as in the environment (OMNIRELAY_*), which overrides them
          --set KEY=VALUE    overrides the files and the environment, for example --set log.level=debug
          --check            reports the problems that startup would find, and exits with 0 or 2
          --print-config     prints every setting with its origin, and exits
          --validate-policy  checks the configuration, or without --config the defaults, against the
                             transport policy, prints the findings, and exits with 0 or 1
          --format FORMAT    of those findings: text (default) or json
        Both files are watched: omnirelay server reloads shows which changes a running node has applied,
        omnirelay server reload reloads them immediately.
        exit codes: 0 stopped on request, 1 could not start, 2 bad configuration, 69 removed from the
                    quorum, 70 halted on a failure
        """;

    Options {
        overrides = List.copyOf(overrides);
    }

    /**
     * Parses the command line.
     *
     * @throws ConfigException for an unknown or incomplete flag
     */
    static Options parse(String... arguments) throws ConfigException {
        Path config = null;
        Path environmentFile = null;
        boolean check = false;
        List<String> overrides = new ArrayList<>();
        boolean printConfig = false;
        boolean validatePolicy = false;
        boolean json = false;
        for (int i = 0; i < arguments.length; i++) {
            String flag = arguments[i];
            switch (flag) {
                case "--check" -> check = true;
                case "--print-config" -> printConfig = true;
                case "--validate-policy" -> validatePolicy = true;
                case "--config", "--env-file", "--set", "--format" -> {
                    if (++i == arguments.length) {
                        throw new ConfigException(List.of(flag + " needs a value"));
                    }
                    if (flag.equals("--set")) {
                        overrides.add(arguments[i]);
                    } else if (flag.equals("--format")) {
                        json = isJsonFormat(arguments[i]);
                    } else if (flag.equals("--env-file")) {
                        environmentFile = Path.of(arguments[i]);
                    } else {
                        config = Path.of(arguments[i]);
                    }
                }
                default -> throw new ConfigException(List.of("unknown flag " + flag));
            }
        }
        if (config == null && !validatePolicy) {
            throw new ConfigException(List.of("--config FILE is required"));
        }
        return new Options(config, environmentFile, overrides, check, printConfig, validatePolicy, json);
    }

    private static boolean isJsonFormat(String format) throws ConfigException {
        return switch (format) {
            case "text" -> false;
            case "json" -> true;
            default -> throw new ConfigException(List.of("--format must be text or json, but is '" + format + "'"));
        };
    }

    ConfigSources sources(Map<String, String> environment) {
        return new ConfigSources(config, environmentFile, environment, overrides);
    }
}
