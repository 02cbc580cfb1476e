package io.meshkit.server.wiring;

import io.meshkit.domain.Applied;
import io.meshkit.raft.ApplyListener;
import io.meshkit.raft.Replica;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Notifies the parts of a node of applied entries. The replica needs this listener from its start on; a part that needs
 * the replica joins when it has been made, and reads from the state what was applied before.
 */
public final class AppliedEntries implements ApplyListener {
    private final List<ApplyListener> parts;

    /** @param first are notified of all entries that the replica applies */
    public AppliedEntries(ApplyListener... first) {
        this.parts = new CopyOnWriteArrayList<>(first);
    }

    /** From now on the part hears of each entry; what it has missed counts as a replaced state. */
    void tell(ApplyListener part, Replica replica) {
        parts.add(part);
        part.replaced(replica.status().appliedIndex());
    }

    @Override
    public void applied(long index, Applied applied) {
        parts.forEach(part -> part.applied(index, applied));
    }

    @Override
    public void replaced(long index) {
        parts.forEach(part -> part.replaced(index));
    }
}
