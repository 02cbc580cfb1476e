package io.meshkit.domain.kernel;

import io.meshkit.domain.rows.Overlay;
import io.meshkit.v1.ErrorDetail;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The bytes that each principal stores, as one command reads and changes them. Not thread-safe. */
public interface StorageAccounts {
    /** Opens the accounts for a command. */
    @FunctionalInterface
    interface Source {
        StorageAccounts open(CommandContext context, Overlay overlay);
    }

    /** Stages the charges for the changes. Returns an error if the command must be refused, otherwise null. */
    @Nullable
    ErrorDetail charge(List<EncodedChange> changes);

    /** Forgets all charges for records, because they were removed in bulk, and starts a recount. */
    void clear();

    /** Has the leader charge the records without an owner to their last writers, in steps. */
    void startRecount();

    /** Performs the next step of the recount, if one is in progress. */
    void continueRecount();
}
