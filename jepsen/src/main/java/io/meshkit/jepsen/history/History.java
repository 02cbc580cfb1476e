package io.meshkit.jepsen.history;

import com.google.gson.JsonElement;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.MalformedInputException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The recorded events of a fault test, in real-time order: the clients' invocations and completions, and the faults. It
 * is stored as JSON lines. {@link #operations} pairs the client events into operations for the checkers.
 */
public record History(List<Event> events) {
    /**
     * Validates the order.
     *
     * @throws HistoryException if indexes do not increase, or times decrease
     */
    public History {
        events = List.copyOf(events);
        Event previousEvent = null;
        for (Event event : events) {
            if (previousEvent != null && event.index() <= previousEvent.index()) {
                throw new HistoryException("index " + event.index() + " comes after " + previousEvent.index());
            }
            if (previousEvent != null && event.timeNanos() < previousEvent.timeNanos()) {
                throw new HistoryException("the timestamp decreases at index " + event.index());
            }
            previousEvent = event;
        }
    }

    /**
     * Reads a file of JSON lines.
     *
     * @throws HistoryException if a line is not an event or is out of order
     */
    public static History read(Path file) throws IOException {
        List<Event> events = new ArrayList<>();
        try (BufferedReader reader = Files.newBufferedReader(file)) {
            for (String line = reader.readLine(); line != null; line = reader.readLine()) {
                events.add(EventJson.read(line));
            }
        } catch (HistoryException | MalformedInputException e) {
            throw new HistoryException(file + " line " + (events.size() + 1) + ": " + e.getMessage(), e);
        }
        return new History(events);
    }

    /**
     * Reads a file whose writer may have been killed, ignoring an incomplete last line.
     *
     * @throws HistoryException if a complete line is not an event
     */
    public static List<Event> readCompleteLines(Path file) throws IOException {
        String text = Files.readString(file);
        return text.substring(0, text.lastIndexOf('\n') + 1)
                .lines()
                .map(EventJson::read)
                .toList();
    }

    /** Merges in events that other processes recorded on the same clock, and renumbers all events in time order. */
    public History mergedWith(List<Event> otherEvents) {
        List<Event> mergedEvents = new ArrayList<>(events);
        mergedEvents.addAll(otherEvents);
        mergedEvents.sort(Comparator.comparingLong(Event::timeNanos));
        for (int i = 0; i < mergedEvents.size(); i++) {
            Event event = mergedEvents.get(i);
            mergedEvents.set(
                    i,
                    new Event(
                            i,
                            event.timeNanos(),
                            event.process(),
                            event.type(),
                            event.opName(),
                            event.key(),
                            event.value(),
                            event.details()));
        }
        return new History(mergedEvents);
    }

    /** Writes the history as JSON lines, replacing the file. */
    public void write(Path file) throws IOException {
        try (BufferedWriter writer = Files.newBufferedWriter(file)) {
            for (Event event : events) {
                writer.write(EventJson.write(event));
                writer.write('\n');
            }
        }
    }

    /** Returns the history without the client operations of other workloads. */
    public History forWorkload(String workload) {
        return new History(events.stream()
                .filter(event -> !event.isFromClient() || event.belongsTo(workload))
                .toList());
    }

    /**
     * Returns the clients' operations in invocation order. One that never completed has an unknown outcome.
     *
     * @throws HistoryException if a process has two operations at once, or continues after an unknown outcome
     */
    public List<Operation> operations() {
        List<@Nullable Operation> operations = new ArrayList<>();
        Map<String, Pending> pending = new LinkedHashMap<>();
        for (int position = 0; position < events.size(); position++) {
            Event event = events.get(position);
            if (!event.isFromClient()) {
                continue;
            }
            if (event.type() == EventType.INVOKE) {
                Pending invocation = new Pending(event, position, operations.size());
                if (pending.putIfAbsent(event.process(), invocation) != null) {
                    throw new HistoryException("process " + event.process() + " at index " + event.index()
                            + " begins while another of its operations is pending or of unknown outcome");
                }
                operations.add(null); // Reserves the slot until the operation completes.
            } else {
                Pending invocation = requireMatchingInvocation(pending.get(event.process()), event);
                operations.set(invocation.operationIndex, toOperation(invocation, event, position));
                if (event.type() == EventType.INFO) {
                    pending.put(event.process(), invocation.retired());
                } else {
                    pending.remove(event.process());
                }
            }
        }
        for (Pending invocation : pending.values()) {
            if (operations.get(invocation.operationIndex) == null) {
                operations.set(invocation.operationIndex, toOperation(invocation, null, Operation.NEVER));
            }
        }
        return List.copyOf(operations);
    }

    /** A client's latest invocation. A client is retired after an unknown outcome, and may not invoke anything else. */
    private record Pending(Event event, int position, int operationIndex, boolean isRetired) {
        Pending(Event event, int position, int operationIndex) {
            this(event, position, operationIndex, false);
        }

        Pending retired() {
            return new Pending(event, position, operationIndex, true);
        }
    }

    private static Pending requireMatchingInvocation(@Nullable Pending invocation, Event event) {
        if (invocation == null || invocation.isRetired) {
            throw new HistoryException("index " + event.index() + " is a completion without a matching invocation");
        }
        Event invokeEvent = invocation.event;
        if (!invokeEvent.opName().equals(event.opName()) || !Objects.equals(invokeEvent.key(), event.key())) {
            throw new HistoryException("index " + event.index()
                    + " belongs to a different operation than index " + invokeEvent.index()
                    + ", which it should complete");
        }
        return invocation;
    }

    private static Operation toOperation(Pending invocation, @Nullable Event completion, int position) {
        EventType outcome = completion == null ? EventType.INFO : completion.type();
        // The value of a read is only in its completion.
        JsonElement value =
                completion != null && outcome == EventType.OK ? completion.value() : invocation.event.value();
        return new Operation(
                invocation.event.index(),
                invocation.event.process(),
                invocation.event.opName(),
                invocation.event.key(),
                value,
                outcome,
                invocation.position,
                outcome == EventType.INFO ? Operation.NEVER : position);
    }
}
