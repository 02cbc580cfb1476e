package io.omnirelay.cli.file;

import io.meshkit.v1.ConfigFormat;
import io.omnirelay.transport.internal.TextFiles;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A parsed Consul key under which Spring Cloud Consul stores a whole configuration file: {@code config/NAME/data} or
 * {@code config/NAME,PROFILE/data}. An import uses it to name the config document as MeshKit's Spring Boot starter
 * expects.
 *
 * @param profile the Spring profile, or empty if the file applies to all profiles
 */
record SpringConsulKey(String application, String profile) {
    /** Matches {@code [FOLDER/]APPLICATION[,PROFILE]/data}, with one group for each of the three. */
    private static final Pattern KEY = Pattern.compile("(.*/)?([^/,]+)(?:,([^/,]+))?/data");
    /** Matches the start of a {@code name=value} line. */
    private static final Pattern PROPERTY = Pattern.compile("[^\\s:=]+\\s*=");
    /** Matches the start of YAML: a document marker, an opening brace or {@code name:}. */
    private static final Pattern YAML_KEY = Pattern.compile("---|\\{|[^:]+:(\\s|$)");

    /**
     * Parses a key, or returns null if it has another form.
     *
     * @param prefix the key prefix that is being imported
     * @param inAnyFolder false to require that the application's folder is in one named {@code config}
     */
    static @Nullable SpringConsulKey parse(String key, String prefix, boolean inAnyFolder) {
        Matcher parts = KEY.matcher(key);
        if (!parts.matches()) {
            return null;
        }
        String folder = "/" + (parts.group(1) == null ? "" : parts.group(1));
        // The path before "config/" must not extend beyond the imported prefix. The 1 is for the added slash.
        boolean isDefaultFolder =
                folder.endsWith("/config/") && folder.length() - "/config/".length() <= prefix.length() + 1;
        return isDefaultFolder || inAnyFolder
                ? new SpringConsulKey(parts.group(2), parts.group(3) == null ? "" : parts.group(3))
                : null;
    }

    /** Returns the name of the config document that the Spring Boot starter reads for this application and profile. */
    String documentName() {
        return RecordNames.sanitize(profile.isEmpty() ? application : application + "-" + profile);
    }

    /** Guesses the format from the first line that is not a comment, because Consul does not store it. */
    static ConfigFormat formatOf(String value) {
        String firstLine = TextFiles.withoutByteOrderMark(value)
                .lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("#") && !line.startsWith("!"))
                .findFirst()
                .orElse("---");
        if (!firstLine.startsWith("{") && PROPERTY.matcher(firstLine).lookingAt()) {
            return ConfigFormat.CONFIG_FORMAT_PROPERTIES;
        }
        return YAML_KEY.matcher(firstLine).lookingAt()
                ? ConfigFormat.CONFIG_FORMAT_YAML
                : ConfigFormat.CONFIG_FORMAT_TEXT;
    }
}
