package io.omnirelay.cli.file;

import io.meshkit.v1.ConfigFormat;
import io.omnirelay.transport.internal.TextFiles;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A parsed Consul key under which Spring Cloud Consul stores a whole configuration file: {@code config/NAME/data}, or
 * {@code config/NAME,PROFILE/data} with a comma, two colons or a slash before the profile. An import uses it to name the
 * config document as MeshKit's Spring Boot starter expects.
 *
 * @param profile the Spring profile, or empty if the file applies to all profiles
 * @param isGuess true if a folder could also have been taken for an application, or the other way round
 */
record SpringConsulKey(String application, String profile, boolean isGuess) {
    /** Matches {@code [FOLDER/]APPLICATION[,PROFILE]/data}, with one group for each of the three. */
    private static final Pattern KEY = Pattern.compile("(.*/)?([^/,]+?)(?:(?:,|::)([^/,]+))?/data");
    /** Matches {@code [FOLDER/]APPLICATION/PROFILE/data}, with the same groups. */
    private static final Pattern KEY_WITH_SLASH = Pattern.compile("(.*/)?([^/,]+)/([^/,]+)/data");
    /** Matches the start of a {@code name=value} line. */
    private static final Pattern PROPERTY = Pattern.compile("[^\\s:=]+\\s*=");
    /** Matches the start of YAML: a document marker, an opening brace or {@code name:}. */
    private static final Pattern YAML_KEY = Pattern.compile("---|\\{|[^:]+:(\\s|$)");

    /**
     * Parses a key, or returns null if it has another form.
     *
     * @param prefix the key prefix that is being imported
     * @param inAnyFolder false to require that the application's folder is in one named {@code config}
     * @param exists tells whether the export has another key
     */
    static @Nullable SpringConsulKey parse(String key, String prefix, boolean inAnyFolder, Predicate<String> exists) {
        Matcher parts = KEY.matcher(key);
        if (!parts.matches()) {
            return null;
        }
        if (isDefaultFolder(folder(parts), prefix)) {
            return of(parts, false);
        }
        Matcher withSlash = KEY_WITH_SLASH.matcher(key);
        if (parts.group(3) != null || !withSlash.matches()) {
            return inAnyFolder ? of(parts, false) : null;
        }
        String folder = folder(withSlash);
        if (isDefaultFolder(folder, prefix)) {
            return of(withSlash, false);
        }
        if (!inAnyFolder) {
            return null;
        }
        if (exists.test(folder(parts) + "data")) {
            return of(withSlash, false);
        }
        // Otherwise only the prefix tells which folder holds the applications.
        String imported = prefix.isEmpty() || prefix.endsWith("/") ? prefix : prefix + "/";
        if (folder.isEmpty() || folder(parts).length() <= imported.length()) {
            return of(parts, false);
        }
        return of(folder.equals(imported) ? withSlash : parts, true);
    }

    private static SpringConsulKey of(Matcher parts, boolean isGuess) {
        return new SpringConsulKey(parts.group(2), Objects.requireNonNullElse(parts.group(3), ""), isGuess);
    }

    private static String folder(Matcher parts) {
        return Objects.requireNonNullElse(parts.group(1), "");
    }

    /** The path before "config/" must not extend beyond the imported prefix. */
    private static boolean isDefaultFolder(String folder, String prefix) {
        return ("/" + folder).endsWith("/config/") && folder.length() - "config/".length() <= prefix.length() + 1;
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
