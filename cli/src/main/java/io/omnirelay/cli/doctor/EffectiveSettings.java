package io.omnirelay.cli.doctor;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Parses a node's effective settings from the output of {@code server run --print-config}, and reports dangerous values
 * for {@code omnirelay doctor}.
 */
public final class EffectiveSettings {
    private static final long FREE_BYTES_MIN = 64L << 20;
    private static final long ELECTION_TIMEOUT_MS_MIN = 500;
    private static final String ORIGIN_SEPARATOR = " # ";

    private EffectiveSettings() {}

    /** Parses lines of the form {@code key: value # origin}, and omits empty values. */
    public static Map<String, String> parse(String output) {
        Map<String, String> settings = new TreeMap<>();
        for (String line : output.split("\n")) {
            int colon = line.indexOf(": ");
            int origin = line.lastIndexOf(ORIGIN_SEPARATOR);
            if (colon > 0 && origin > colon) {
                String value = line.substring(colon + 1, origin).strip();
                if (!value.isEmpty()) {
                    settings.put(line.substring(0, colon), value);
                }
            }
        }
        return settings;
    }

    public static long numberOrDefault(Map<String, String> settings, String key, long defaultValue) {
        try {
            return Long.parseLong(settings.getOrDefault(key, "").replace("_", ""));
        } catch (NumberFormatException e) {
            return defaultValue;
        }
    }

    /**
     * Returns a warning for each dangerous value.
     *
     */
    public static List<Finding> check(String node, Map<String, String> settings) {
        List<Finding> findings = new ArrayList<>();
        if (numberOrDefault(settings, "storage.free-bytes-min", FREE_BYTES_MIN) < FREE_BYTES_MIN) {
            findings.add(warning(
                    node,
                    settings,
                    "storage.free-bytes-min",
                    "the disk may fill up until the node stops",
                    "Remove the setting to use the default of 512 MiB."));
        }
        if (settings.getOrDefault("listen.cors-origins", "").equals("*")) {
            findings.add(warning(
                    node,
                    settings,
                    "listen.cors-origins",
                    "any web page can use a token that its visitor's browser holds",
                    "List only the origins that need access."));
        }
        if (numberOrDefault(settings, "tls.reload-interval-ms", 1) == 0) {
            findings.add(warning(
                    node,
                    settings,
                    "tls.reload-interval-ms",
                    "renewed certificates are not used until a reload is requested",
                    "Remove the setting to use the default of 10 s."));
        }
        if (numberOrDefault(settings, "raft.election-timeout-min-ms", ELECTION_TIMEOUT_MS_MIN)
                < ELECTION_TIMEOUT_MS_MIN) {
            findings.add(warning(
                    node,
                    settings,
                    "raft.election-timeout-min-ms",
                    "high load or a short pause can cause needless leader elections",
                    "Remove the setting to use the default of 1 s."));
        }
        // The node holds the key of the CA that issues workload certificates. Unless issued-only is set, it accepts any
        // certificate signed by that key, even one that the registry never issued.
        if (settings.containsKey("bootstrap.issuer.key")
                && settings.getOrDefault("bootstrap.issuer.issued-only", "").equals("false")) {
            findings.add(warning(
                    node,
                    settings,
                    "bootstrap.issuer.issued-only",
                    "anyone who steals the workload CA's key can become an administrator",
                    "Set it to true on every node."));
        }
        return findings.isEmpty() ? List.of(DoctorCheck.SETTINGS.ok(node, "no dangerous settings")) : findings;
    }

    private static Finding warning(String node, Map<String, String> settings, String key, String risk, String help) {
        return DoctorCheck.SETTINGS.warning(node, key + " is " + settings.get(key) + ": " + risk, help);
    }
}
