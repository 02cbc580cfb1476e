package io.meshkit.spring;

import java.util.List;
import org.springframework.boot.context.config.ConfigDataResource;

/** What one location of {@code spring.config.import} stands for: a document, and one more for each active profile. */
final class ConfigImport extends ConfigDataResource {
    final List<String> documents;
    final boolean optional;
    final MeshKitProperties client;
    final ConfigImportProperties settings;

    /** @param documents the named one first; later ones take precedence */
    ConfigImport(List<String> documents, boolean optional, MeshKitProperties client, ConfigImportProperties settings) {
        super(optional);
        this.documents = documents;
        this.optional = optional;
        this.client = client;
        this.settings = settings;
    }

    boolean isRequired(String document) {
        return !optional && !isForProfile(document);
    }

    boolean isForProfile(String document) {
        return !document.equals(documents.get(0));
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
        return ConfigImportResolver.PREFIX + documents.get(0);
    }
}
