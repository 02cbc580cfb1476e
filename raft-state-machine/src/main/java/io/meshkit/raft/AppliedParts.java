package io.meshkit.raft;

import io.meshkit.domain.Applied;
import io.meshkit.domain.LogPosition;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.LogEntry;
import java.util.ArrayList;
import java.util.List;

/**
 * Applies one Raft log entry to the store. If the entry's changes would need too much memory for one write batch, the
 * state machine returns them in parts, and each part is written before the next is computed.
 */
public final class AppliedParts {
    private AppliedParts() {}

    /** Receives the parts in order. */
    public interface Writer<E extends Exception> {
        /** Must write the part's batch to the store. */
        void write(Applied part) throws E;
    }

    /** Applies the entry and returns the outcomes of its commands, except those applied before a restart. */
    public static <E extends Exception> List<CommandOutcome> apply(
            StateFunction state, StoreView store, LogEntry entry, LogPosition position, Writer<E> writer) throws E {
        List<CommandOutcome> outcomes = new ArrayList<>(entry.getCommandsCount());
        boolean isComplete = false;
        while (!isComplete) {
            Applied part = state.apply(store, entry, position);
            isComplete = part.isComplete();
            int commandsApplied = part.firstCommand() + part.outcomes().size();
            if (isComplete && commandsApplied != entry.getCommandsCount()) {
                throw new IllegalStateException("applying a log entry returned " + commandsApplied + " outcomes for "
                        + entry.getCommandsCount() + " commands");
            }
            writer.write(part);
            outcomes.addAll(part.outcomes());
        }
        return outcomes;
    }
}
