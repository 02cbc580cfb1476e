package io.meshkit.raft;

import io.meshkit.domain.Applied;
import io.meshkit.domain.LogPosition;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.LogEntry;
import java.util.ArrayList;
import java.util.List;

/** Applies one log entry to a store, in several writes if it would take too much memory for one. */
public final class AppliedParts {
    private AppliedParts() {}

    /** Receives the parts in order. */
    public interface Writer<E extends Exception> {
        /** Must write the part's batch to the store. */
        void write(Applied part) throws E;
    }

    /** @return the outcomes of the commands that this call has applied: all, unless a restart interrupted the entry */
    public static <E extends Exception> List<CommandOutcome> apply(
            StateFunction state, StoreView store, LogEntry entry, LogPosition position, Writer<E> writer) throws E {
        List<CommandOutcome> outcomes = new ArrayList<>(entry.getCommandsCount());
        boolean isComplete = false;
        while (!isComplete) {
            Applied part = state.apply(store, entry, position);
            isComplete = part.isComplete();
            int commands = part.firstCommand() + part.outcomes().size();
            if (isComplete && commands != entry.getCommandsCount()) {
                throw new IllegalStateException(commands + " outcomes for " + entry.getCommandsCount() + " commands");
            }
            writer.write(part);
            outcomes.addAll(part.outcomes());
        }
        return outcomes;
    }
}
