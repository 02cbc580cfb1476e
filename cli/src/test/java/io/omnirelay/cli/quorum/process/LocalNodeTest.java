package io.omnirelay.cli.quorum.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.meshkit.testing.Await;
import io.meshkit.v1.GetQuorumStatusResponse;
import io.meshkit.v1.QuorumMember;
import io.omnirelay.cli.installation.Installation;
import io.omnirelay.cli.ops.members.QuorumView;
import io.omnirelay.cli.ops.members.QuorumView.NodeStatus;
import io.omnirelay.cli.quorum.LockHolder;
import io.omnirelay.cli.quorum.files.Layout;
import io.omnirelay.cli.quorum.files.NodeMarks;
import io.omnirelay.cli.quorum.files.NodeSpec;
import io.omnirelay.cli.quorum.process.StartupState.State;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** With processes that end as a node would, or stay. */
@Timeout(60)
class LocalNodeTest {
    private static final String NODE = "node-3";

    @TempDir
    Path directory;

    private Layout layout;
    private LocalNode node;

    @BeforeEach
    void files() throws IOException {
        layout = Layout.of(directory.resolve("quorum"));
        Files.createDirectories(layout.node(NODE));
        Files.writeString(layout.config(NODE), "");
        node = new LocalNode(layout, NODE, null);
    }

    @AfterEach
    void stop() {
        node.process().find().ifPresent(ProcessHandle::destroyForcibly);
    }

    private void start(QuorumView view, String script) throws IOException {
        node.startIfMissing(view, javaThatRuns(script), Map.of());
    }

