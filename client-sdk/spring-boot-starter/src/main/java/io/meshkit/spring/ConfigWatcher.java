package io.meshkit.spring;

import io.meshkit.api.RegistryException;
import io.meshkit.client.Informer;
import io.meshkit.client.InformerHandler;
import io.meshkit.client.MeshKitClient;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.WatchConfigRequest;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.NestedExceptionUtils;

/** Watches the imported documents, and has each new version applied. Thread-safe; one change is applied at a time. */
final class ConfigWatcher implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigWatcher.class);
    private static final long RETRY_SECONDS = 30;

    private final MeshKitClient client;
    private final ConfigRefresher refresher;
    private final Consumer<ImportedDocument> onApplied;
    private final Map<String, Informer<ConfigDocument>> informers = new ConcurrentHashMap<>();
    /** Versions that the application has rejected. A change of another document may make them valid. */
    private final Map<String, ImportedDocument> rejected = new LinkedHashMap<>();

    private volatile boolean closed;

    ConfigWatcher(MeshKitClient client, ConfigRefresher refresher, Consumer<ImportedDocument> onApplied) {
        this.client = client;
        this.refresher = refresher;
        this.onApplied = onApplied;
    }

    void watch(ImportedDocument imported) {
        String name = imported.document().getName();
        if (!closed) {
            informers.put(
                    name,
                    Informer.config(
                                    client,
                                    WatchConfigRequest.newBuilder()
                                            .setName(name)
                                            .build())
                            .handler(new Handler(imported))
                            .start());
        }
    }

    private synchronized void changed(ImportedDocument next) {
        String name = next.document().getName();
        rejected.remove(name);
        if (closed) {
            return;
        }
        if (next.isRequired() && !next.exists()) {
            LOG.warn("Config document {} was deleted; keeping its last values", name);
            return;
        }
        if (!rejected.isEmpty()) {
            Map<String, ImportedDocument> together = new LinkedHashMap<>(rejected);
            together.put(name, next);
            if (tryToApply(together.values()) == null) {
                rejected.clear();
                return;
            }
        }
        RuntimeException failure = tryToApply(List.of(next));
        if (failure != null) {
            rejected.put(name, next);
            Throwable cause = NestedExceptionUtils.getMostSpecificCause(failure);
            LOG.error(
                    "Rejected a change of config document {}; keeping the last good values. {}{}",
                    name,
                    failure.getMessage(),
                    String.valueOf(failure.getMessage()).contains(String.valueOf(cause.getMessage()))
                            ? ""
                            : ": " + cause.getMessage());
        }
    }

    private @Nullable RuntimeException tryToApply(Collection<ImportedDocument> documents) {
        Set<String> keys;
        try {
            keys = refresher.apply(documents);
        } catch (RuntimeException e) {
            return e;
        }
        if (!keys.isEmpty()) {
            LOG.info(
                    "Applied a change of {}: {}",
                    documents.stream().map(ImportedDocument::getName).toList(),
                    keys);
        }
        documents.forEach(onApplied);
        return null;
    }

    @Override
    public void close() {
        closed = true;
        informers.values().forEach(Informer::close);
    }

    private final class Handler implements InformerHandler<ConfigDocument> {
        private final ImportedDocument imported;
        private boolean present;

        Handler(ImportedDocument imported) {
            this.imported = imported;
        }

        @Override
        public void added(String name, ConfigDocument document) {
            present = true;
            changed(new ImportedDocument(document, imported.isRequired(), true));
        }

        @Override
        public void updated(String name, ConfigDocument before, ConfigDocument after) {
            added(name, after);
        }

        @Override
        public void deleted(String name, ConfigDocument before) {
            present = false;
            changed(new ImportedDocument(ImportedDocument.absent(name), imported.isRequired(), true));
        }

        /** The document may have been deleted since it was read. */
        @Override
        public void synced(long revision) {
            if (!present) {
                deleted(imported.document().getName(), imported.document());
            }
        }

        /** A credential can be renewed, and rights can be granted. */
        @Override
        public void closed(@Nullable RegistryException failure) {
            if (failure != null) {
                LOG.warn("Cannot watch {}; will retry in {} s", imported.getName(), RETRY_SECONDS);
                CompletableFuture.delayedExecutor(RETRY_SECONDS, TimeUnit.SECONDS)
                        .execute(() -> watch(imported));
            }
        }
    }
}
