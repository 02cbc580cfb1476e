package io.omnirelay.cli.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnirelay.cli.ops.members.QuorumView;
import io.omnirelay.cli.output.Format;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.quorum.files.Layout;
import io.omnirelay.cli.quorum.process.Startup;
import io.omnirelay.cli.quorum.process.StartupOutcome;
import io.omnirelay.cli.quorum.process.StartupState;
import io.omnirelay.cli.quorum.process.StartupState.State;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UpReportTest {
    private static final StartupState ONE = new StartupState("node-1", State.READY, true, "");
    private static final StartupState TWO = new StartupState("node-2", State.READY, true, "");

    @TempDir
    Path directory;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    private int print(Format format, boolean serves, StartupState... fates) {
        Streams streams =
                new Streams(InputStream.nullInputStream(), stream(out), stream(err), false, false, false, Map.of());
        UpReport report = new UpReport(Layout.of(directory), "omnirelay quorum up", true, format, streams);
        StartupOutcome outcome = new StartupOutcome(List.of(fates), 3, serves);
        int exitCode = report.print(
                new Startup.Result(outcome, QuorumView.EMPTY, List.of("node-1"), Duration.ofMillis(2_345)),
                Duration.ofSeconds(9));
        streams.flush();
        return exitCode;
    }

    private static PrintStream stream(ByteArrayOutputStream bytes) {
        return new PrintStream(bytes, false, StandardCharsets.UTF_8);
    }

    private String err() {
        return err.toString(StandardCharsets.UTF_8);
    }

    @Test
    void allReady_is0() {
        assertThat(print(Format.TABLE, true, ONE, TWO)).isZero();
        assertThat(out.toString(StandardCharsets.UTF_8)).startsWith("node-1 ready after 2.3 s.");
        assertThat(err()).isEmpty();
    }

    @Test
    void aFailure_is11_andSaysWhoServes() {
        StartupState ended = new StartupState("node-3", State.ENDED, false, "node-3 exited with code 1:\n  it is so");

        assertThat(print(Format.TABLE, true, ONE, TWO, ended)).isEqualTo(11);
        assertThat(err())
                .isEqualTo("error: INTERNAL: node-3 exited with code 1:\n  it is so\n"
                        + "hint: The quorum is served by node-1, node-2."
                        + " After fixing the cause, run: omnirelay quorum up\n");
    }

    @Test
    void aNodeStillOnItsWay_is11_whileTheOthersServe() {
        StartupState coming = new StartupState("node-3", State.COMING, false, "node-3 is not ready yet");

        assertThat(print(Format.TABLE, true, ONE, TWO, coming)).isEqualTo(11);
        assertThat(err())
                .isEqualTo("error: NOT_READY: after 9 s node-3 is not ready yet\n"
                        + "hint: The quorum is served by node-1, node-2."
                        + " Check the progress: omnirelay quorum status\n");
    }

    @Test
    void noMajorityInTime_is9() {
        StartupState waits = new StartupState("node-1", State.COMING, true, "node-1 is not ready yet");
        StartupState slow = new StartupState(
                "node-2", State.NOT_BEGUN, false, "node-2 had not begun to initialize, and was stopped");

        assertThat(print(Format.TABLE, false, waits, slow)).isEqualTo(9);
        assertThat(err())
                .contains("error: NO_QUORUM: after 9 s node-1 is not ready yet\nnode-2 had not begun")
                .contains("node-1 keeps running, and starts serving when 2 of 3 members are up.")
                .endsWith("Allow more time with --wait: omnirelay quorum up\n");
    }

    @Test
    void portsTaken_hasACodeOfItsOwn_inJsonAsWell() {
        StartupState taken =
                new StartupState("node-3", State.PORTS_TAKEN, false, "node-3 was not started: port 1 in use");

        assertThat(print(Format.JSON, true, ONE, TWO, taken)).isEqualTo(11);
        assertThat(err()).startsWith("{").contains("\"code\":\"PORT_IN_USE\"");
        assertThat(out.toString(StandardCharsets.UTF_8)).startsWith("{\n  \"ready\": true");
    }
}
