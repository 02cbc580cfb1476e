package io.meshkit.jepsen.checker;

import com.google.gson.JsonElement;
import io.meshkit.jepsen.history.Event;
import io.meshkit.jepsen.history.EventType;
import io.meshkit.jepsen.history.History;
import io.meshkit.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A client operation in the history that a Jepsen-style fault test recorded, paired with its invocation and completion
 * events. Each retry of a request is a separate attempt. Checkers use it to read the details (extra JSON fields) of
 * those events, such as {@code rev} for the revision and {@code idem} for the request id.
 *
 * @param completion null if the outcome is unknown
 */
public record Attempt(
        Operation operation, Event invocation, @Nullable Event completion) {
    public static List<Attempt> fromHistory(History history) {
        List<Attempt> attempts = new ArrayList<>();
        for (Operation operation : history.operations()) {
            Event completion = operation.returnPosition() == Operation.NEVER
                    ? null
                    : history.events().get(operation.returnPosition());
            attempts.add(new Attempt(operation, history.events().get(operation.callPosition()), completion));
        }
        return attempts;
    }

    /** Returns the attempts that pass the filter by key, in the order of their invocations. */
    public static TreeMap<String, List<Attempt>> byKey(History history, Predicate<Attempt> filter) {
        return fromHistory(history).stream()
                .filter(filter)
                .collect(Collectors.groupingBy(Attempt::key, TreeMap::new, Collectors.toCollection(ArrayList::new)));
    }

    /** Returns the attempts that have a request id by that id, in the order of their invocations. */
    public static TreeMap<String, List<Attempt>> byRequestId(History history) {
        TreeMap<String, List<Attempt>> attempts = new TreeMap<>();
        for (Attempt attempt : fromHistory(history)) {
            String requestId = attempt.stringDetail("idem");
            if (requestId != null) {
                attempts.computeIfAbsent(requestId, unusedKey -> new ArrayList<>())
                        .add(attempt);
            }
        }
        return attempts;
    }

    public String opName() {
        return operation.opName();
    }

    public String key() {
        return operation.key() == null ? "" : operation.key();
    }

    public boolean isOk() {
        return operation.outcome() == EventType.OK;
    }

    public boolean isFail() {
        return operation.outcome() == EventType.FAIL;
    }

    public boolean isRead() {
        return opName().equals("read") || opName().endsWith("-read");
    }

    /** Returns true if this operation completed before the other began. */
    public boolean precedes(Attempt other) {
        return operation.returnPosition() < other.operation.callPosition();
    }

    /** Returns the argument of the invocation. */
    public JsonElement argument() {
        return invocation.value();
    }

    /** Returns the named detail of the completion, or else of the invocation, or null. */
    public @Nullable JsonElement detail(String name) {
        JsonElement completionDetail =
                completion == null ? null : completion.details().get(name);
        return completionDetail != null
                ? completionDetail
                : invocation.details().get(name);
    }

    public @Nullable Long longDetail(String name) {
        return JsonFields.asNumber(detail(name));
    }

    public @Nullable String stringDetail(String name) {
        return JsonFields.asText(detail(name));
    }

    /** Returns true if the operation succeeded and was not reported as a no-op. */
    public boolean isOkWithChange() {
        JsonElement changed = detail("changed");
        return isOk() && !(changed != null && changed.isJsonPrimitive() && !changed.getAsBoolean());
    }

    /** Returns the invocation, and the completion if there is one. */
    public List<Event> events() {
        return completion == null ? List.of(invocation) : List.of(invocation, completion);
    }

    /** Returns the events of the attempts in history order. */
    public static List<Event> events(Attempt... attempts) {
        return List.of(attempts).stream()
                .flatMap(attempt -> attempt.events().stream())
                .distinct()
                .sorted(java.util.Comparator.comparingLong(Event::index))
                .toList();
    }
}
