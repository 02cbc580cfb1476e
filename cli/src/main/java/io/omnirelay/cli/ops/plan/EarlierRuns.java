package io.omnirelay.cli.ops.plan;

import io.meshkit.v1.RecordChange;
import io.omnirelay.cli.adapters.RecordAdapter;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds in the audit history which records the earlier runs of an import have written. Request ids cannot tell that for
 * a {@link CreationBatch}, because a resumed run forms other batches. Not thread-safe.
 */
public final class EarlierRuns {
    private final RecordClient client;
    private final ImportId id;
    private final Map<RecordAdapter, Set<String>> writtenNames = new HashMap<>();
    private int deletedCount;

    public EarlierRuns(RecordClient client, ImportId id) {
        this.client = client;
        this.id = id;
    }

    /** Returns true if an earlier run has written this missing record, so that someone must have deleted it since. */
    boolean wasDeleted(RecordAdapter kind, String name) {
        boolean wasDeleted = id.mayHaveRun()
                && writtenNames.computeIfAbsent(kind, this::readWrittenNames).contains(name);
        deletedCount += wasDeleted ? 1 : 0;
        return wasDeleted;
    }

    /** Returns the number of deleted records that have been found. */
    public int deletedCount() {
        return deletedCount;
    }

    private Set<String> readWrittenNames(RecordAdapter adapter) {
        if (!client.mayBatch(adapter)) {
            return Set.of();
        }
        String kind = adapter.kind().name();
        String prefix = id.requestIdPrefix();
        // The runs may differ in their tickets and principals, so neither can narrow the search.
        return client.auditHeads(kind)
                .filter(entry -> entry.getRequestId().startsWith(prefix))
                .flatMap(entry -> entry.getChangesList().stream())
                .filter(change -> change.getKind().equals(kind))
                .map(RecordChange::getName)
                .collect(Collectors.toSet());
    }
}
