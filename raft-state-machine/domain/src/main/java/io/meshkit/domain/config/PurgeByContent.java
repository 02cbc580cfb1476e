package io.meshkit.domain.config;

import com.google.protobuf.ByteString;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.budget.Budget;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.Decision;
import io.meshkit.domain.kernel.Journal;
import io.meshkit.domain.policies.ApprovalKind;
import io.meshkit.domain.query.Range;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.EncodedDocuments;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.Errors;
import io.meshkit.storage.Cursor;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigPurge;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.PurgeConfigRequest;
import io.meshkit.v1.RevisionRange;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides one PurgeConfig: it finds the versions that have the content to purge, and stores the hashes of that content.
 * It reads only the newer part of a long history, and {@link PurgeSteps} does the same for the rest.
 *
 * @param record the document, or null if it does not exist
 * @param earlier the record of the earlier purges, or null
 */
record PurgeByContent(
        CommandContext context,
        String name,
        @Nullable ConfigDocument record,
        @Nullable ConfigPurge earlier) {
    Decision<ConfigPurge> decide(PurgeConfigRequest request) {
        ByteString salt = earlier == null || earlier.getSalt().isEmpty() ? newSalt() : earlier.getSalt();
        VersionScan scan = VersionScan.until(context.view(), name, ConfigHistory::isLong);
        List<ConfigDocument> found = scan.versions().stream()
                .flatMap(version -> version.content().stream())
                .toList();
        List<ConfigDocument> selected = new ArrayList<>();
        for (long revision : request.getRevisionsList()) {
            Version version = ConfigHistory.findByRevision(context.view(), name, revision);
            if (version == null) {
                return Decision.refuse(ConfigQueries.noSuchVersion(name, revision));
            }
            if (version.content().filter(this::isCurrent).isPresent()) {
                return Decision.refuse(Errors.precondition(
                        "version " + version.summary().getVersion() + " of config " + name
                                + " has the current content, which cannot be purged",
                        "First store a version without the secret, roll back, or delete the document."));
            }
            version.content().ifPresent(selected::add);
        }
        Set<ByteString> contents = new TreeSet<>(ByteString.unsignedLexicographicalComparator());
        selected.forEach(version -> contents.add(EncodedDocuments.contentOf(version)));
        found.stream()
                .filter(version ->
                        request.getAll() ? !isCurrent(version) : contents.contains(EncodedDocuments.contentOf(version)))
                .forEach(selected::add);
        if (selected.isEmpty()
                && !request.getForce()
                && !(request.getAll() && (!scan.isComplete() || mayHaveRequests()))) {
            return Decision.refuse(nothingToPurge(scan));
        }
        selected.forEach(
                version -> PurgedHashes.add(context, PurgedHashes.hashOf(version, salt, context.modRevision())));

        List<RevisionRange> ranges = new ArrayList<>(earlier == null ? List.of() : earlier.getRevisionsList());
        if (request.getAll()) {
            ranges.addAll(allExcept(found.stream().filter(this::isCurrent).toList()));
        }
        selected.forEach(version -> ranges.add(PurgeHandler.range(revisionOf(version), revisionOf(version))));
        return Decision.put(ConfigPurge.newBuilder()
                .setName(name)
                .setSalt(salt)
                .addAllRevisions(PurgeHandler.merged(ranges))
                .addAllRevisionsWithoutHashes(
                        earlier == null ? List.of() : ConfigPurgeKind.revisionsWithoutHashes(earlier))
                .build());
    }

    /** A salt need not be secret, only unique, so that no table of guesses serves twice. */
    private ByteString newSalt() {
        String unique = name + "/" + context.modRevision() + "/" + context.timeMs();
        return ByteString.copyFrom(Bytes.sha256().digest(unique.getBytes(StandardCharsets.UTF_8)));
    }

    private boolean isCurrent(ConfigDocument version) {
        return ConfigKind.hasContentOf(record, version);
    }

    /** @param kept newest first */
    private List<RevisionRange> allExcept(List<ConfigDocument> kept) {
        List<RevisionRange> ranges = new ArrayList<>();
        long last = context.modRevision() - 1;
        for (ConfigDocument version : kept) {
            if (revisionOf(version) < last) {
                ranges.add(PurgeHandler.range(revisionOf(version) + 1, last));
            }
            last = revisionOf(version) - 1;
        }
        ranges.add(PurgeHandler.range(0, last));
        return ranges;
    }

    /** A request that was rejected never became a version, but the audit history has its content. */
    private boolean mayHaveRequests() {
        long bytes = 0;
        try (Cursor index = Range.prefix(Tables.INDEX, RowKeys.auditByKindPrefix(ApprovalKind.APPROVAL.name()))
                .scan(context.view())) {
            while (index.next()) {
                AuditEntry entry = Objects.requireNonNull(Journal.get(context.view(), RowKeys.revisionOf(index.key())));
                bytes += entry.getSerializedSize();
                if (bytes > Budget.STEPS_BYTES_MAX
                        || entry.getChangesList().stream()
                                .flatMap(change -> Stream.of(change.getBefore(), change.getAfter()))
                                .anyMatch(side ->
                                        !side.getApproval().getMutation().isEmpty()
                                                && PurgedContent.writesDocument(side.getApproval(), name))) {
                    return true;
                }
            }
        }
        return false;
    }

    private ErrorDetail nothingToPurge(VersionScan scan) {
        String force = "To rewrite the nodes' files anyway, add --force, or set force.";
        return scan.size() == 0
                ? Errors.of(
                        ErrorCode.NOT_FOUND,
                        "config " + name + " does not exist, and has no history",
                        "Check its name. " + force)
                : Errors.precondition(
                        "nothing was purged, because these versions of config " + name
                                + " have the current content, or none",
                        "If the secret is in the current version, first store one without it. " + force);
    }

    private static long revisionOf(ConfigDocument version) {
        return version.getMeta().getModRevision();
    }
}
