package io.omnirelay.agent.process;

import io.omnirelay.agent.process.ProcessTable.Entry;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tracks which operating-system processes belong to one supervised command. A process is a member if it already was
 * one, or if its parent, group leader or session leader is or was a member. {@link Guard}, the watchdog script that
 * kills these processes if the CLI dies, applies the same rule. Not thread-safe.
 */
final class TreeMembers {
    /**
     * The placeholder start time of a group or session leader that has exited. The leader's process id cannot be reused
     * while its group or session exists.
     */
    private static final long EXITED = -1;

    /** The start times of the members and of their former leaders, by process id. */
    private final Map<Integer, Long> startTimes = new HashMap<>();

    private List<Entry> currentMembers;

    TreeMembers(Entry root) {
        startTimes.put(root.pid(), root.start());
        currentMembers = List.of(root);
    }

    /** Adds an orphaned process as a member. {@link #current} includes it after the next update. */
    void adopt(Entry orphan) {
        startTimes.put(orphan.pid(), orphan.start());
    }

    /** Recomputes the members from a snapshot of all processes on the machine. */
    void update(List<Entry> table) {
        Set<Integer> ids = new HashSet<>(startTimes.keySet());
        for (Entry process : table) {
            if (startTimes.getOrDefault(process.pid(), process.start()) != process.start()) {
                // The id has been reused by another process.
                ids.remove(process.pid());
            }
        }
        Set<Entry> foundMembers = new LinkedHashSet<>();
        int previousSize;
        do {
            previousSize = foundMembers.size();
            for (Entry process : table) {
                if (ids.contains(process.pid())
                        || ids.contains(process.parent())
                        || ids.contains(process.group())
                        || ids.contains(process.session())) {
                    foundMembers.add(process);
                    ids.add(process.pid());
                }
            }
        } while (foundMembers.size() > previousSize);
        currentMembers = List.copyOf(foundMembers);
        startTimes.clear();
        currentMembers.stream()
                .flatMap(member -> Stream.of(member.group(), member.session()))
                .filter(ids::contains)
                .forEach(leader -> startTimes.put(leader, EXITED));
        currentMembers.forEach(member -> startTimes.put(member.pid(), member.start()));
    }

    /** Returns the members as of the last update, including zombies. */
    List<Entry> current() {
        return currentMembers;
    }

    boolean contains(int pid) {
        return startTimes.containsKey(pid);
    }

    /**
     * Returns the arguments for {@code kill} that reach each member once; a negative number is a process group. Groups
     * are preferred, because a signal to a group also reaches a child that is being forked.
     */
    List<Integer> signalTargets() {
        return currentMembers.stream()
                .map(member -> contains(member.group()) ? -member.group() : member.pid())
                .distinct()
                .toList();
    }

    /** Returns the members as {@code PID:START_TIME} words, the input format of the watchdog script. */
    String describe() {
        return startTimes.entrySet().stream()
                .map(entry -> entry.getKey() + ":" + entry.getValue())
                .collect(Collectors.joining(" "));
    }
}
