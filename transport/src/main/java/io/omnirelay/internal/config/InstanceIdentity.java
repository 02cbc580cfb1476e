package io.omnirelay.internal.config;

import io.meshkit.api.ConfigReleases;
import io.meshkit.api.ConfigReportLimits;
import io.meshkit.api.RegistryException;
import io.meshkit.api.XxHash64;
import io.meshkit.v1.ConfigDocument;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name and labels by which a release selects an instance. The name stays the same after a restart, so that the
 * instance keeps its candidate.
 */
public record InstanceIdentity(String name, Map<String, String> labels) {
    private static final String NAME_VARIABLE = "MESHKIT_INSTANCE";
    private static final String LABELS_VARIABLE = "MESHKIT_INSTANCE_LABELS";
    private static final Pattern LABEL = Pattern.compile("\\s*([^\\s=!()]+)\\s*=\\s*(.*?)\\s*");
    private static final int HASH_CHARS = 8;

    /** Shortens a long name, which stays unique. */
    public InstanceIdentity {
        int charsMax = ConfigReportLimits.INSTANCE_CHARS_MAX;
        if (name.codePointCount(0, name.length()) > charsMax) {
            name = name.substring(0, name.offsetByCodePoints(0, charsMax - HASH_CHARS - 1)) + "…" + hash(name);
        }
        labels = Map.copyOf(labels);
    }

    /**
     * Returns the identity of this process.
     *
     * @param name if blank, it comes from the environment, or else from {@code defaultName}
     * @param labels these override those of the environment
     */
    public static InstanceIdentity of(String name, Map<String, String> labels, Supplier<String> defaultName) {
        String configuredName = name.isBlank() ? Objects.requireNonNullElse(System.getenv(NAME_VARIABLE), "") : name;
        Map<String, String> allLabels = parseLabels(Objects.requireNonNullElse(System.getenv(LABELS_VARIABLE), ""));
        allLabels.putAll(labels);
        return new InstanceIdentity(configuredName.isBlank() ? defaultName.get() : configuredName, allLabels);
    }

    /** Returns a name that tells the processes of one host apart by their directories and command lines. */
    public static String processName() {
        return HostName.get() + "-"
                + hash(System.getProperty("user.dir") + " "
                        + ProcessHandle.current().info().commandLine().orElse(""));
    }

    static Map<String, String> parseLabels(String text) {
        Map<String, String> labels = new HashMap<>();
        for (String pair : text.isBlank() ? new String[0] : text.split(",", -1)) {
            Matcher label = LABEL.matcher(pair);
            if (!label.matches()) {
                throw RegistryException.invalid(
                        LABELS_VARIABLE + " has the invalid label \"" + pair + "\"",
                        "Use KEY=VALUE pairs that are separated by commas, such as zone=a,tier=canary.");
            }
            labels.put(label.group(1), label.group(2));
        }
        return labels;
    }

    /** Returns the candidate if the document's running release is meant for this instance, or else the current version. */
    public ConfigDocument select(ConfigDocument record) {
        return ConfigReleases.selects(record.getRelease(), name, labels)
                ? ConfigReleases.candidate(record)
                : ConfigReleases.current(record);
    }

    private static String hash(String text) {
        return HexFormat.of().toHexDigits((int) XxHash64.hash(text.getBytes(StandardCharsets.UTF_8)));
    }
}
