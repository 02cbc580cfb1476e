package io.meshkit.spring;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.ConfigValues;
import io.meshkit.spring.internal.config.Rejection;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigFormat;
import io.meshkit.v1.ConfigText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.PropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;

/**
 * One version of a registry config document that the application imports with {@code spring.config.import}. It converts
 * the document into Spring property sources, called {@link #sections}, and can also represent a document that does not
 * exist.
 */
final class ImportedDocument {
    private static final Pattern POSITION = Pattern.compile("line \\d+, column \\d+");

    /** Limits the number of sections, because Spring Boot takes quadratic time to add property sources. */
    private static final int SECTIONS_MAX = 1_000;

    private enum Origin {
        REGISTRY,
        CACHE,
        /** The registry was unreachable, so nobody knows whether the document exists. */
        NONE
    }

    private enum Need {
        REQUIRED,
        OPTIONAL,
        /** Optional, and left out if the credential cannot read it. */
        IF_READABLE;

        static Need of(boolean required) {
            return required ? REQUIRED : OPTIONAL;
        }
    }

    private final ConfigDocument document;
    private final Need need;
    private final Origin origin;
    private final @Nullable MeshKitProperties candidateSource;

    private ImportedDocument(
            ConfigDocument document, Need need, Origin origin, @Nullable MeshKitProperties candidateSource) {
        this.document = document;
        this.need = need;
        this.origin = origin;
        this.candidateSource = candidateSource;
    }

    static ImportedDocument fromRegistry(ConfigDocument document, boolean required) {
        return new ImportedDocument(document, Need.of(required), Origin.REGISTRY, null);
    }

    /** Returns the candidate of a release with which the application starts, from the registry with these settings. */
    static ImportedDocument candidate(ConfigDocument document, boolean required, MeshKitProperties source) {
        return new ImportedDocument(document, Need.of(required), Origin.REGISTRY, source);
    }

    /** Returns a cached or absent document, for use while the registry is unreachable. */
    static ImportedDocument offline(ConfigDocument document, boolean required) {
        return new ImportedDocument(document, Need.of(required), Origin.CACHE, null);
    }

    /** Stands for an optional document that neither the registry nor the cache could supply. */
    static ImportedDocument unread(String name) {
        return new ImportedDocument(absent(name), Need.OPTIONAL, Origin.NONE, null);
    }

    static ConfigDocument absent(String name) {
        return ConfigDocument.newBuilder().setName(name).build();
    }

    static List<ImportedDocument> findAllIn(ConfigurableEnvironment environment) {
        return environment.getPropertySources().stream()
                .map(PropertySource::getSource)
                .filter(Marker.class::isInstance)
                .map(marker -> ((Marker) marker).imported)
                .toList();
    }

    /** Returns the name of its {@link #marker} property source. */
    String getName() {
        return ConfigImportResolver.PREFIX + document.getName();
    }

    /**
     * Returns an empty property source that records which version is in use. It also holds the document's place in the
     * order of the environment's property sources, even if the document does not exist. The sections come directly
     * before it.
     */
    PropertySource<?> marker() {
        return new MapPropertySource(getName(), new Marker(this));
    }

    /**
     * An empty map that refers to the imported document. Unlike a property source subclass, the map can still be found
     * after a library such as Jasypt has wrapped the property source.
     */
    private static final class Marker extends AbstractMap<String, Object> {
        private final ImportedDocument imported;

        Marker(ImportedDocument imported) {
            this.imported = imported;
        }

        @Override
        public Set<Map.Entry<String, Object>> entrySet() {
            return Set.of();
        }
    }

    ConfigDocument document() {
        return document;
    }

    boolean exists() {
        return document.hasText() || document.hasDocument();
    }

    boolean isRequired() {
        return need == Need.REQUIRED;
    }

    /** Returns the default profile's document of a start at which nobody could tell whether the credential may read it. */
    ImportedDocument ifReadable() {
        return new ImportedDocument(document, Need.IF_READABLE, origin, candidateSource);
    }

    boolean mayBeUnreadable() {
        return need == Need.IF_READABLE;
    }

    /** Returns the settings of the registry if this was imported as a {@link #candidate}. */
    Optional<MeshKitProperties> candidateSource() {
        return Optional.ofNullable(candidateSource);
    }

