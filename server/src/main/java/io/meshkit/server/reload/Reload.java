package io.meshkit.server.reload;

import io.meshkit.server.config.Effective.Difference;
import java.time.Instant;
import java.util.List;

/**
 * One reload of changed files, and its result.
 *
 * @param id       1, 2, … since the process started
 * @param by       who asked for it: {@code file change} or a principal
 * @param changes  settings that are in use since then; none if the reload was refused
 * @param waiting  settings of the files that wait for a restart
 * @param problems why it was refused; empty: it was not
 */
record Reload(
        long id, Instant time, String by, List<Difference> changes, List<Difference> waiting, List<String> problems) {
    Reload {
        changes = List.copyOf(changes);
        waiting = List.copyOf(waiting);
        problems = List.copyOf(problems);
    }

    boolean refused() {
        return !problems.isEmpty();
    }

    /** In one word. */
    String outcome() {
        if (refused()) {
            return "refused";
        }
        return !changes.isEmpty() ? "applied" : waiting.isEmpty() ? "unchanged" : "waiting";
    }
}
