package io.meshkit.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.meshkit.server.observe.probes.NodeProbes;
import io.meshkit.server.process.QuorumFiles;
import io.meshkit.server.process.TestQuorum;
import io.meshkit.server.runtime.config.ConfigException;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.v1.ProbeResult;
import io.meshkit.v1.ProbeServiceGrpc;
import io.meshkit.v1.ProbeState;
import io.meshkit.v1.RunProbeRequest;
import io.omnirelay.mesh.control.v1.ProbeEventServiceGrpc;
import io.omnirelay.mesh.control.v1.WatchProbesRequest;
import io.omnirelay.transport.TlsMaterial;
import io.omnirelay.transport.client.OmniRelayChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class NodeProbesTest {
    @TempDir
    Path directory;

    @Test
    void probesOfAFile_areRun_streamed_andPartOfTheSteadyState() throws Exception {
        Path file = Files.writeString(
                directory.resolve("probes.yaml"),
                "\uFEFFprobes:\r\n- {kind: certificates, interval: 1d, failures: 1, params: {days: 99999}, tags: {steady: yes}}\r\n");
        try (MemoryRegion region = new MemoryRegion(directory, "eu")) {
            region.start("probes.file=" + file, "chaos.enabled=true");
            ManagedChannel channel = OmniRelayChannel.builder(
                            "127.0.0.1", region.files.members().getFirst().grpc())
                    .tls(TlsMaterial.trusting(region.files.clientCaPem()))
                    .build();
            Iterator<ProbeResult> stream = TestQuorum.as(
                            QuorumFiles.READER_TOKEN, ProbeEventServiceGrpc.newBlockingStub(channel))
                    .watchProbes(WatchProbesRequest.getDefaultInstance());
            assertThat(Stream.generate(stream::next).limit(3).map(ProbeResult::getProbe))
                    .containsExactlyInAnyOrder("certificates", "disk", "quorum");

            ProbeResult result = region.client
                    .call(
                            ProbeServiceGrpc.getRunProbeMethod(),
                            RunProbeRequest.newBuilder().setName("certificates").build())
                    .getResults(0);

            assertThat(result.getState()).isEqualTo(ProbeState.PROBE_STATE_FAILING);
            assertThat(Stream.generate(stream::next).anyMatch(result::equals)).isTrue();
            assertThat(region.client.quorum().status().getChaos().getUnsteadyProbesList())
                    .containsExactly("certificates");
            channel.shutdownNow();
        }
    }

    @Test
    void wrongFile_isAWrongConfiguration() throws Exception {
        Path file = Files.writeString(directory.resolve("probes.yaml"), "probes: [{kind: tcp, intervall: 1s}]");
        try (MemoryRegion region = new MemoryRegion(directory, "eu")) {
            assertThatThrownBy(() -> NodeProbes.check(new ServerConfig.Probes(0, 0, file)))
                    .hasMessageContaining("intervall");
            assertThatThrownBy(() -> region.start("probes.file=" + file))
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContainingAll("probes.file", "intervall");
        }
    }
}
