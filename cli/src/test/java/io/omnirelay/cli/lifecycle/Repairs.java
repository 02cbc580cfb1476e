package io.omnirelay.cli.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.raft.StartupException;
import io.meshkit.raft.log.HighWaterMark;
import io.meshkit.storage.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/**
 * Damages one of three members, stops its repair halfway, and checks the quorum in that state. An obstacle makes the
 * node's own code fail at the chosen step, which leaves the files as a crash would.
 */
record Repairs(Operator operator, Hosts hosts, Clocks clocks, Ledger ledger) {
    /** The last step that the repair completes. */
    enum Stop {
        LEFT_THE_CONFIGURATION,
        BEGAN_TO_MOVE_ITS_DATA,
        MOVED_ITS_DATA,
        EMPTIED_ITS_DIRECTORY,
        STARTED,
        RECEIVED_ENTRIES
    }

    /** What the operator does next. */
    enum Sequel {
        START,
        START_WITH_A_NEW_DISK,
        REMOVE
    }

    void interrupt(Host host, Stop stop, Sequel sequel) throws Exception {
        operator.note("the repair of " + host.name() + " stops after " + stop + ", then " + sequel);
        damage(host);
        switch (stop) {
            case LEFT_THE_CONFIGURATION -> failAt(host, "damaged");
            case BEGAN_TO_MOVE_ITS_DATA -> failAt(host, "identity.tmp/obstacle");
            case MOVED_ITS_DATA -> failAt(host, "starts.tmp/obstacle");
            case EMPTIED_ITS_DIRECTORY -> failAt(host, "high-water-mark.tmp/obstacle");
            case STARTED -> host.restart(clocks);
            case RECEIVED_ENTRIES -> {
                host.restart(clocks);
                Waits.until(host.name() + " applies an entry", () -> HighWaterMark.readIndex(host.data()) >= 0);
            }
        }
        host.stop();
        assertThat(operator.ok("quorum members list")).containsPattern(host.name() + " +(listener|follower)");
        assertThat(operator.run("quorum ca status").err()).contains(host.name());
        operator.ok("quorum status");
        ledger.write();
        switch (sequel) {
            case START -> resume(host);
            case START_WITH_A_NEW_DISK -> {
                DurableFiles.deleteTree(host.data());
                resume(host);
            }
            case REMOVE -> hosts.removeStopped(host);
        }
    }

    private void failAt(Host host, String obstacle) throws IOException {
        Path file = host.data().resolve(obstacle);
        Files.createDirectories(DurableFiles.parentOf(file));
        Files.createFile(file);
        assertThatThrownBy(() -> host.restart(clocks)).isInstanceOf(StartupException.class);
        Files.delete(file);
        assertThat(operator.ok("quorum members list")).contains(host.name() + " has no vote: it is being repaired");
        assertThat(operator.ok("quorum status")).contains("not a voting member");
    }

    /** The disk is too full for a second copy, because the node must keep more space free than any disk has. */
    void onFullDisk(Host host) throws Exception {
        damage(host);
        FutureTask<Host> start = new FutureTask<>(() -> {
            host.restart(clocks, "storage.free-bytes-min=" + (1L << 40));
            return host;
        });
        Thread starter = Thread.ofPlatform().daemon().start(start);
        try {
            Waits.untilAsserted(() -> assertThat(operator.ok("quorum status")).contains("of free disk space"));
            ledger.write();
            assertThat(operator.ok("quorum members list")).containsPattern(host.name() + " +follower");
        } finally {
            starter.interrupt();
        }
        assertThatThrownBy(() -> start.get(1, TimeUnit.MINUTES)).hasCauseInstanceOf(StartupException.class);
        assertThat(host.data().resolve("damaged")).doesNotExist();
        resume(host);
    }

    /** Stops the member, and makes it forget its term. */
    private static void damage(Host host) throws IOException {
        host.stop();
        DurableFiles.deleteTree(host.data().resolve("damaged"));
        Path raft = DurableFiles.list(host.data().resolve("raft")).getFirst();
        Files.writeString(raft.resolve("current/raft-meta"), "term=0\nvotedFor=\n");
    }

    /** Makes the repaired member the leader, which shows that it votes and has every write. */
    private void resume(Host host) throws Exception {
        hosts.start(List.of(host));
        hosts.makeLeader(host);
    }
}
