package io.meshkit.spring;

import io.meshkit.api.ConfigReleases;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.MeshKitClient;
import io.meshkit.spring.internal.config.Rejection;
import io.meshkit.v1.ConfigDocument;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.commons.logging.Log;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.logging.DeferredLogFactory;
import org.springframework.core.env.PropertySource;

/**
 * Loads the config documents of a {@code meshkit:} entry in {@code spring.config.import} as Spring property sources. It
 * runs before any bean exists, so it creates a temporary client. If the registry is unreachable, it falls back to the
 * disk cache, or leaves an optional import to {@link UnreadDocuments}.
 */
final class ConfigImportLoader implements ConfigDataLoader<ConfigImport> {
    /**
     * The same options as in Spring Cloud Consul, so that its documents keep their meaning. The profiles are already
     * chosen when a document is loaded, and Spring Boot would otherwise refuse one that names any.
     */
    private static final ConfigData.Options OPTIONS =
            ConfigData.Options.of(ConfigData.Option.IGNORE_PROFILES, ConfigData.Option.IGNORE_IMPORTS);

    private final Log log;

    ConfigImportLoader(DeferredLogFactory logs) {
        this.log = logs.getLog(ConfigImportLoader.class);
    }

    @Override
    public ConfigData load(ConfigDataLoaderContext context, ConfigImport resource) {
        if (!resource.settings.enabled()) {
            return ConfigData.EMPTY;
        }
        List<PropertySource<?>> sources = new ArrayList<>();
        List<PropertySource<?>> profileSources = new ArrayList<>();
        for (ImportedDocument imported : loadDocuments(resource)) {
            // The marker is an empty property source that records the document's version and its position among the
            // sources. The sections hold the document's properties.
            List<PropertySource<?>> documentParts = new ArrayList<>(List.of(imported.marker()));
            try {
                documentParts.addAll(imported.sections());
            } catch (Rejection e) {
                throw new MeshKitSettingException(
                        String.valueOf(e.getMessage()),
                        "Store the document as valid YAML, JSON or properties, or restore an earlier version with"
                                + " omnirelay mesh config rollback NAME.",
                        e);
            }
            sources.addAll(documentParts);
            if (resource.isForProfile(imported.document().getName())) {
                profileSources.addAll(documentParts);
            }
        }
        return new ConfigData(
                sources,
                source -> profileSources.contains(source) ? OPTIONS.with(ConfigData.Option.PROFILE_SPECIFIC) : OPTIONS);
    }

    private List<ImportedDocument> loadDocuments(ConfigImport resource) {
        // Non-null only during a refresh of the running application, which chooses the versions to load.
        if (resource.refreshVersions != null) {
            Collection<ImportedDocument> chosenVersions = resource.refreshVersions.choose(() -> readLatest(resource));
            List<ImportedDocument> loadedDocuments = resource.documents.stream()
                    .flatMap(name -> chosenVersions.stream()
                            .filter(imported -> imported.document().getName().equals(name)))
                    .toList();
            if (!loadedDocuments.isEmpty()) {
                return loadedDocuments;
            }
        }
        List<ImportedDocument> documents = readLatest(resource);
        documents.forEach(imported -> log.info(describeOutcome(imported)));
        return documents;
    }

    private static String describeOutcome(ImportedDocument imported) {
        if (imported.exists()) {
            return "Imported config document " + imported
                    + (imported.isFromRegistry() ? " from the registry" : " from the cache");
        }
        return "Config document " + imported.document().getName()
                + (imported.isFromRegistry()
                        ? " is missing from the registry"
                        : " is not imported, because the registry is unreachable");
    }

    /**
     * Reads the named document and its profile-specific variants. The last argument of each {@link ImportedDocument}
     * says whether it came from the registry.
     */
    private List<ImportedDocument> readLatest(ConfigImport resource) {
        try (MeshKitClient client = ClientFactory.create(resource.clientProperties, Stream.of())) {
            return resource.documents.stream()
                    .flatMap(name -> read(client, resource, name).stream())
                    .map(record -> select(resource, record))
                    .toList();
        } catch (RegistryException unreachable) {
            return loadFromCacheOrSkip(resource, unreachable).stream()
                    .map(imported ->
                            resource.isForDefaultProfile(imported.document().getName())
                                    ? imported.ifReadable()
                                    : imported)
                    .toList();
        }
    }

