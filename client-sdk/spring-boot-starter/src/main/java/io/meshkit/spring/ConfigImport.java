package io.meshkit.spring;

import io.meshkit.v1.ConfigDocument;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigDataResource;

/**
 * The Spring Boot config resource for one {@code meshkit:} location in {@code spring.config.import}. It stands for the
 * named config document in the registry, plus one profile-specific document for each profile.
 */
final class ConfigImport extends ConfigDataResource {
    final List<String> documents;
    final boolean optional;
    final MeshKitProperties clientProperties;
    final ConfigImportProperties settings;
    /** Supplies the document versions during a refresh. Null at startup. */
    final @Nullable RefreshVersions refreshVersions;

    /** Returns the version of a document that the application should use. */
    final UnaryOperator<ConfigDocument> selector;

    private final boolean defaultProfiles;

    /**
     * Creates the resource.
     *
     * @param documents the named document, followed by the profile-specific ones, which take precedence
     * @param defaultProfiles true if the profile-specific documents belong to the default profiles, because no profile
     *     is active
     */
    ConfigImport(
            List<String> documents,
            boolean optional,
            boolean defaultProfiles,
            MeshKitProperties clientProperties,
            ConfigImportProperties settings,
            @Nullable RefreshVersions refreshVersions,
            UnaryOperator<ConfigDocument> selector) {
        super(optional);
        this.documents = documents;
        this.optional = optional;
        this.defaultProfiles = defaultProfiles;
        this.clientProperties = clientProperties;
        this.settings = settings;
        this.refreshVersions = refreshVersions;
        this.selector = selector;
    }

    boolean isRequired(String document) {
        return !optional && !isForProfile(document);
    }

    boolean isForProfile(String document) {
        return !document.equals(documents.getFirst());
    }

    /**
     * Returns true if the document belongs to a default profile. It is not an error if the credential may not read such
     * a document, or if the offline cache lacks it.
     */
    boolean isForDefaultProfile(String document) {
        return defaultProfiles && isForProfile(document);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ConfigImport that && documents.equals(that.documents);
    }

    @Override
    public int hashCode() {
        return documents.hashCode();
    }

    @Override
    public String toString() {
        return ConfigImportResolver.PREFIX + documents.getFirst();
    }
}
