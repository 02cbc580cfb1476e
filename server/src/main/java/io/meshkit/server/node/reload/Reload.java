package io.meshkit.server.node.reload;

import io.meshkit.server.runtime.config.ResolvedSettings.Difference;
import java.time.Instant;
import java.util.List;

/**
 * The result of one attempt to reload the server's configuration files.
 *
 * @param id a sequence number, from 1, within this process
 * @param trigger what caused it: {@code file change}, or the principal that requested it
 * @param changes the settings that were applied; none if the reload was rejected
 * @param pendingRestart the changed settings that take effect only after a restart
 * @param problems why the reload was rejected, or empty if it succeeded
 */
record Reload(
        long id,
        Instant time,
        String trigger,
        List<Difference> changes,
        List<Difference> pendingRestart,
        List<String> problems) {
    Reload {
        changes = List.copyOf(changes);
        pendingRestart = List.copyOf(pendingRestart);
        problems = List.copyOf(problems);
    }

    boolean refused() {
        return !problems.isEmpty();
    }

    /** Returns "refused", "applied", "unchanged", or "waiting" if all changed settings need a restart. */
    String outcome() {
        if (refused()) {
            return "refused";
        }
        return !changes.isEmpty() ? "applied" : pendingRestart.isEmpty() ? "unchanged" : "waiting";
    }
}
