package io.meshkit.raft;

import io.meshkit.domain.Applied;
import io.meshkit.domain.FeatureGatedFields;
import io.meshkit.domain.LogPosition;
import io.meshkit.domain.RegistryStateMachine;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.access.ExternalNames;
import io.meshkit.domain.config.PurgeSteps;
import io.meshkit.domain.services.ServiceNames;
import io.meshkit.storage.StoreView;
import io.meshkit.storage.Table;
import io.meshkit.v1.Command;
import io.meshkit.v1.LogEntry;
import java.util.List;
import java.util.Optional;

/**
 * Adapts the registry's state machine to {@link StateFunction}, the interface through which Raft applies log entries.
 * The revision, the oldest readable revision and the feature level are read from the store's metadata.
 *
 * @param machine must not be shared between replicas, because it caches data about API clients
 */
public record ReplicatedRegistry(RegistryStateMachine machine) implements StateFunction {
    @Override
    public List<Table> tables() {
        return RegistryStateMachine.TABLES;
    }

    @Override
    public Applied apply(StoreView view, LogEntry entry, LogPosition position) {
        return machine.apply(view, entry, position);
    }

    @Override
    public long revision(StoreView view) {
        return StateMeta.revision(view);
    }

    @Override
    public long lowWatermark(StoreView view) {
        return StateMeta.lowWatermark(view);
    }

    @Override
    public long purges(StoreView view) {
        return PurgeSteps.finished(view);
    }

    @Override
    public int featureLevel(StoreView view) {
        return StateMeta.featureLevel(view);
    }

    @Override
    public Optional<String> checkStoreVersion(StoreView view) {
        return StateMeta.checkStoreVersion(view);
    }

    /** Returns the feature level (rolling-upgrade version) that the command's fields and names require. */
    @Override
    public int neededLevel(Command command) {
        // A node adds these to every caller's credential, and the state machine drops them below their level.
        Command requested = command.getCredential().getIssuedAtMs() == 0
                        && command.getCredential().getGroupsProblemValue() == 0
                ? command
                : command.toBuilder()
                        .setCredential(command.getCredential().toBuilder()
                                .clearIssuedAtMs()
                                .clearGroupsProblem())
                        .build();
        return Math.max(
                FeatureGatedFields.FOR_COMMANDS.requiredLevel(requested),
                Math.max(ServiceNames.neededLevel(command), ExternalNames.neededLevel(command)));
    }
}
