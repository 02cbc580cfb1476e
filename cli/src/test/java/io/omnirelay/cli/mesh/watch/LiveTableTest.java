package io.omnirelay.cli.mesh.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.v1.Peer;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.WatchResponse;
import io.meshkit.v1.WatchState;
import io.meshkit.v1.WatchSynced;
import io.omnirelay.cli.mesh.kinds.RecordGroup;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.Window;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LiveTableTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private Window.Size size = new Window.Size(24, 30);

    private LiveTable table(Map<String, String> environment) {
        PrintStream print = new PrintStream(out, true, StandardCharsets.UTF_8);
        Streams streams = new Streams(InputStream.nullInputStream(), print, print, true, true, true, environment);
        LiveTable table = new LiveTable(streams, RecordGroup.PEERS, new Window(environment, () -> Optional.of(size)));
        table.onMessage(WatchResponse.newBuilder()
                .setState(WatchState.newBuilder()
                        .addRecords(RegistryRecord.newBuilder()
                                .setPeer(Peer.newBuilder()
                                        .setId("gateway-1")
                                        .setRole("gate\u001b[2Jway")
                                        .setClusterId("eu"))))
                .build());
        table.onMessage(WatchResponse.newBuilder()
                .setSynced(WatchSynced.getDefaultInstance())
                .build());
        return table;
    }

    private String shown() {
        String text = out.toString(StandardCharsets.UTF_8);
        out.reset();
        return text;
    }

    @Test
    void window_thatGrows_isFilled() {
        LiveTable table = table(Map.of("NO_COLOR", "1"));
        assertThat(shown()).contains("gateway-1").doesNotContain("ROLE");

        size = new Window.Size(24, 200);
        table.resize();
        table.onIdle();
        assertThat(shown()).startsWith("\u001b[2J").contains("ROLE", "gate\\u001b[2Jway", "REVISION");

        table.resize();
        table.onIdle();
        assertThat(shown()).isEmpty();
    }

    @Test
    void columnsOfTheEnvironment_holdUntilTheWindowChanges() {
        LiveTable table = table(Map.of("NO_COLOR", "1", "COLUMNS", "200", "LINES", "24"));
        assertThat(shown()).contains("ROLE");

        size = new Window.Size(24, 25);
        table.resize();
        table.onIdle();
        assertThat(shown()).contains("gateway-1").doesNotContain("ROLE");
    }
}
