package io.meshkit.raft;

import io.meshkit.domain.Applied;
import io.meshkit.domain.LogPosition;
import io.meshkit.storage.StoreView;
import io.meshkit.storage.Table;
import io.meshkit.v1.Command;
import io.meshkit.v1.LogEntry;
import java.util.List;
import java.util.Optional;

/**
 * The state machine that Raft replicates, expressed as pure functions over a view of the store. It is the Raft layer's
 * only interface to the registry's domain logic.
 *
 * <p>{@code apply} must depend only on its arguments and must not throw for anything that a client can send: an
 * exception counts as a bug and halts the replica. For an unknown log entry or command it must throw rather than skip
 * it.
 */
public interface StateFunction {
    /** Returns all tables that {@link #apply} writes to. */
    List<Table> tables();

    /** Applies the entry to the state. Called only on the apply thread, in log order. */
    Applied apply(StoreView view, LogEntry entry, LogPosition position);

    /** Returns the registry's revision (its counter of changes) in the given state, ≥ 0. */
    long revision(StoreView view);

    /** Returns the oldest revision that can still be read in the given state; older ones were compacted. */
    long lowWatermark(StoreView view);

    /** Returns a number that grows whenever content was removed from the state that must not remain in any file. */
    default long purges(StoreView view) {
        return 0;
    }

    /** Returns the state's feature level (≥ 1), the version of replicated behaviour that all members support. */
    int featureLevel(StoreView view);

    /** Returns why this software version cannot read the state; empty if it can. */
    Optional<String> checkStoreVersion(StoreView view);

    /** Returns the lowest feature level at which the command may enter the log. Called for every command. */
    int neededLevel(Command command);
}
