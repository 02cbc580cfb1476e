package io.meshkit.domain.restore;

import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.Replication;
import io.meshkit.v1.RestoreRow;
import org.jspecify.annotations.Nullable;

/** The errors of restores and recoveries. */
final class RestoreErrors {
    private RestoreErrors() {}

    // Recovering a quorum

    static ErrorDetail recoveryStepMissing() {
        return Errors.invalid("begin", "the recovery request has no step", "Set one of load, begin or shardsAfter.");
    }

    static ErrorDetail incompleteCopy() {
        return Errors.precondition(
                "cannot recover from this data alone: its records are incomplete, because the region had not"
                        + " finished copying them from the primary region",
                "Recover with --rejoin to copy them again, or recover from a backup.");
    }

    static ErrorDetail otherRegionsExist(Replication replication) {
        return Errors.precondition(
                "cannot recover from this data alone: the quorum is one of " + replication.getRegionsCount()
                        + " regions, and another may have newer records or be the primary by now",
                "If this region was the primary, promote another one. Then recover with --rejoin, which"
                        + " copies the primary's records."
                        + " If all other regions are lost, use --leave-replication, which creates an independent"
                        + " quorum.");
    }

    // Restoring a backup

    static ErrorDetail restoreStepMissing() {
        return Errors.invalid("begin", "the restore request has no step", "Set one of begin, part or finish.");
    }

    static ErrorDetail unknownRecordKind() {
        return Errors.invalid(
                "part.records",
                "the backup contains a record of a kind that this version does not support",
                "Upgrade the quorum to the version that created the backup.");
    }

    static ErrorDetail restoreNotReplicated(String region) {
        return Errors.precondition(
                "cannot restore the backup: this quorum is region " + region
                        + ", and the restore would not be replicated to the other regions",
                "To replicate a restore, upgrade the CLI and all regions, and finalize the upgrade. Otherwise, remove"
                        + " the follower regions, run 'omnirelay mesh replication leave' in every region, restore,"
                        + " and set up replication again.");
    }

    static ErrorDetail registryNotEmpty(long existingRecordCount) {
        return Errors.precondition(
                "the registry is not empty: it holds " + existingRecordCount
                        + (existingRecordCount == 1 ? " record" : " records"),
                "Restore into a new quorum. To replace the existing records instead, repeat the restore with --replace.");
    }

    static ErrorDetail restoreNotRunning(@Nullable RestoreRow runningRestore) {
        return Errors.precondition(
                runningRestore == null
                        ? "no restore is running"
                        : "this restore was superseded by another restore, " + runningRestore.getId(),
                runningRestore == null
                        ? "Start the restore again."
                        : "Let the other restore finish. Starting this one again would interrupt it.");
    }

    static ErrorDetail partOutOfOrder(long receivedParts, long parts) {
        return Errors.precondition(
                "cannot continue the restore: the registry has received " + receivedParts
                        + " parts of the backup, but the client reports having sent " + parts,
                "Start the restore again.");
    }
}