    boolean isFromRegistry() {
        return origin == Origin.REGISTRY;
    }

    boolean isUnread() {
        return origin == Origin.NONE;
    }

    @Override
    public String toString() {
        return document.getName()
                + (exists()
                        ? " (version " + document.getMeta().getVersion() + ", revision "
                                + document.getMeta().getModRevision() + ")"
                        : " (deleted)");
    }

    boolean isSection(PropertySource<?> source) {
        return source.getName().startsWith(getName() + "#");
    }

    /**
     * Returns one property source for each part of a multi-document text, parsed as Spring Boot would parse a file.
     * Later ones take precedence.
     *
     * @throws Rejection if the document is plain text or cannot be parsed
     */
    List<PropertySource<?>> sections() {
        List<PropertySource<?>> sections = new ArrayList<>();
        try {
            for (PropertySource<?> parsed : exists() ? parse() : List.<PropertySource<?>>of()) {
                sections.add(new OriginTrackedMapPropertySource(
                        getName() + "#" + sections.size(), ((MapPropertySource) parsed).getSource(), true));
            }
            if (sections.size() > SECTIONS_MAX) {
                throw new IllegalArgumentException("it has more than " + SECTIONS_MAX
                        + " documents separated by ---. Split it into several config documents.");
            }
            // Rejects ${...} placeholders that are nested too deeply or expand too far.
            PlaceholderLimits.check(sections);
        } catch (RuntimeException e) {
            throw new Rejection("Config document " + document.getName() + " cannot be read: "
                    + (e instanceof RegistryException registryError
                            ? registryError.detail().getMessage()
                            : e.getMessage()));
        }
        return sections;
    }

    private List<PropertySource<?>> parse() {
        ConfigFormat format = document.getText().getFormat();
        String text = document.getText().getContent().replaceFirst("^\uFEFF", "");
        if (format == ConfigFormat.CONFIG_FORMAT_PROPERTIES) {
            requireWithinLimits(format, text);
            return load(new PropertiesPropertySourceLoader(), escapeNonAscii(text));
        }
        // For a JSON document, get("") returns the whole content as JSON, which the YAML loader can parse.
        String yaml = format == ConfigFormat.CONFIG_FORMAT_YAML
                ? text
                : ConfigValues.of(document).get("").orElse("");
        requireWithinLimits(ConfigFormat.CONFIG_FORMAT_YAML, yaml);
        return load(new YamlPropertySourceLoader(), yaml);
    }

    /**
     * Checks the registry's limits on nesting and expansion. Spring Boot's loaders have no such limits, and a document
     * that an older release stored may exceed them.
     */
    private void requireWithinLimits(ConfigFormat format, String text) {
        try {
            ConfigValues.checkSyntax(
                    document.getName(),
                    ConfigText.newBuilder().setFormat(format).setContent(text).build());
        } catch (RegistryException e) {
            // Ignore syntax errors here: Spring Boot's loader reports them, as it does for a file.
            if (e.code() == ErrorCode.LIMIT_EXCEEDED) {
                throw e;
            }
        }
    }

    private List<PropertySource<?>> load(PropertySourceLoader loader, String text) {
        try {
            return loader.load(getName(), new ByteArrayResource(text.getBytes(StandardCharsets.UTF_8)) {
                @Override
                public String getDescription() {
                    return "config document " + document.getName();
                }
            });
        } catch (IOException | RuntimeException e) {
            // Omit the parser's message, which quotes the text and so may contain secrets.
            throw new Rejection("its syntax is invalid"
                    + POSITION.matcher(String.valueOf(e.getMessage()))
                            .results()
                            .reduce((first, last) -> last)
                            .map(position -> " at " + position.group())
                            .orElse("")
                    + " (" + e.getClass().getSimpleName() + ")");
        }
    }

    /** Escapes non-ASCII characters, because Spring Boot reads properties as ISO 8859-1. */
    private static String escapeNonAscii(String text) {
        StringBuilder ascii = new StringBuilder();
        for (char c : text.toCharArray()) {
            if (c < 0x80) {
                ascii.append(c);
            } else {
                ascii.append("\\u").append(HexFormat.of().toHexDigits(c));
            }
        }
        return ascii.toString();
    }
}
