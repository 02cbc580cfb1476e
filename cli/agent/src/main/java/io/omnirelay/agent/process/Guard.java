package io.omnirelay.agent.process;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * A watchdog shell process that kills a supervised command and its descendants if the CLI dies, even by SIGKILL. The
 * CLI writes the ids of those processes to the watchdog's standard input, and end of input triggers the kill. Not
 * thread-safe.
 */
final class Guard {
    /**
     * The watchdog's script. It remembers the last input line, a list of {@code PID:START_TIME}, and exits on
     * "release". At end of input it finds the descendants in /proc, sends TERM, waits up to $1 seconds, and then sends
     * STOP and KILL. Without /proc, only the listed processes and their groups are found.
     *
     * <p>{@code inspect} parses a process's stat file. {@code scan} drops listed ids that were reused (their start time
     * differs), and then repeatedly adds each process whose parent, group or session is in the set. It leaves the live
     * ones, that is, all but zombies (Z1), in {@code running}.
     */
    private static final String SCRIPT = """
            trap '' TERM INT HUP QUIT TSTP PIPE
            known=
            while read -r line; do
                [ "$line" != release ] || exit 0
                known=$line
            done
            inspect() {
                line=
                while read -r part; do line=$part; done <"/proc/$1/stat"
                set -- ${line##*) }
                [ $# -ge 20 ] && state=$1 parent=$2 group=$3 session=$4 threads=${18} start=${20}
            }
            has() { case $ids in *" $1 "*) ;; *) return 1 ;; esac; }
            scan() {
                ids=' ' running= groups=
                for one in $known; do
                    inspect "${one%:*}" && [ "$start" != "${one#*:}" ] || ids="$ids${one%:*} "
                done
                if [ ! -r /proc/self/stat ]; then
                    for pid in $ids; do kill -0 "-$pid" && running="$running -$pid"; done
                    return
                fi
                before=
                while [ "$ids" != "$before" ]; do
                    before=$ids known= running= groups=
                    for pid in /proc/[0-9]*; do
                        pid=${pid#/proc/}
                        inspect "$pid" || continue
                        has "$pid" || has "$parent" || has "$group" || has "$session" || continue
                        has "$pid" || ids="$ids$pid "
                        known="$known $pid:$start"
                        has "$group" && known="$known $group:-1" groups="$groups -$group"
                        has "$session" && known="$known $session:-1"
                        [ "$state$threads" = Z1 ] || running="$running $pid"
                    done
                done
            }
            left=$1
            scan
            [ "$left" -eq 0 ] || { kill -TERM $running; kill -CONT $running; }
            while [ -n "$running" ] && [ "$left" -gt 0 ]; do
                sleep 1
                scan
                left=$((left - 1))
            done
            # A stopped process cannot fork, and its children keep their parent until all of them have been found.
            stopped=
            while [ "$running" != "$stopped" ] && [ $((left += 1)) -le 20 ]; do
                kill -STOP $groups $running
                stopped=$running
                scan
            done
            kill -KILL $groups $running
            """;

    private final Pipe input;
    private final int pid;
    private String lastSentLine = "";

    /**
     * Starts the watchdog in its own session.
     *
     * @param grace how long the processes get between SIGTERM and SIGKILL; zero kills them at once
     */
    Guard(Duration grace) throws IOException {
        String seconds = Long.toString(Math.ceilDiv(grace.toMillis(), 1_000));
        input = Pipe.open();
        try {
            pid = Spawn.start(
                    new ResolvedCommand("/bin/sh", List.of("sh", "-c", SCRIPT, "process-guard", seconds)),
                    List.of(InheritedProcessState.toRaw(
                            "PATH=/usr/bin:/bin:" + System.getenv().getOrDefault("PATH", "/bin"))),
                    Map.of(0, input.readEnd(), 1, Spawn.NULL_DEVICE, 2, Spawn.NULL_DEVICE),
                    Spawn.Placement.NEW_SESSION);
        } catch (IOException e) {
            input.closeWriteEnd();
            throw e;
        } finally {
            input.closeReadEnd();
        }
    }

    int pid() {
        return pid;
    }

    /** Sends the watchdog the current list of processes to kill, if it has changed. */
    void watch(TreeMembers members) {
        String line = members.describe();
        if (!line.equals(lastSentLine)) {
            input.writeLine(line);
            lastSentLine = line;
        }
    }

    /** Tells the watchdog to exit, and to leave the processes running. */
    void release() {
        input.writeLine("release");
        input.closeWriteEnd();
    }

    /** Tells the watchdog to kill the processes, and then to exit. */
    void killAndExit() {
        input.closeWriteEnd();
    }
}