    private Installation javaThatRuns(String script) throws IOException {
        Path java = Files.writeString(directory.resolve("java"), "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwx------"));
        return new Installation(java.toString(), "none", Optional.empty());
    }

    private void startAndAwaitEnd(QuorumView view, String script) throws Exception {
        start(view, script);
        Await.until(() -> !node.isRunning());
    }

    /** Node-1 leads a quorum of itself and, if so, the node. */
    private static QuorumView served(boolean member) {
        GetQuorumStatusResponse.Builder status = GetQuorumStatusResponse.newBuilder()
                .setLeader("node-1")
                .setReady(true)
                .addMembers(QuorumMember.newBuilder().setNode("node-1"));
        if (member) {
            status.addMembers(QuorumMember.newBuilder().setNode(NODE).setMembership("listener"));
        }
        return new QuorumView(
                List.of(new NodeStatus("node-1", true, status.build(), null)), member ? Set.of() : Set.of(NODE));
    }

    @Test
    void ended_saysWhy() throws Exception {
        startAndAwaitEnd(QuorumView.EMPTY, "echo 'The node cannot start: it is so' >&2; exit 1");

        StartupState fate = node.startupState(served(true));
        assertThat(fate.state()).isEqualTo(State.ENDED);
        assertThat(fate.message()).isEqualTo("node-3 exited with code 1:\n  The node cannot start: it is so");
    }

    @Test
    void running_isFound_withoutItsPidFile_andByALink() throws Exception {
        // There is no command line while setsid replaces itself. A child of the shell would briefly have the same.
        Path started = directory.resolve("started");
        start(QuorumView.EMPTY, ": > '" + started + "'; kill -STOP $$");
        Await.until(() -> Files.exists(started));
        Files.createSymbolicLink(directory.resolve("link"), layout.directory());
        NodeProcess byLink = new NodeProcess(Layout.of(directory.resolve("link")), NODE);
        assertThat(byLink.find()).isEqualTo(node.process().find()).isPresent();

        Files.delete(layout.pid(NODE));
        assertThat(byLink.find()).isEqualTo(node.process().find()).isPresent();
        assertThat(new NodeProcess(layout, "node-1").find()).isEmpty();
    }

    /** As a training gives them, in a checkout whose folder has such a name. */
    @Test
    void flagsOfOneStart_arriveWhole() throws Exception {
        Path arguments = directory.resolve("arguments");
        Process process = node.process()
                .start(
                        javaThatRuns("printf '%s\\n' \"$@\" > '" + arguments + "'"),
                        List.of("-XX:AOTConfiguration=/my folder/a"),
                        Map.of());
        assertThat(process.waitFor()).isZero();
        assertThat(arguments).content().contains("\n-XX:AOTConfiguration=/my folder/a\n");
    }

    @Test
    void temporaryNode_staysInTheSchedulingGroupOfItsParent() throws Exception {
        Path autogroup = Path.of("/proc/self/autogroup");
        assumeTrue(Files.exists(autogroup), "needs a Linux kernel that schedules by session");
        Path group = directory.resolve("group");

        Process process =
                node.process().start(javaThatRuns("cat " + autogroup + " > '" + group + "'"), List.of(), Map.of());

        assertThat(process.waitFor()).isZero();
        assertThat(group).hasContent(Files.readString(autogroup));
    }

    /** Of another user, or in a container: what it has locked is all that can be seen of it. */
    @Test
    void dataDirectoryOfAProcessThatCannotBeSeen_isHeld() throws Exception {
        Path lock = layout.lock(NODE);
        Files.createDirectories(Layout.directoryOf(lock));
        assertThat(node.process().isDataLocked()).isFalse();
        Process holder = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        LockHolder.class.getName(),
                        lock.toString())
                .start();
        try {
            assertThat(holder.inputReader().readLine()).isEqualTo("locked");
            assertThat(node.process().find()).isEmpty();
            assertThat(node.process().isDataLocked()).isTrue();
        } finally {
            holder.destroyForcibly().waitFor();
        }
        assertThat(node.process().isDataLocked()).isFalse();
    }

    @Test
    void running_isWaitedFor() throws Exception {
        start(QuorumView.EMPTY, "echo fetching >&2; sleep 600");

        StartupState fate = node.startupState(served(true));
        assertThat(fate.state()).isEqualTo(State.COMING);
        assertThat(fate.isResponding()).isFalse();
    }

    @Test
    void running_isWaitedFor_alsoWhileItIsOutOfTheQuorum() throws Exception {
        start(QuorumView.EMPTY, "sleep 600");

        assertThat(node.startupState(served(false)).state()).isEqualTo(State.COMING);
        assertThat(layout.removedMarker(NODE)).doesNotExist();
    }

    @Test
    void endedBecauseItWasRemoved_isNoFailure_alsoWhileAnAnswerFromBeforeNamesIt() throws Exception {
        startAndAwaitEnd(QuorumView.EMPTY, "exit 69");

        assertThat(node.startupState(served(true)).state()).isEqualTo(State.REMOVED);
        assertThat(layout.removedMarker(NODE)).exists();
    }

    @Test
    void refusedBecauseItWasRemoved_isNoFailure_whenAMemberSaysSo() throws Exception {
        startAndAwaitEnd(QuorumView.EMPTY, "exit 1");

        assertThat(node.startupState(served(false)).state()).isEqualTo(State.REMOVED);
        assertThat(layout.removedMarker(NODE)).exists();
    }

    /** Else it might serve without anybody's noting it, and start as a new one when its data is lost. */
    @Test
    void notBegunInTime_isStopped_butNoneThatMayHaveVoted() throws Exception {
        start(QuorumView.EMPTY, "sleep 600");
        Files.createDirectories(Layout.directoryOf(layout.identity(NODE)));
        Files.writeString(layout.identity(NODE), "");
        node.stopIfUninitialized(QuorumView.EMPTY, Duration.ofSeconds(10));
        assertThat(node.isRunning()).isTrue();

        Files.delete(layout.identity(NODE));
        node.stopIfUninitialized(QuorumView.EMPTY, Duration.ofSeconds(10));
        assertThat(node.isRunning()).isFalse();
        assertThat(node.startupState(QuorumView.EMPTY).state()).isEqualTo(State.NOT_BEGUN);
    }

    @Test
    void removed_isNotStarted_unlessAServingQuorumNamesIt() throws Exception {
        new NodeMarks(layout).markRemoved(NODE);
        start(QuorumView.EMPTY, "sleep 600");
        assertThat(node.wasStarted()).isFalse();
        assertThat(node.startupState(QuorumView.EMPTY).state()).isEqualTo(State.REMOVED);

        assertThat(node.startupState(served(true)).state())
                .as("it is about to be started")
                .isEqualTo(State.COMING);
        start(served(true), "sleep 600");
        assertThat(node.wasStarted()).isTrue();
        assertThat(layout.removedMarker(NODE)).doesNotExist();
    }

    @Test
    void portTaken_isNotStarted() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            node = new LocalNode(layout, NODE, new NodeSpec(NODE, "127.0.0.1", taken.getLocalPort()));
            start(QuorumView.EMPTY, "sleep 600");

            assertThat(node.wasStarted()).isFalse();
            assertThat(node.startupState(QuorumView.EMPTY).state()).isEqualTo(State.PORTS_TAKEN);
            assertThat(node.startupState(QuorumView.EMPTY).message()).contains("port " + taken.getLocalPort());
        }
    }
}
