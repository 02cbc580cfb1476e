package io.omnirelay.cli.mesh.tables;

import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.ConfigVersion;
import io.meshkit.v1.ConfigVersionState;
import io.meshkit.v1.DeniedAttempt;
import io.meshkit.v1.ListAuditRequest;
import io.meshkit.v1.PeerVersions;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardDiff;
import io.meshkit.v1.ShardHistory;
import io.omnirelay.cli.common.Texts;
import io.omnirelay.cli.output.Names;
import io.omnirelay.cli.output.TextTable;
import java.util.List;

/**
 * The table layouts in which {@code omnirelay mesh} prints peers (service instances), clusters, shards and the other
 * core records. Each builder call adds a column with its heading and a function that extracts the cell. A {@code name}
 * column identifies the record, an {@code important} one takes precedence on a narrow terminal, and a {@code prose} one
 * may be truncated.
 */
public final class RecordTables {

    public static final TextTable<ShardDiff> DIFFS = TextTable.<ShardDiff>builder()
            .number("REVISION", ShardDiff::getPosition)
            .name("NAMESPACE", diff -> currentOrPrevious(diff).getNamespace())
            .name("SHARD", diff -> currentOrPrevious(diff).getShardId())
            .important("CHANGE", diff -> !diff.hasPrevious() ? "created" : diff.hasCurrent() ? "changed" : "deleted")
            .text("PREVIOUS", diff -> diff.getPrevious().getOwnerNodeId())
            .text("OWNER", diff -> diff.getCurrent().getOwnerNodeId())
            .text("HOLDER", diff -> diff.getCurrent().getHolder().getNodeId())
            .text("ACTOR", diff -> diff.getHistory().getActor())
            .text("TICKET", diff -> diff.getHistory().getChangeTicket())
            .prose("REASON", diff -> diff.getHistory().getReason())
            .build();

    private static Shard currentOrPrevious(ShardDiff diff) {
        return diff.hasCurrent() ? diff.getCurrent() : diff.getPrevious();
    }

    public static final TextTable<ShardHistory> HISTORY = TextTable.<ShardHistory>builder()
            .number("REVISION", ShardHistory::getRevision)
            .number("VERSION", ShardHistory::getVersion)
            .text("CHANGED", h -> Names.format(h.getChangedAt()))
            .text("ACTOR", ShardHistory::getActor)
            .text("PREVIOUS", ShardHistory::getPreviousOwnerNodeId)
            .text("OWNER", ShardHistory::getOwnerNodeId)
            .text("HOLDER", ShardHistory::getHolderNodeId)
            .state("STATUS", h -> h.getDeleted() ? "deleted" : Names.format(h.getStatus()))
            .number("EPOCH", ShardHistory::getOwnerEpoch)
            .text("TICKET", ShardHistory::getChangeTicket)
            .prose("REASON", ShardHistory::getReason)
            .build();

    public static final TextTable<ConfigVersion> CONFIG_VERSIONS = TextTable.<ConfigVersion>builder()
            .number("REVISION", ConfigVersion::getRevision)
            .number("VERSION", v -> v.getDeleted() ? "deleted" : Long.toString(v.getVersion()))
            .text("UPDATED", v -> Names.format(v.getUpdatedAt()))
            .text("BY", version -> Texts.actor(version.getUpdatedBy(), version.getUpdatedByName()))
            .text("TICKET", ConfigVersion::getChangeTicket)
            .important("STATE", RecordTables::state)
            .prose("REASON", ConfigVersion::getReason)
            .build();

    public static final TextTable<PeerVersions> VERSIONS = TextTable.<PeerVersions>builder()
            .name("PEER", PeerVersions::getPeerId)
            .text("ROLE", PeerVersions::getRole)
            .text("CLUSTER", PeerVersions::getClusterId)
            .text("MESH", PeerVersions::getMeshVersion)
            .text("WIRE", v -> String.join(",", v.getWireVersionsList()))
            .text("API", v -> String.join(",", v.getApiVersionsList()))
            .text("CAPABILITIES", v -> String.join(",", v.getCapabilitiesList()))
            .build();

    private RecordTables() {}

    /** Returns the table of audit entries. Of several records in an entry, it names the one that was asked for. */
    public static TextTable<AuditEntry> audit(ListAuditRequest request) {
        return TextTable.<AuditEntry>builder()
                .number("REVISION", AuditEntry::getRevision)
                .text("TIME", a -> Names.format(a.getTime()))
                .important("ACTOR", a -> Texts.actor(a.getActor(), a.getActorName()))
                .important("VERB", AuditEntry::getVerb)
                .important(
                        "RECORD",
                        a -> a.getDeniedCount() > 0
                                ? summarizeDenied(a.getDeniedList())
                                : summarizeChanges(a.getChangesList(), request))
                .text("TICKET", AuditEntry::getChangeTicket)
                .prose("REASON", AuditEntry::getReason)
                .build();
    }

    private static String state(ConfigVersion version) {
        if (version.getState() == ConfigVersionState.CONFIG_VERSION_STATE_UNDONE && !version.getPurged()) {
            return "undone";
        }
        String release = switch (version.getReleaseState()) {
            case CONFIG_RELEASE_STATE_RUNNING -> "candidate";
            case CONFIG_RELEASE_STATE_PROMOTED, CONFIG_RELEASE_STATE_ABORTED -> Names.format(version.getReleaseState());
            case CONFIG_RELEASE_STATE_UNSPECIFIED, UNRECOGNIZED -> "";
        };
        return version.getPurged() ? (release.isEmpty() ? "" : release + ",") + "purged" : release;
    }

    private static String summarizeChanges(List<RecordChange> changes, ListAuditRequest request) {
        if (changes.isEmpty()) {
            return "";
        }
        RecordChange shown = changes.stream()
                .filter(change -> change.getKind().equals(request.getKind())
                        && change.getName().equals(request.getName()))
                .findFirst()
                .orElse(changes.getFirst());
        String remainderSuffix = changes.size() > 1 ? " +" + (changes.size() - 1) : "";
        return shown.getKind() + " " + shown.getName() + remainderSuffix;
    }

    /** Summarizes denied calls by their total and the first one, such as {@code denied 12: bob CordonPeer +2}. */
    private static String summarizeDenied(List<DeniedAttempt> attempts) {
        long count = attempts.stream().mapToLong(DeniedAttempt::getCount).sum();
        DeniedAttempt first = attempts.get(0);
        String remainderSuffix = attempts.size() > 1 ? " +" + (attempts.size() - 1) : "";
        return "denied " + count + ": " + first.getActor() + " " + first.getVerb() + remainderSuffix;
    }
}
