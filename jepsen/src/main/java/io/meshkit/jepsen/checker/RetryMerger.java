package io.meshkit.jepsen.checker;

import io.meshkit.jepsen.history.Event;
import io.meshkit.jepsen.history.History;
import io.meshkit.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Rewrites a fault test's history (its log of client invocations and completions) so that all attempts with the same
 * request id (the event detail {@code idem}) form one operation, which checkers can treat as taking effect once. The
 * operation begins with the first attempt and completes with the first success. It fails only if all attempts failed,
 * and otherwise its outcome is unknown. {@code ExactlyOnceChecker} separately checks that it took effect only once.
 */
public final class RetryMerger {
    /**
     * Each merged operation is attributed to a new client process, numbered from here, above any real client's number.
     */
    private static final long FIRST_PROCESS = 1L << 40;

    private RetryMerger() {}

    public static History merge(History history) {
        TreeMap<String, List<Attempt>> attemptsByRequestId = Attempt.byRequestId(history);
        attemptsByRequestId.values().removeIf(attempts -> attempts.size() == 1);
        if (attemptsByRequestId.isEmpty()) {
            return history;
        }
        Map<Integer, String> processByKeptPosition = new HashMap<>();
        Map<Integer, Attempt> attemptByPosition = new HashMap<>();
        long process = FIRST_PROCESS;
        for (List<Attempt> attempts : attemptsByRequestId.values()) {
            String processName = Long.toString(process++);
            attempts.forEach(
                    attempt -> attemptByPosition.put(attempt.operation().callPosition(), attempt));
            attempts.forEach(
                    attempt -> attemptByPosition.put(attempt.operation().returnPosition(), attempt));
            processByKeptPosition.put(attempts.getFirst().operation().callPosition(), processName);
            int completion = completionPosition(attempts);
            if (completion != Operation.NEVER) {
                processByKeptPosition.put(completion, processName);
            }
        }
        return new History(rewriteEvents(history, attemptsByRequestId, processByKeptPosition, attemptByPosition));
    }

    /** Returns the position in the history at which the merged operation completes, or NEVER. */
    private static int completionPosition(List<Attempt> attempts) {
        int firstOk = Operation.NEVER;
        int lastFail = -1;
        for (Attempt attempt : attempts) {
            if (attempt.isOk()) {
                firstOk = Math.min(firstOk, attempt.operation().returnPosition());
            } else if (attempt.isFail()) {
                lastFail = Math.max(lastFail, attempt.operation().returnPosition());
            }
        }
        return attempts.stream().allMatch(Attempt::isFail) ? lastFail : firstOk;
    }

    private static List<Event> rewriteEvents(
            History history,
            TreeMap<String, List<Attempt>> attemptsByRequestId,
            Map<Integer, String> processByKeptPosition,
            Map<Integer, Attempt> attemptByPosition) {
        List<Event> events = new ArrayList<>();
        for (int position = 0; position < history.events().size(); position++) {
            Event event = history.events().get(position);
            String process = processByKeptPosition.get(position);
            if (process != null) {
                events.add(new Event(
                        event.index(),
                        event.timeNanos(),
                        process,
                        event.type(),
                        event.opName(),
                        event.key(),
                        event.value(),
                        event.details()));
            } else if (!attemptByPosition.containsKey(position)
                    && !isIndeterminateCompletion(event, attemptsByRequestId)) {
                events.add(event);
            }
        }
        return events;
    }

    /** Returns true if the event is the indeterminate completion of a merged attempt. */
    private static boolean isIndeterminateCompletion(Event event, TreeMap<String, List<Attempt>> attemptsByRequestId) {
        return event.isFromClient()
                && event.type() == io.meshkit.jepsen.history.EventType.INFO
                && attemptsByRequestId.values().stream()
                        .flatMap(List::stream)
                        .anyMatch(attempt -> attempt.completion() == null
                                && attempt.operation().process().equals(event.process()));
    }
}
