package io.omnirelay.cli.ops.imports;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.AuditEntry;
import io.omnirelay.cli.output.Names;

/** The errors of named sets. A record's failure is printed without a hint, so its message has the next step. */
final class SetErrors {
    private SetErrors() {}

    static RegistryException belongsToAnotherSet(String set) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "the record belongs to the set " + set + "; remove it from these files, or take it over with"
                        + " --override set",
                "");
    }

    static RegistryException limitedExport(String set, String file) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "nothing was applied: the files lack records of the set " + set + ", and " + file
                        + " is a limited export, which may have omitted them",
                "If the files have every record that the set should keep, delete the key \"limited\" from that file.");
    }

    static RegistryException nothingToKeep(String set) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "the input has no records for the set " + set + ", so --prune would remove all of them",
                "Nothing was sent. Check the files. To remove a set's last record, use the delete command of its kind.");
    }

    static RegistryException notAnInventory(String document, String set) {
        return RegistryException.of(
                ErrorCode.ALREADY_EXISTS,
                "the config document " + document + " exists, but is not the inventory of the set " + set,
                "Nothing was changed. Choose another name for the set.");
    }

    static RegistryException changedConcurrently(String set) {
        return RegistryException.of(
                ErrorCode.REVISION_MISMATCH,
                "another apply has changed the set " + set + " meanwhile; apply the newest files again",
                "Let only one job at a time apply a set.");
    }

    static RegistryException inventoryFailed(String document, RegistryException cause) {
        String hint = switch (cause.code()) {
            case FORBIDDEN -> "The credential must be allowed to read and write this config document.";
            case LIMIT_EXCEEDED -> "If the document is too large, split the records into several sets.";
            default -> cause.detail().getHint();
        };
        return RegistryException.of(
                cause.code(),
                "cannot use the config document " + document + ", which lists the set's records: "
                        + cause.detail().getMessage(),
                hint,
                cause);
    }

    static RegistryException undoesDecision(String change, AuditEntry entry) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "the file would undo a later decision: " + change + " by " + entry.getActor() + " at "
                        + Names.format(entry.getTime()) + "; update the file, or add --override operator",
                "");
    }
}
