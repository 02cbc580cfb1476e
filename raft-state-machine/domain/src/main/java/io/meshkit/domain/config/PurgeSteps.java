package io.meshkit.domain.config;

import static io.meshkit.domain.config.ConfigPurgeKind.CONFIG_PURGE;

import com.google.protobuf.ByteString;
import com.google.protobuf.Int64Value;
import io.meshkit.domain.budget.Budget;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.CommandHandler;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.Journal;
import io.meshkit.domain.policies.ApprovalKind;
import io.meshkit.domain.query.Range;
import io.meshkit.domain.records.UpkeepHandler;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.EncodedDocuments;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.Times;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.Approval;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigPurge;
import io.meshkit.v1.ConfigVersionRow;
import io.meshkit.v1.ContinuePurgeRequest;
import io.meshkit.v1.DedupeRow;
import io.meshkit.v1.PurgeProgressRow;
import io.meshkit.v1.PurgedContentHash;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Removes the content of purged versions from this region's state, in steps of limited size that the leader proposes. After
 * the last step, each member deletes the files that still have the content.
 */
public final class PurgeSteps {
    private static final byte[] PROGRESS_PREFIX = "purge/".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] FINISHED_KEY = "purges-finished".getBytes(StandardCharsets.US_ASCII);
    private static final int PADDING_BYTES_MAX = 256 << 10;

    /** Compaction of the journal copies from it into the other two tables, so the journal comes first. */
    private enum Phase {
        VERSIONS_IN_JOURNAL,
        APPROVALS_IN_JOURNAL,
        HISTORY,
        STORED_RESPONSES,
        PADDING
    }

    private static final List<Phase> PHASES = List.of(Phase.values());

    private final CommandContext context;
    private final ConfigPurge purge;
    private final @Nullable ConfigDocument record;
    private final PurgedContent content;
    private long bytesRead;
    private boolean hasAddedHash;

    private PurgeSteps(CommandContext context, ConfigPurge purge) {
        this.context = context;
        this.purge = purge;
        this.record = ConfigKind.find(context.view(), purge.getName());
        this.content = new PurgedContent(purge.getName(), this::isPurged);
    }

    /** Also keeps the hash of a version that the purge names, which is how another region learns it first. */
    private boolean isPurged(ConfigDocument version) {
        long revision = version.getMeta().getModRevision();
        boolean isNamed = ConfigPurgeKind.covers(purge, revision);
        if (context.featureLevel() < FeatureLevel.PURGE_HASHES
                || !EncodedDocuments.hasContent(version)
                || ConfigKind.hasContentOf(record, version)) {
            return isNamed;
        }
        if (isNamed && !purge.getSalt().isEmpty()) {
            hasAddedHash |= PurgedHashes.add(
                    context,
                    PurgedHashes.hashOf(
                            version, purge.getSalt(), purge.getMeta().getModRevision()));
        }
        PurgedContentHash hash = PurgedHashes.find(context.view(), version);
        return isNamed || (hash != null && revision < hash.getRevision());
    }

    static void start(CommandContext context, String name) {
        context.putMeta(progressKey(name), PurgeProgressRow.getDefaultInstance());
    }

    /** Returns true while reads may still return purged content of the document. */
    static boolean isRemovingContent(StoreView view, String name) {
        byte[] row = view.get(Tables.META, progressKey(name));
        return row != null && phaseOf(Bytes.parse(PurgeProgressRow.parser(), row)) != Phase.PADDING;
    }

    /** Returns true if any purge has steps left. */
    public static boolean isRunning(StoreView view) {
        return nextPurge(view).isPresent();
    }

    /** Returns the number of purges after which the members have to rewrite their files. */
    public static long finished(StoreView view) {
        byte[] row = view.get(Tables.META, FINISHED_KEY);
        return row == null ? 0 : Bytes.parse(Int64Value.parser(), row).getValue();
    }

    /** Returns the command that continues the purges, or null if there are none. */
    public static @Nullable ContinuePurgeRequest nextRequest(StoreView view, long logFileBytes) {
        return nextPurge(view)
                .map(purge -> phaseOf(purge.getValue()) == Phase.PADDING
                        ? padding(logFileBytes)
                        : ContinuePurgeRequest.newBuilder()
                                .setPaddingBytesNeeded(logFileBytes)
                                .build())
                .orElse(null);
    }

    /** Returns a command that fills a part of a log file of this size. */
    public static ContinuePurgeRequest padding(long logFileBytes) {
        return ContinuePurgeRequest.newBuilder()
                .setPaddingBytesNeeded(logFileBytes)
                .setPadding(ByteString.copyFrom(new byte[(int) Math.min(logFileBytes, PADDING_BYTES_MAX)]))
                .build();
    }

    /** Returns the name and progress of the purge that is least advanced, so that no content waits for padding. */
    private static Optional<Map.Entry<String, PurgeProgressRow>> nextPurge(StoreView view) {
        List<Map.Entry<String, PurgeProgressRow>> purges = new ArrayList<>();
        try (Cursor rows = Range.prefix(Tables.META, PROGRESS_PREFIX).scan(view)) {
            while (rows.next()) {
                String name = new String(rows.key(), StandardCharsets.US_ASCII).substring(PROGRESS_PREFIX.length);
                purges.add(Map.entry(name, Bytes.parse(PurgeProgressRow.parser(), rows.value())));
            }
        }
        return purges.stream()
                .min(Comparator.comparingInt(purge -> purge.getValue().getPhase()));
    }

    static CommandHandler<ContinuePurgeRequest> handler() {
        return UpkeepHandler.accepting(
                ContinuePurgeRequest.getDefaultInstance(), (request, check) -> {}, PurgeSteps::next);
    }

    private static void next(CommandContext context, ContinuePurgeRequest request) {
        nextPurge(context.view()).ifPresent(next -> {
            ConfigPurge purge = CONFIG_PURGE.get(context.view(), CONFIG_PURGE.ref(next.getKey()));
            // A full copy from another region may have removed the record, and hashes can arrive without one.
            if (purge == null && context.featureLevel() >= FeatureLevel.PURGE_HASHES) {
                purge = ConfigPurge.newBuilder().setName(next.getKey()).build();
            }
            context.putMeta(
                    progressKey(next.getKey()),
                    purge == null ? null : new PurgeSteps(context, purge).run(next.getValue(), request));
        });
    }

    /** Returns the progress after one step, or null at the end. */
    private @Nullable PurgeProgressRow run(PurgeProgressRow before, ContinuePurgeRequest request) {
        if (phaseOf(before) == Phase.PADDING) {
            long padded = before.getPaddingBytes() + request.getPadding().size();
            // From feature level 8 on, each member fills its own log file, whose size only it knows.
            if (context.featureLevel() < FeatureLevel.PURGE_HASHES && padded <= request.getPaddingBytesNeeded()) {
                return before.toBuilder().setPaddingBytes(padded).build();
            }
            context.putMeta(FINISHED_KEY, Int64Value.of(finished(context.view()) + 1));
            return null;
        }
        if (context.featureLevel() >= FeatureLevel.PURGE_HASHES && removeEarlierRequests()) {
            // The audit entry of this command has their content too.
            return PurgeProgressRow.getDefaultInstance();
        }
        PurgeProgressRow progress = before;
        while (phaseOf(progress) != Phase.PADDING && bytesRead < Budget.STEPS_BYTES_MAX) {
            boolean mustRepeat = progress.getMustRepeat();
            progress = scan(progress).toBuilder()
                    .setMustRepeat(mustRepeat || hasAddedHash)
                    .build();
            if (progress.getMustRepeat() && phaseOf(progress) == Phase.STORED_RESPONSES) {
                progress = PurgeProgressRow.getDefaultInstance();
                hasAddedHash = false;
            }
        }
        return progress;
    }

    /** Only the primary's open requests prevent a purge, so a former primary may still have some. */
    private boolean removeEarlierRequests() {
        List<Approval> requests = ApprovalKind.APPROVAL.all(context.view()).stream()
                .filter(approval -> PurgedContent.writesDocument(approval, purge.getName())
                        && Times.unixMs(approval.getMeta().getUpdatedAt())
                                < Times.unixMs(purge.getMeta().getUpdatedAt()))
                .toList();
        context.runUnchecked(
                () -> requests.forEach(approval -> context.remove(ApprovalKind.APPROVAL.refOf(approval), approval)));
        return !requests.isEmpty();
    }

    /** Continues a phase until it or the step's budget ends. */
    private PurgeProgressRow scan(PurgeProgressRow progress) {
        String name = purge.getName();
        Phase phase = phaseOf(progress);
        Range all = switch (phase) {
            case VERSIONS_IN_JOURNAL -> Range.prefix(Tables.INDEX, ConfigHistory.journalPrefix(name));
            case APPROVALS_IN_JOURNAL ->
                Range.prefix(Tables.INDEX, RowKeys.auditByKindPrefix(ApprovalKind.APPROVAL.name()));
            case HISTORY -> Range.prefix(Tables.HISTORY, ConfigHistory.historyPrefix(name));
            case STORED_RESPONSES, PADDING -> new Range(Tables.DEDUPE, Bytes.NONE, null, false);
        };
        Range rest = progress.getLastKey().isEmpty()
                ? all
                : all.after(progress.getLastKey().toByteArray());
        List<Runnable> writes = new ArrayList<>();
        PurgeProgressRow result =
                PurgeProgressRow.newBuilder().setPhase(progress.getPhase() + 1).build();
        try (Cursor rows = rest.scan(context.view())) {
            while (rows.next()) {
                bytesRead += Budget.ROW_BYTES + rows.value().length;
                purgeRow(phase, rows.key(), rows.value(), writes);
                if (bytesRead >= Budget.STEPS_BYTES_MAX) {
                    result = progress.toBuilder()
                            .setLastKey(ByteString.copyFrom(rows.key()))
                            .build();
                    break;
                }
            }
        }
        // A table must not change while it is scanned.
        writes.forEach(Runnable::run);
        return result;
    }

    private void purgeRow(Phase phase, byte[] key, byte[] value, List<Runnable> writes) {
        if (phase == Phase.HISTORY) {
            ConfigVersionRow row = EncodedDocuments.readConfigVersion(value);
            writes.add(() -> context.putRow(
                    Tables.HISTORY,
                    key,
                    row.toBuilder()
                            .setConfig(content.removeFrom(row.getConfig()))
                            .build()));
        } else if (phase == Phase.STORED_RESPONSES) {
            DedupeRow row = Bytes.parse(DedupeRow.parser(), value);
            DedupeRow purged = content.removeFrom(row);
            if (!purged.equals(row)) {
                writes.add(() -> context.putRow(Tables.DEDUPE, key, purged));
            }
        } else {
            bytesRead += Journal.redact(context, RowKeys.revisionOf(key), content::removeFrom);
        }
    }

    private static Phase phaseOf(PurgeProgressRow progress) {
        return PHASES.get(progress.getPhase());
    }

    private static byte[] progressKey(String name) {
        return Range.concat(PROGRESS_PREFIX, name.getBytes(StandardCharsets.US_ASCII), 0);
    }
}
