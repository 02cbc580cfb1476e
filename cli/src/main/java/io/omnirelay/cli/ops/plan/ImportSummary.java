package io.omnirelay.cli.ops.plan;

import io.meshkit.api.RegistryException;
import io.meshkit.v1.ErrorDetail;
import io.omnirelay.cli.file.Records;
import io.omnirelay.cli.ops.plan.ImportResult.Outcome;
import io.omnirelay.transport.internal.formats.Inline;
import io.omnirelay.transport.internal.formats.JsonWriter;
import io.omnirelay.transport.internal.formats.Mapping;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** Counts the outcomes of an import's records, keeps its failures, and formats both as text or JSON. Thread-safe. */
public final class ImportSummary {
    private static final int FAILURES_SHOWN_MAX = 20;

    /** The outcomes that the text omits if their count is zero. */
    private static final Set<Outcome> OMITTED_IF_ZERO =
            EnumSet.of(Outcome.REMOVED, Outcome.SKIPPED, Outcome.NOT_TRIED, Outcome.UNANSWERED);

    private final Map<Outcome, Integer> counts = new EnumMap<>(Outcome.class);
    private final List<ImportResult> failures = new ArrayList<>();
    private final Records records;
    private boolean areRightsUnchecked;

    /** @param records tells the file and line of a record that has failed */
    public ImportSummary(Records records) {
        this.records = records;
    }

    /** Takes back the count of a record whose later step has failed. */
    synchronized void forget(Outcome outcome) {
        counts.merge(outcome, -1, Integer::sum);
    }

    public synchronized void add(ImportResult result) {
        counts.merge(result.outcome(), 1, Integer::sum);
        if (result.failure() != null) {
            failures.add(result);
        }
    }

    /** Counts records that were never sent, because the import ended early. */
    public synchronized void addNotTried(int records) {
        counts.merge(Outcome.NOT_TRIED, records, Integer::sum);
    }

    public synchronized void markRightsUnchecked() {
        areRightsUnchecked = true;
    }

    public synchronized int total() {
        return counts.values().stream().mapToInt(Integer::intValue).sum();
    }

    public synchronized int count(Outcome outcome) {
        return counts.getOrDefault(outcome, 0);
    }

    synchronized boolean hasFailed(Predicate<ImportResult> condition) {
        return failures.stream().anyMatch(condition);
    }

    /** Returns the exit code of the first failure, or 0. */
    public synchronized int exitCode() {
        return failures.isEmpty()
                ? 0
                : new RegistryException(errorOf(failures.getFirst())).code().exitCode();
    }

    private static ErrorDetail errorOf(ImportResult failure) {
        return failure.failure() == null ? ErrorDetail.getDefaultInstance() : failure.failure();
    }

    public synchronized String text(String importId, boolean dryRun) {
        StringBuilder text = new StringBuilder(dryRun ? "would be: " : "");
        for (Outcome outcome : Outcome.values()) {
            if (count(outcome) > 0 || !OMITTED_IF_ZERO.contains(outcome)) {
                text.append(count(outcome))
                        .append(' ')
                        .append(outcome.displayName())
                        .append(", ");
            }
        }
        text.append("import id ").append(importId);
        for (ImportResult failure : failures.subList(0, Math.min(FAILURES_SHOWN_MAX, failures.size()))) {
            text.append("\nfailed: ").append(failure.noun()).append(' ').append(failure.name());
            text.append(": ").append(errorOf(failure).getCode()).append(": ");
            text.append(errorOf(failure).getMessage());
            String location = records.location(failure.kind(), failure.name());
            text.append(location.isEmpty() ? "" : " (" + location + ")");
        }
        if (failures.size() > FAILURES_SHOWN_MAX) {
            text.append("\n... and ")
                    .append(failures.size() - FAILURES_SHOWN_MAX)
                    .append(" more");
        }
        if (areRightsUnchecked) {
            text.append("\nThe rights to apply this were not checked, because this credential can only read.");
        }
        return text.toString();
    }

    /**
     * Returns the summary as JSON.
     *
     * @param changes JSON texts for the "changes" list, which is omitted if empty
     * @param kept the same for the "kept" list
     */
    public synchronized Mapping json(String importId, boolean dryRun, List<String> changes, List<String> kept) {
        Mapping json = Mapping.of("importId", importId).with("dryRun", dryRun);
        for (Outcome outcome : Outcome.values()) {
            json.put(outcome.jsonKey(), count(outcome));
        }
        if (areRightsUnchecked) {
            json.put("rightsUnchecked", true);
        }
        return json.withUnlessEmpty(
                        "changes", changes.stream().map(JsonWriter::raw).toList())
                .withUnlessEmpty("kept", kept.stream().map(JsonWriter::raw).toList())
                .with("failures", Inline.onePerLine(failures, this::json));
    }

    private Mapping json(ImportResult failure) {
        return Mapping.of("kind", failure.noun())
                .with("name", failure.name())
                .with("code", errorOf(failure).getCode())
                .with("message", errorOf(failure).getMessage())
                .withUnlessEmpty("location", records.location(failure.kind(), failure.name()));
    }
}
