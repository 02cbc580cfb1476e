package io.meshkit.spring;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.ConfigReporter;
import io.meshkit.client.Informer;
import io.meshkit.client.InformerHandler;
import io.meshkit.client.MeshKitClient;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.WatchConfigRequest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Watches the config documents that the application imports from the registry, and passes each new version or deletion
 * to {@link ConfigUpdates}, which refreshes the application. Thread-safe.
 */
final class ConfigWatcher implements AutoCloseable {

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final MeshKitClient client;
    private final ConfigReporter reporter;
    private final ConfigUpdates updates;
    private final Set<String> names = ConcurrentHashMap.newKeySet();
    private final Map<String, Informer<ConfigDocument>> informers = new ConcurrentHashMap<>();

    private volatile boolean closed;

    ConfigWatcher(MeshKitClient client, ConfigReporter reporter, ConfigUpdates updates) {
        this.reporter = reporter;
        this.client = client;
        this.updates = updates;
    }

    /** Starts watching the document, unless it is already watched. */
    void add(ImportedDocument imported) {
        if (!names.add(imported.getName())) {
            return;
        }
        if (imported.mayBeUnreadable()) {
            Thread.ofVirtual().name("meshkit-config-access").start(() -> watchIfReadable(imported));
        } else {
            watch(imported);
        }
    }

    /** A watch that is forbidden would retry for good, and keep the application's health down. */
    private void watchIfReadable(ImportedDocument imported) {
        String name = imported.document().getName();
        while (!closed) {
            try {
                var unused = client.config().get(name);
                break;
            } catch (RegistryException e) {
                if (e.code() == ErrorCode.FORBIDDEN) {
                    onChange(ImportedDocument.fromRegistry(ImportedDocument.absent(name), false));
                    return;
                }
                if (!e.code().retryable()) {
                    break;
                }
                LockSupport.parkNanos(RETRY_NANOS);
            }
        }
        watch(imported);
    }

    private void watch(ImportedDocument imported) {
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

    private void onChange(ImportedDocument newVersion) {
        if (!closed) {
            updates.offer(List.of(newVersion));
        }
    }

    @Override
    public void close() {
        closed = true;
        informers.values().forEach(Informer::close);
    }

    private final class Handler implements InformerHandler<ConfigDocument> {
        private final ImportedDocument imported;

        /** Null while the document is missing. */
        private @Nullable ConfigDocument lastVersion;

        Handler(ImportedDocument imported) {
            this.imported = imported;
        }

        @Override
        public void added(String name, ConfigDocument document) {
            ConfigDocument version = reporter.select(document);
            if (!version.equals(lastVersion)) {
                lastVersion = version;
                onChange(ImportedDocument.fromRegistry(version, imported.isRequired()));
            }
        }

        @Override
        public void updated(String name, ConfigDocument before, ConfigDocument after) {
            added(name, after);
        }

        @Override
        public void deleted(String name, ConfigDocument before) {
            lastVersion = null;
            onChange(ImportedDocument.fromRegistry(ImportedDocument.absent(name), imported.isRequired()));
        }

        /**
         * Called after the initial state. If that lacked the document, it has been deleted since the application
         * imported it.
         */
        @Override
        public void synced(long revision) {
            if (lastVersion == null) {
                deleted(imported.document().getName(), imported.document());
            }
        }
    }
}
