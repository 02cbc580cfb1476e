package io.meshkit.spring;

import io.meshkit.spring.internal.config.Rejection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies changes of imported config documents to the running application, and retains the versions that it rejects.
 * One document's change may be valid only together with another's, so pending versions are tried in combination.
 * Thread-safe; one change is applied at a time.
 */
final class ConfigUpdates {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigUpdates.class);

    private final ConfigRefresher refresher;
    private final Object lock;
    private final Consumer<ImportedDocument> onApplied;
    private final BiConsumer<ImportedDocument, String> onRejected;
    /** Versions that are not applied yet. A change of another document may make a rejected one valid. */
    private final Map<String, ImportedDocument> pending = new LinkedHashMap<>();

    ConfigUpdates(
            ConfigRefresher refresher,
            Consumer<ImportedDocument> onApplied,
            BiConsumer<ImportedDocument, String> onRejected) {
        this.refresher = refresher;
        this.lock = refresher.lock();
        this.onApplied = onApplied;
        this.onRejected = onRejected;
    }

    /** Applies the newest versions of some documents, unless they are already in use. */
    void offer(Collection<ImportedDocument> versions) {
        synchronized (lock) {
            List<ImportedDocument> changedVersions = new ArrayList<>();
            for (ImportedDocument version : versions) {
                pending.remove(version.getName());
                if (version.isRequired() && !version.exists()) {
                    LOG.warn(
                            "Config document {} was deleted; keeping its last values. The application needs it"
                                    + " for its next start, so create it again with omnirelay mesh config put NAME -f FILE",
                            version.document().getName());
                } else if (refresher.currentDocuments().stream()
                        .anyMatch(current -> current.document().equals(version.document()))) {
                    onApplied.accept(version);
                } else {
                    pending.put(version.getName(), version);
                    changedVersions.add(version);
                }
            }
            applyPending(changedVersions);
        }
    }

    /**
     * Tries the rejected versions again, since a change of another import or of a local file may have made them valid.
     */
    void retry() {
        synchronized (lock) {
            applyPending(List.copyOf(pending.values()));
        }
    }

    private void applyPending(List<ImportedDocument> changedVersions) {
        Map<ImportedDocument, String> reasons = new LinkedHashMap<>();
        List<ImportedDocument> untried = changedVersions;
        while (applyOneGroup(untried, reasons)) {
            untried = List.copyOf(pending.values());
        }
        reasons.forEach((rejectedVersion, reason) -> {
            if (changedVersions.contains(rejectedVersion) && pending.containsValue(rejectedVersion)) {
                LOG.error(
                        "Rejected a change of config document {}; keeping the last good values. {}",
                        rejectedVersion,
                        reason);
                onRejected.accept(rejectedVersion, reason);
            }
        });
    }

    /**
     * Tries all pending versions together, then all but one, and then each alone, so that a bad version does not block
     * the others. Returns true if a group was applied.
     *
     * @param untried the versions that are worth trying; a group without any of them is skipped
     * @param reasons receives the reason for each version that is rejected on its own
     */
    private boolean applyOneGroup(List<ImportedDocument> untried, Map<ImportedDocument, String> reasons) {
        List<ImportedDocument> pendingVersions = List.copyOf(pending.values());
        Set<List<ImportedDocument>> groups = new LinkedHashSet<>(List.of(pendingVersions));
        pendingVersions.forEach(candidate -> groups.add(pendingVersions.stream()
                .filter(other -> !other.equals(candidate))
                .toList()));
        pendingVersions.forEach(candidate -> groups.add(List.of(candidate)));
        groups.removeIf(group -> group.stream().noneMatch(untried::contains));
        for (List<ImportedDocument> group : groups) {
            try {
                Set<String> keys = refresher.apply(group);
                LOG.info("Applied a change of config documents {} to the keys {}", group, keys);
                pending.values().removeAll(group);
                group.forEach(onApplied);
                return true;
            } catch (Rejection e) {
                if (group.size() == 1) {
                    reasons.put(group.getFirst(), String.valueOf(e.getMessage()));
                }
            }
        }
        return false;
    }
}