    private static ImportedDocument select(ConfigImport resource, ConfigDocument record) {
        ConfigDocument version = resource.selector.apply(record);
        boolean isRequired = resource.isRequired(record.getName());
        return version.equals(ConfigReleases.current(record))
                ? ImportedDocument.fromRegistry(version, isRequired)
                : ImportedDocument.candidate(version, isRequired, resource.clientProperties);
    }

    /**
     * Reads a document, or returns empty if it is left out of the import.
     *
     * @throws RegistryException only if the registry is unreachable
     */
    private Optional<ConfigDocument> read(MeshKitClient client, ConfigImport resource, String name) {
        try {
            return Optional.of(client.config().get(name));
        } catch (RegistryException e) {
            if (e.code().retryable()) {
                throw e;
            }
            // An empty placeholder stands for an optional document that does not exist.
            if (e.code() == ErrorCode.NOT_FOUND && !resource.isRequired(name)) {
                return Optional.of(ImportedDocument.absent(name));
            }
            if (e.code() == ErrorCode.FORBIDDEN && resource.isForDefaultProfile(name)) {
                log.warn("Config document " + name + " is not imported, because the credential cannot read it."
                        + " It is the optional document of the default profile. If you need it, add its name to the"
                        + " --config option of omnirelay mesh access grant.");
                return Optional.empty();
            }
            throw importFailed(resource, name, e);
        }
    }

    private List<ImportedDocument> loadFromCacheOrSkip(ConfigImport resource, RegistryException cause) {
        String problem = "The registry is unreachable, so " + resource + " cannot be imported: "
                + cause.detail().getMessage();
        Path directory = resource.settings.cacheDirectory();
        if (directory != null) {
            ConfigCache cache = new ConfigCache(directory);
            List<ImportedDocument> cachedDocuments = resource.documents.stream()
                    .map(name -> cache.read(name)
                            .or(() -> resource.isForDefaultProfile(name)
                                    ? Optional.of(ImportedDocument.absent(name))
                                    : Optional.empty()))
                    .flatMap(Optional::stream)
                    .map(document -> ImportedDocument.offline(document, resource.isRequired(document.getName())))
                    .filter(imported -> imported.exists() || !imported.isRequired())
                    .toList();
            // A partial set would give the application a combination of values that it has never run with.
            if (cachedDocuments.size() == resource.documents.size()) {
                log.warn(problem + "; using the copy in " + directory + ", which may be out of date");
                return cachedDocuments;
            }
        }
        if (!resource.optional || !resource.settings.followsChanges()) {
            throw registryUnreachable(resource, problem, cause);
        }
        log.warn(problem + "; the application starts, but is not ready without it");
        return resource.documents.stream().map(ImportedDocument::unread).toList();
    }

    private static MeshKitSettingException importFailed(ConfigImport resource, String name, RegistryException cause) {
        String baseName = resource.documents.getFirst();
        String action = switch (cause.code()) {
            case NOT_FOUND ->
                "Create it with omnirelay mesh config put NAME -f FILE, or import optional:" + resource + ".";
            case FORBIDDEN ->
                "Grant read access to the document and its profile-specific documents: run omnirelay mesh access grant"
                        + " NAME --as reader --context-out DIR --config '"
                        + baseName + "," + baseName + "-*'.";
            default -> cause.detail().getHint();
        };
        return new MeshKitSettingException(
                "Config document " + name + " cannot be imported: "
                        + cause.detail().getMessage(),
                action,
                cause);
    }

    private static MeshKitSettingException registryUnreachable(
            ConfigImport resource, String problem, RegistryException cause) {
        Path directory = resource.settings.cacheDirectory();
        return new MeshKitSettingException(
                problem
                        + (directory == null
                                ? ""
                                : ". The cache in " + directory + " does not hold all documents of this import"),
                "Check the quorum with omnirelay quorum status. To start during later outages, "
                        + (directory == null
                                ? "set meshkit.config.cache-directory"
                                : "keep that directory after a successful start has filled it")
                        + ", or import optional:" + resource
                        + " with spring-cloud-context and meshkit.config.refresh. To run without a registry, set meshkit.enabled=false.",
                cause);
    }
}
