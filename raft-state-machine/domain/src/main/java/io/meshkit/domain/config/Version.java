package io.meshkit.domain.config;

import io.meshkit.domain.rows.EncodedDocuments;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigVersion;
import io.meshkit.v1.ConfigVersionRow;
import io.meshkit.v1.RecordMeta;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One version of a document, or its deletion.
 *
 * @param config the document, whose JSON content is not parsed; null for a deletion
 */
public record Version(ConfigVersion summary, @Nullable ConfigDocument config) {
    static Version of(ConfigVersionRow row) {
        ConfigDocument config = row.getConfig();
        RecordMeta meta = config.getMeta();
        ConfigVersion.Builder summary = ConfigVersion.newBuilder();
        if (meta.hasUpdatedByName()) {
            summary.setUpdatedByName(meta.getUpdatedByName());
        }
        if (row.hasRelease()) {
            summary.setRelease(row.getRelease());
        }
        return new Version(
                summary.setRevision(meta.getModRevision())
                        .setVersion(meta.getVersion())
                        .setUpdatedAt(meta.getUpdatedAt())
                        .setUpdatedBy(meta.getUpdatedBy())
                        .setChangeTicket(meta.getChangeTicket())
                        .setReason(
                                meta.getRestoredFromRevision() > 0
                                        ? "restored from a backup, as of revision " + meta.getRestoredFromRevision()
                                        : row.getReason())
                        .setReleaseState(row.getReleaseState())
                        .setPreviousRevision(row.getPreviousRevision())
                        .setPurged(!EncodedDocuments.hasContent(config))
                        .build(),
                config);
    }

    static Version ofDeletion(AuditEntry entry) {
        ConfigVersion.Builder summary = ConfigVersion.newBuilder();
        if (!entry.getActorName().isEmpty()) {
            summary.setUpdatedByName(entry.getActorName());
        }
        return new Version(
                summary.setRevision(entry.getRevision())
                        .setUpdatedAt(entry.getTime())
                        .setUpdatedBy(entry.getActor())
                        .setChangeTicket(entry.getChangeTicket())
                        .setReason(entry.getReason())
                        .setDeleted(true)
                        .build(),
                null);
    }

    Version withPreviousRevision(long revision) {
        return new Version(summary.toBuilder().setPreviousRevision(revision).build(), config);
    }

    /** Returns the document, unless this is a deletion or its content was purged. */
    Optional<ConfigDocument> content() {
        return Optional.ofNullable(config).filter(EncodedDocuments::hasContent);
    }
}
