package io.meshkit.server.verbs.leader;

import io.meshkit.api.RegistryException;
import io.meshkit.server.verbs.waiting.Deadline;
import io.meshkit.server.verbs.waiting.Waits;
import io.meshkit.v1.CommandOutcome;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Repeats postponed commands, a few at a time and in turns between principals (ADR-0039).
 *
 * <p>A command is first tried as if it were cheap, so ordinary commands never wait here. Thread-safe; blocks the caller.
 */
public final class CostlyTurns {
    /** Each principal has at most one of them. */
    private static final int TURNS = 2;

    // Guarded by this.
    private final Set<String> running = new HashSet<>();

    /** In the order in which the principals get their next turn. */
    private final Map<String, Deque<CompletableFuture<Void>>> waiting = new LinkedHashMap<>();

    /** One attempt at a command. */
    public interface Attempt {
        /** @param hasTurn whether the attempt may take much memory and time on this node */
        CommandOutcome make(boolean hasTurn);
    }

    /** @return a postponed outcome only if time has run out or the leader is gone */
    public CommandOutcome run(String principal, Deadline deadline, Attempt attempt) {
        CommandOutcome outcome = attempt.make(false);
        if (!outcome.getPostponed()) {
            return outcome;
        }
        CompletableFuture<Void> turn = join(principal);
        try {
            Waits.await(turn, deadline);
            while (outcome.getPostponed() && !deadline.passed()) {
                outcome = attempt.make(true);
            }
            return outcome;
        } catch (RegistryException e) {
            // The error may say "not applied", although only the response of an earlier attempt was postponed.
            return outcome;
        } finally {
            leave(principal, turn);
        }
    }

    private synchronized CompletableFuture<Void> join(String principal) {
        CompletableFuture<Void> turn = new CompletableFuture<>();
        waiting.computeIfAbsent(principal, any -> new ArrayDeque<>()).add(turn);
        grant();
        return turn;
    }

    private synchronized void leave(String principal, CompletableFuture<Void> turn) {
        Deque<CompletableFuture<Void>> own = waiting.get(principal);
        if (turn.isDone()) {
            running.remove(principal);
            waiting.remove(principal);
            if (own != null) {
                waiting.put(principal, own);
            }
            grant();
        } else if (own != null && own.remove(turn) && own.isEmpty()) {
            waiting.remove(principal);
        }
    }

    private void grant() {
        var principals = waiting.entrySet().iterator();
        while (running.size() < TURNS && principals.hasNext()) {
            Map.Entry<String, Deque<CompletableFuture<Void>>> next = principals.next();
            if (running.add(next.getKey())) {
                next.getValue().remove().complete(null);
                if (next.getValue().isEmpty()) {
                    principals.remove();
                }
            }
        }
    }
}
