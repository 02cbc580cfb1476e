package io.meshkit.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Nothing keeps running when a signal ends the JVM that has started it. */
@Timeout(120)
class EndOfOwnerTest {
    private static final Duration GRACE = Duration.ofSeconds(100);

    @TempDir
    Path directory;

    private BackgroundProcess owner;

    /** Starts what its second argument names, and never closes it. */
    static final class Owner {
        private Owner() {}

        public static void main(String[] args) throws Exception {
            Path directory = Path.of(args[0]);
            if (args[1].equals("group")) {
                new NodeGroup(List.of(Scripts.node(directory, "a", "exec sleep 600"))).start();
            } else {
                ScratchQuorum.inDirectory(directory, Scripts.omnirelay(directory.resolve("calls")))
                        .up(args[1]);
            }
            System.out.println("started");
            Thread.sleep(Duration.ofMinutes(10));
        }
    }

    private void start(String what) throws Exception {
        List<String> command =
                Jvm.command(List.of(), Jvm.CLASS_PATH, Owner.class.getName(), List.of(directory.toString(), what));
        owner = BackgroundProcess.start(
                new BackgroundProcess.Spec(command, directory, directory.resolve("owner.log"), Map.of()));
    }

    private void awaitLastLine(String file, String line) throws InterruptedException {
        Await.until(
                () -> BackgroundProcess.lastLines(directory.resolve(file), 1).equals(line));
    }

    private List<ProcessHandle> children() {
        return ProcessHandle.of(owner.pid()).orElseThrow().children().toList();
    }

    @AfterEach
    void end() throws InterruptedException {
        owner.stop(GRACE);
    }

    @Test
    void sigterm_killsTheNodesOfAGroup() throws Exception {
        start("group");
        awaitLastLine("owner.log", "started");
        List<ProcessHandle> nodes = children();

        assertThat(owner.stop(GRACE)).isTrue();

        assertThat(nodes).hasSize(1).noneMatch(ProcessHandle::isAlive);
    }

    @Test
    void sigterm_whileAQuorumStarts_endsTheStartAndStopsTheQuorum() throws Exception {
        start("--hang");
        awaitLastLine("calls", "hanging");
        List<ProcessHandle> upAndWatchdog = children();

        owner.stop(GRACE);

        assertThat(upAndWatchdog).hasSize(2).noneMatch(ProcessHandle::isAlive);
        assertThat(Files.readAllLines(directory.resolve("calls"))).containsExactly("up --hang", "hanging", "down");
    }

    @Test
    void sigkill_stopsAQuorum() throws Exception {
        start("--nodes=1");
        awaitLastLine("owner.log", "started");
        assertThat(directory.resolve("calls")).hasContent("up --nodes=1");

        assertThat(owner.kill()).isTrue();

        awaitLastLine("calls", "down");
    }
}
