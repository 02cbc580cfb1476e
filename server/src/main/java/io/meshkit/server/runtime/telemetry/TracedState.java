package io.meshkit.server.runtime.telemetry;

import io.meshkit.domain.Applied;
import io.meshkit.domain.LogPosition;
import io.meshkit.raft.StateFunction;
import io.meshkit.storage.StoreView;
import io.meshkit.storage.Table;
import io.meshkit.v1.Command;
import io.meshkit.v1.LogEntry;
import java.util.List;
import java.util.Optional;

/**
 * Wraps the state machine for tracing. It delegates everything unchanged, and notifies {@link LogSpans} when an entry
 * begins to be applied.
 */
record TracedState(StateFunction state, LogSpans logSpans) implements StateFunction {
    @Override
    public Applied apply(StoreView view, LogEntry entry, LogPosition position) {
        logSpans.onApplyStarted(entry, position);
        return state.apply(view, entry, position);
    }

    @Override
    public List<Table> tables() {
        return state.tables();
    }

    @Override
    public long revision(StoreView view) {
        return state.revision(view);
    }

    @Override
    public long lowWatermark(StoreView view) {
        return state.lowWatermark(view);
    }

    @Override
    public long purges(StoreView view) {
        return state.purges(view);
    }

    @Override
    public int featureLevel(StoreView view) {
        return state.featureLevel(view);
    }

    @Override
    public Optional<String> checkStoreVersion(StoreView view) {
        return state.checkStoreVersion(view);
    }

    @Override
    public int neededLevel(Command command) {
        return state.neededLevel(command);
    }
}
